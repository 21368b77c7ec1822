using ClusterRas.Evidence.Bmc;
using ClusterRas.Processes;

namespace ClusterRas.Evidence.Power;

/// <summary>Drives fence_ipmilan or fence_redfish. Every failure is an <see cref="IOException"/>.</summary>
/// <param name="options">More NAME=VALUE lines for the agent.</param>
/// <param name="directory">A private directory for a wrapper of ipmitool.</param>
public sealed class PowerAgent(string program, IReadOnlyList<string> options, string directory)
{
    // fence_ipmilan would put a password on ipmitool's command line. So it gets none, and its ipmitool reads the environment.
    // The shell writes the wrapper: a hung disk then blocks only that process, and no child of rasd inherits the open file.
    private const string WithWrapper = """
        cd "$1" || exit 1
        wrapper='#!/bin/sh
        exec ipmitool "$@" -E ${IPMI_KGKEY:+-K}'
        if [ ! -x ipmitool-env ] || [ "$(cat ipmitool-env)" != "$wrapper" ]; then
            echo "$wrapper" >ipmitool-env.$$ && chmod 700 ipmitool-env.$$ && mv ipmitool-env.$$ ipmitool-env ||
                { rm -f ipmitool-env.$$; exit 1; }
        fi
        exec "$0"
        """;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan CycleTimeout = TimeSpan.FromMinutes(5);

    internal string Name => Path.GetFileName(program);

    private bool IsIpmi => Name == "fence_ipmilan";

    /// <summary>Reads the power state. Over IPMI that needs no fence agent.</summary>
    internal Task<bool> IsOnAsync(BmcTarget bmc, CancellationToken stop) =>
        IsIpmi ? Ipmitool.IsOnAsync(bmc, stop) : StatusAsync(bmc, stop);

    /// <summary>Whether the agent finds the power on.</summary>
    internal async Task<bool> StatusAsync(BmcTarget bmc, CancellationToken stop)
    {
        // Exit code 2 alone can also mean bad arguments.
        var result = await ProcessRunner.RunAsync(Command(bmc, "status"), StatusTimeout, stop).ConfigureAwait(false);
        return (result.ExitCode, result.Output.Trim()) switch
        {
            (0, "Status: ON") => true,
            (2, "Status: OFF") => false,
            _ => throw bmc.Failure(Name, result),
        };
    }

    internal async Task CycleAsync(BmcTarget bmc, CancellationToken stop)
    {
        var result = await ProcessRunner.RunAsync(Command(bmc, "reboot"), CycleTimeout, stop).ConfigureAwait(false);
        if (result.ExitCode != 0)
        {
            throw bmc.Failure(Name, result);
        }

        // To a fence agent, a node that stays off is a success.
        if (!await StatusAsync(bmc, stop).ConfigureAwait(false))
        {
            throw new IOException($"{bmc}: the power went off but did not come back on");
        }
    }

    private ProcessCommand Command(BmcTarget bmc, string action)
    {
        var (host, login) = (bmc.Address.Host, bmc.Login);
        List<string> lines = IsIpmi
            ? ["lanplus=1", "ipmitool_path=./ipmitool-env"]
            : [$"password=\"{login.Password}\""];
        lines.AddRange(IsIpmi && login.Cipher.Length > 0 ? [$"cipher={login.Cipher}"] : []);
        lines.AddRange(options);
        lines.AddRange(bmc.Address.Port == BmcTarget.IpmiPort ? [] : [$"ipport={bmc.Address.Port}"]);
        lines.Add(!IsIpmi && host.Contains(':', StringComparison.Ordinal) ? $"ip=[{host}]" : $"ip={host}");
        lines.AddRange($"username=\"{login.User}\"", $"action={action}");
        if (lines.Exists(static line => line.Any(char.IsControl)))
        {
            throw new IOException($"{bmc}: {Name} cannot take a user or password with control characters");
        }

        var command = IsIpmi
            ? new("/bin/sh", ["-c", WithWrapper, program, directory])
            : ProcessCommand.ViaShell([program]);
        return command with
        {
            Input = string.Join('\n', lines) + "\n",
            // A proxy that is set for notifications must not get BMC logins.
            Environment = IsIpmi ? bmc.Secrets : [("no_proxy", "*")],
        };
    }
}
