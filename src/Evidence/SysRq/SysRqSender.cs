using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.SysRq;

/// <summary>Sends a serial break and a key, and reads the kernel's answer.</summary>
public sealed partial class SysRqSender
{
    private const int Attempts = 3;
    private const int MaxOutputBytes = Attachment.MaxTextBytes - 100;

    // Longer than the 5 s for which a break stays armed, so that a retry starts clean.
    private static readonly TimeSpan EchoTimeout = TimeSpan.FromSeconds(6);

    private readonly SysRqKey key;
    private readonly Action<string>? observer;
    private readonly StringBuilder output = new();
    private SysRqOutcome outcome;
    private long outputBytes;
    private int droppedLines;

    private SysRqSender(SysRqKey key, Action<string>? observer) => (this.key, this.observer) = (key, observer);

    /// <summary>Tries a harmless key up to three times. Sends a destructive key once, because a repeat could hit the next kernel.</summary>
    /// <param name="observer">Sees each line from the echo on, also beyond the size limit.</param>
    /// <exception cref="IOException">The console cannot be reached.</exception>
    public static async Task<SysRqResult> SendAsync(
        ConsolePort port,
        SysRqKey key,
        Action<string>? observer,
        CancellationToken stop
    )
    {
        if (key.IsDestructive)
        {
            // A pending break would cancel ours. No echo is no reason to stop: a kernel that cannot print may still crash.
            await SendAsync(port, SysRqKey.Of('h'), null, stop);
        }

        for (var attempt = 1; ; attempt++)
        {
            await using var session = await port.OpenAsync(stop);
            var result = await new SysRqSender(key, observer).RunAsync(session, stop);
            if (result.Outcome != SysRqOutcome.NoEcho || key.IsDestructive || attempt == Attempts)
            {
                return result;
            }
        }
    }

    /// <summary>Sends the key at once, on a new session.</summary>
    internal static Task<SysRqResult> SendOnceAsync(IConsoleSession session, SysRqKey key, CancellationToken stop) =>
        new SysRqSender(key, null).RunAsync(session, stop);

    private async Task<SysRqResult> RunAsync(IConsoleSession session, CancellationToken stop)
    {
        var (reader, lines) = (new ConsoleReader(session), new LineSplitter(line => Add(line.ToString())));
        var sentAt = ClusterTime.UnixMs;
        await session.WriteAsync(new[] { (byte)key.Key }, afterBreak: true, stop);
        var clock = Stopwatch.StartNew();
        try
        {
            while (
                TimeLeft(clock.Elapsed) is { Ticks: > 0 } timeout
                && await reader.ReadAsync(timeout, stop) is { IsEmpty: false } bytes
            )
            {
                lines.Write(bytes.Span);
            }
        }
        catch (IOException)
        {
            // The key has gone out, and a BMC may drop its session when the node resets.
        }

        lines.Flush();
        return new(
            key,
            outcome,
            output + (droppedLines > 0 ? $"[clusterras: {droppedLines} more lines dropped]\n" : "")
        )
        {
            UnixMs = sentAt,
        };
    }

    private TimeSpan TimeLeft(TimeSpan elapsed) =>
        outcome switch
        {
            // Help may be a late answer to an earlier key.
            SysRqOutcome.NoEcho or SysRqOutcome.Unsupported => (EchoTimeout * (key.IsDestructive ? Attempts : 1))
                - elapsed,
            SysRqOutcome.Confirmed when elapsed < key.Limit => key.Quiet,
            _ => TimeSpan.Zero,
        };

    private void Add(string line)
    {
        if (outcome != SysRqOutcome.Confirmed && OutcomeOf(Echo().Match(line).Groups[1].Value) is { } answer)
        {
            (outcome, outputBytes, droppedLines) = (answer, 0, 0);
            output.Clear();
        }

        if (outcome == SysRqOutcome.Confirmed)
        {
            observer?.Invoke(line);
        }

        if ((outputBytes += Encoding.UTF8.GetByteCount(line) + 1) > MaxOutputBytes)
        {
            droppedLines++;
        }
        else if (line.Length > 0)
        {
            output.Append(line).Append('\n');
        }
    }

    private SysRqOutcome? OutcomeOf(string echo) =>
        echo.StartsWith(key.Echo, StringComparison.Ordinal) ? SysRqOutcome.Confirmed
        : echo.StartsWith("This sysrq operation is disabled", StringComparison.Ordinal) ? SysRqOutcome.Disabled
        : echo.StartsWith("HELP", StringComparison.Ordinal) ? SysRqOutcome.Unsupported
        : null;

    // Not anchored: the kernel prints right after a login prompt. Older kernels have the second prefix, or both.
    [GeneratedRegex("(?:sysrq: |SysRq : )+(.*)")]
    private static partial Regex Echo();
}
