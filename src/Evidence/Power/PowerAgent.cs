using ClusterRas.Evidence.Bmc;
using ClusterRas.Fabric;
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
    private static readonly TimeSpan SwitchTimeout = TimeSpan.FromMinutes(5);

    // An inventory may use both agents.
    private static readonly string[] IpmiOptions = ["ipmitool_path", "ipmitool_timeout", "privlvl"];
    private static readonly string[] RedfishOptions = ["redfish_uri", "ssl_insecure", "systems_uri"];

    /// <summary>The name of the agent that switches this BMC.</summary>
    internal string NameFor(BmcTarget bmc) => Path.GetFileName(ProgramFor(bmc));

    /// <summary>Reads through the protocol that the inventory names.</summary>
    internal IBmcReader Open(BmcTarget bmc)
    {
        if (bmc.IsRedfish)
        {
            var isInsecure = Option("ssl_insecure").ToLowerInvariant() is "1" or "yes" or "on" or "true";
            var system = bmc.SystemPath == "" ? Option("systems_uri") : bmc.SystemPath;
            return new RedfishReader(new(bmc, verifiesCertificate: !isInsecure), system);
        }

        return IsIpmi(bmc) ? new Ipmitool(bmc) : new MixedReader(this, bmc);
    }

    internal async Task<bool> IsOnAsync(BmcTarget bmc, CancellationToken stop)
    {
        await using var reader = Open(bmc);
        return await reader.IsOnAsync(stop);
    }

    /// <summary>The log's end, and its records unless it still ends at <paramref name="known"/>.</summary>
    internal async Task<(SelPosition Position, List<SelRecord> Records)> ReadLogAsync(
        BmcTarget bmc,
        SelPosition? known,
        CancellationToken stop
    )
    {
        await using var reader = Open(bmc);
        return await ReadLogAsync(reader, known, stop);
    }

    /// <summary>Every log that may show a restart since <paramref name="known"/>, and why the event log is incomplete.</summary>
    internal async Task<(List<RestartLog> Logs, string Gap)> ReadRestartLogsAsync(
        BmcTarget bmc,
        SelPosition? known,
        TimeSpan age,
        CancellationToken stop
    )
    {
        await using var reader = Open(bmc);
        var (position, records) = await ReadLogAsync(reader, known, stop);
        var others = await reader.ReadRestartLogsAsync(age, stop);
        return ([new(position.Clock, known?.After(records) ?? records), .. others], position.Gap);
    }

    /// <summary>Whether the agent finds the power on.</summary>
    internal async Task<bool> StatusAsync(BmcTarget bmc, CancellationToken stop)
    {
        // Exit code 2 alone can also mean bad arguments.
        var result = await ProcessRunner.RunAsync(Command(bmc, "status"), StatusTimeout, stop);
        return (result.ExitCode, result.Output.Trim()) switch
        {
            (0, "Status: ON") => true,
            (2, "Status: OFF") => false,
            _ => throw bmc.Failure(NameFor(bmc), result),
        };
    }

    /// <summary>Switches off and on. To a fence agent, a node that stays off is a success.</summary>
    internal Task CycleAsync(BmcTarget bmc, CancellationToken stop) => SwitchAsync(bmc, "reboot", stop);

    internal Task SwitchOnAsync(BmcTarget bmc, CancellationToken stop) => SwitchAsync(bmc, "on", stop);

    private static async Task<(SelPosition Position, List<SelRecord> Records)> ReadLogAsync(
        IBmcReader reader,
        SelPosition? known,
        CancellationToken stop
    )
    {
        var position = await reader.ReadPositionAsync(stop);
        return (position, position.HasNewsSince(known) ? await reader.ListAsync(stop) : []);
    }

    private async Task SwitchAsync(BmcTarget bmc, string action, CancellationToken stop)
    {
        var result = await ProcessRunner.RunAsync(Command(bmc, action), SwitchTimeout, stop);
        if (result.ExitCode != 0)
        {
            throw bmc.Failure(NameFor(bmc), result);
        }
    }

    private string ProgramFor(BmcTarget bmc) =>
        bmc.IsRedfish ? Path.Combine(Path.GetDirectoryName(program) ?? "", "fence_redfish") : program;

    private bool IsIpmi(BmcTarget bmc) => NameFor(bmc) == "fence_ipmilan";

    private string Option(string name) =>
        options.LastOrDefault(option => option.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..]
        ?? "";

    private ProcessCommand Command(BmcTarget bmc, string action)
    {
        var (host, login, isIpmi) = (bmc.Address.Host, bmc.Login, IsIpmi(bmc));
        List<string> lines = isIpmi
            ? ["lanplus=1", "ipmitool_path=./ipmitool-env"]
            : [$"password=\"{login.Password}\""];
        lines.AddRange(isIpmi && login.Cipher.Length > 0 ? [$"cipher={login.Cipher}"] : []);
        lines.AddRange(
            options.Where(option => !(isIpmi ? RedfishOptions : IpmiOptions).Contains(option.Split('=')[0]))
        );
        lines.AddRange(isIpmi && login.Privilege.Length > 0 ? [$"privlvl={login.Privilege}"] : []);
        lines.AddRange(bmc.SystemPath.Length > 0 ? [$"systems_uri={bmc.SystemPath}"] : []);
        lines.AddRange(bmc.Address.Port == BmcTarget.IpmiPort ? [] : [$"ipport={bmc.Address.Port}"]);
        lines.Add(!isIpmi && host.Contains(':', StringComparison.Ordinal) ? $"ip=[{host}]" : $"ip={host}");
        lines.AddRange($"username=\"{login.User}\"", $"action={action}");
        if (lines.Exists(static line => line.Any(char.IsControl)))
        {
            throw new IOException($"{bmc}: {NameFor(bmc)} cannot take a user or password with control characters");
        }

        var command = isIpmi
            ? new("/bin/sh", ["-c", WithWrapper, program, directory])
            : ProcessCommand.ViaShell([ProgramFor(bmc)]);
        return command with
        {
            Input = string.Join('\n', lines) + "\n",
            // A proxy that is set for notifications must not get BMC logins.
            Environment = isIpmi ? bmc.Secrets : [("no_proxy", "*")],
        };
    }

    /// <summary>For an ipmi: entry with fence_redfish as power_agent. Its IPMI may be switched off.</summary>
    private sealed class MixedReader(PowerAgent agent, BmcTarget bmc) : IBmcReader
    {
        private readonly Ipmitool ipmi = new(bmc);

        public Task<bool> IsOnAsync(CancellationToken stop) => agent.StatusAsync(bmc, stop);

        public Task<string> ReadGuidAsync(CancellationToken stop) =>
            OverRedfishAsync(reader => reader.ReadGuidAsync(stop));

        public Task<List<RestartLog>> ReadRestartLogsAsync(TimeSpan age, CancellationToken stop) =>
            OverRedfishAsync(reader => reader.ReadRestartLogsAsync(age, stop));

        public Task<SelPosition> ReadPositionAsync(CancellationToken stop) => ipmi.ReadPositionAsync(stop);

        public Task<List<SelRecord>> ListAsync(CancellationToken stop) => ipmi.ListAsync(stop);

        public ValueTask DisposeAsync() => ipmi.DisposeAsync();

        private async Task<T> OverRedfishAsync<T>(Func<IBmcReader, Task<T>> read)
        {
            var port = bmc.Address.Port == BmcTarget.IpmiPort ? 443 : bmc.Address.Port;
            HostPort.TryParse(bmc.Address.ToShortString(bmc.Address.Port), port, out var address);
            await using var reader = agent.Open(bmc with { Address = address, IsRedfish = true });
            return await read(reader);
        }
    }
}
