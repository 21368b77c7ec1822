using ClusterRas.Ctl.Text;
using ClusterRas.Processes;

namespace ClusterRas.Ctl.Serial;

/// <summary>Crashes a node from a shell on it, for sites without a serial console.</summary>
internal static class ShellCrash
{
    private const string Marker = "crashing";
    private static readonly TimeSpan LoginTime = TimeSpan.FromMinutes(2);

    /// <summary>A root command that crashes only this boot, so it is harmless on another machine or when repeated.</summary>
    public static string Script(string boot) =>
        boot.Length == 32 && boot.All(char.IsAsciiHexDigit)
            ? $"if tr -d - </proc/sys/kernel/random/boot_id | grep -qx {boot}; "
                + $"then sync; {{ echo {Marker} >&2; sleep 1; echo c; }} >/proc/sysrq-trigger; "
                + "else echo this is another machine or boot >&2; false; fi"
            : throw RefusedException.No("nothing was crashed: the node has not reported its boot id");

    /// <summary>Null once the node is about to crash; otherwise why it is not.</summary>
    public static async Task<string?> OverSshAsync(
        string login,
        string boot,
        CancellationToken stop,
        string ssh = "ssh"
    )
    {
        var command = $"$(test $(id -u) = 0 || echo sudo -n) sh -c '{Script(boot)}'";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(LoginTime);
        try
        {
            // The connection dies with the node. Until then ssh must stay, or the command could be cut short.
            using var process = ProcessRunner.Start(
                new(ssh, ["-n", "-T", "-o", "ServerAliveInterval=5", "--", login, command])
            );
            process.BeginOutputReadLine();
            using var onTimeout = limit.Token.Register(() => ProcessRunner.Kill(process));
            var last = "";
            while (await process.StandardError.ReadLineAsync(limit.Token) is { } line)
            {
                if (line == Marker)
                {
                    return null;
                }

                last = line;
            }

            return $"ssh {Printable.Of(login)}: {(last.Length > 0 ? last : "it ended without crashing the node")}";
        }
        catch (IOException)
        {
            return "cannot run ssh; install it, or use --manual";
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return $"ssh {Printable.Of(login)} did not respond; see rasctl status before you try again";
        }
    }
}
