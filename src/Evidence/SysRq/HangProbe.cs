using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.SysRq;

/// <summary>Distinguishes a hung kernel from a healthy one whose rasd or network is down, using only the console.</summary>
internal sealed partial class HangProbe
{
    /// <summary>Part of conmand's notice that it has lost the console.</summary>
    public const string Disconnected = "is currently disconnected";

    private const int OverlapLength = 64;

    private static readonly TimeSpan EchoTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetypeAfter = TimeSpan.FromSeconds(1.5);

    // Erased again and without Enter, so that a half-typed command stays as it is.
    private static readonly byte[] Typing = [.. ",,,\u007f\u007f\u007f"u8];

    private bool hasAgent;
    private bool isAgentStopped;

    /// <summary>Why the task list does not show a hang; null: rasd exists and should be running.</summary>
    /// <remarks>A crash kernel, an initramfs and a rescue system have no rasd either.</remarks>
    public string? Objection =>
        isAgentStopped ? "rasd is stopped by a signal or a debugger"
        : !hasAgent ? "the task list shows no rasd"
        : null;

    /// <summary>
    /// Types on the console, and describes any sign of life; null if there is none. An echo needs the scheduler, whereas SysRq runs in an
    /// interrupt and works on a hung kernel too.
    /// </summary>
    /// <exception cref="IOException">The console cannot be reached, so its silence means nothing.</exception>
    public static async Task<string?> FindSignOfLifeAsync(ConsolePort port, CancellationToken stop)
    {
        await using var session = await port.OpenAsync(stop);
        var reader = new ConsoleReader(session);
        await session.WriteAsync(Typing, afterBreak: false, stop);
        if (port.Source != AttachmentSources.Ipmi)
        {
            return await ListenAsync(reader, EchoTimeout, stop);
        }

        // OpenIPMI takes a session's first packet for a resend if the session before had only one. So there are always two.
        var boot = await ListenAsync(reader, RetypeAfter, stop);
        await session.WriteAsync(Typing, afterBreak: false, stop);
        return boot ?? await ListenAsync(reader, EchoTimeout, stop);
    }

    /// <summary>Takes one line of SysRq t.</summary>
    public void ReadTask(string line)
    {
        if (AgentTask().Match(line).Groups[1].Value is [var state])
        {
            hasAgent |= state is 'R' or 'S' or 'D';
            isAgentStopped |= state is 'T' or 't';
        }
    }

    private static async Task<string?> ListenAsync(ConsoleReader reader, TimeSpan timeout, CancellationToken stop)
    {
        var (clock, text) = (Stopwatch.StartNew(), "");
        while (timeout - clock.Elapsed is { Ticks: > 0 } left)
        {
            var bytes = await reader.ReadAsync(left, stop);
            text = text[^Math.Min(text.Length, OverlapLength)..] + Encoding.Latin1.GetString(bytes.Span);
            if (Echo().IsMatch(text))
            {
                return "the console answers typing, so the kernel is not hung";
            }

            if (DumpProgress().IsMatch(text))
            {
                return "the console shows a dump in progress";
            }

            if (text.Contains(Disconnected, StringComparison.Ordinal))
            {
                throw new IOException("conmand is not connected to the console");
            }
        }

        return null;
    }

    // Line editors and full-screen programs answer with control characters, which the kernel does not print.
    [GeneratedRegex(@",,,|[\a\b\e]")]
    private static partial Regex Echo();

    // makedumpfile's progress line, such as "Copying data : [ 12.5 %]".
    [GeneratedRegex(@": \[ *[0-9.]+ %\]")]
    private static partial Regex DumpProgress();

    // Older kernels print the columns without labels.
    [GeneratedRegex(@"(?:^|\] |task:)rasd {2,}(?:state:)?([A-Za-z])(?![A-Za-z])")]
    private static partial Regex AgentTask();
}
