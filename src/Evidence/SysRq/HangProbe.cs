using System.Diagnostics;
using System.Text.RegularExpressions;
using ClusterRas.Evidence.Consoles;

namespace ClusterRas.Evidence.SysRq;

/// <summary>Tells a hung kernel from a healthy one whose rasd or network is down, using only the console.</summary>
internal sealed partial class HangProbe
{
    private static readonly TimeSpan EchoTimeout = TimeSpan.FromSeconds(5);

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

    /// <summary>Whether typing gets an answer. SysRq runs in an interrupt, but an echo needs the scheduler.</summary>
    public static async Task<bool> AnswersTypingAsync(ConsolePort port, CancellationToken stop)
    {
        var session = await port.OpenAsync(stop).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            await session.WriteAsync(Typing, afterBreak: false, stop).ConfigureAwait(false);
            var (reader, clock, commas) = (new ConsoleReader(session), Stopwatch.StartNew(), 0);
            while (EchoTimeout - clock.Elapsed is { Ticks: > 0 } left)
            {
                var bytes = await reader.ReadAsync(left, stop).ConfigureAwait(false);
                foreach (var value in bytes.Span)
                {
                    // Line editors and full-screen programs answer with control characters, which the kernel does not print.
                    commas = value == ',' ? commas + 1 : 0;
                    if (commas == 3 || (char)value is '\a' or '\b' or '\e')
                    {
                        return true;
                    }
                }
            }

            return false;
        }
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

    // Older kernels print the columns without labels.
    [GeneratedRegex(@"(?:^|\] |task:)rasd {2,}(?:state:)?([A-Za-z])(?![A-Za-z])")]
    private static partial Regex AgentTask();
}
