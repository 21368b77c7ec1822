using ClusterRas.Processes;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Reads from a BMC through IPMI.</summary>
internal sealed class Ipmitool(BmcTarget bmc) : IBmcReader
{
    private const string Program = "ipmitool";

    // Completion codes that a retry does not change: no such command, no such data, or not for this user or state.
    private static readonly string[] Refusals =
    [
        "rsp=0xc1",
        "rsp=0xcb",
        "rsp=0xcc",
        "rsp=0xd4",
        "rsp=0xd5",
        "rsp=0xd6",
        "rsp=0xff",
    ];

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(40);

    // ipmitool walks the whole log to find its end, and the sensor repository to find names.
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(3);

    public ValueTask DisposeAsync() => default;

    public async Task<string> ReadGuidAsync(CancellationToken stop)
    {
        // Get System GUID, as bytes: "mc guid" guesses their order differently in each release.
        var result = await RunAsync(bmc, "raw 0x06 0x37", "", Timeout, stop);
        var isUnsupported = Refusals.Any(code => result.Error.Contains(code, StringComparison.Ordinal));
        return result.ExitCode == 0 || isUnsupported
            ? Verification.SystemUuids.GuidOf(string.Concat(result.Output.Where(char.IsAsciiHexDigit)))
            : throw bmc.Failure(Program, result);
    }

    public async Task<bool> IsOnAsync(CancellationToken stop)
    {
        var result = await RunAsync(bmc, "chassis power status", "", Timeout, stop);
        return (result.ExitCode, result.Output.Trim()) switch
        {
            (0, "Chassis Power is on") => true,
            (0, "Chassis Power is off") => false,
            _ => throw bmc.Failure(Program, result),
        };
    }

    public async Task<SelPosition> ReadPositionAsync(CancellationToken stop)
    {
        // The exit code says nothing: an empty log has no last record.
        var result = await RunAsync(bmc, "exec /dev/stdin", SelPosition.Requests, Timeout, stop);
        return SelPosition.Parse(result.Output) ?? throw bmc.Failure(Program, result);
    }

    public async Task<List<SelRecord>> ListAsync(CancellationToken stop)
    {
        var result = await RunAsync(bmc, $"sel elist last {SelRecord.PerLogMax}", "", ListTimeout, stop);
        return result.ExitCode == 0 && SelRecord.ParseAll(result.Output) is [_, ..] records
            ? records
            : throw bmc.Failure(Program, result);
    }

    public Task<List<RestartLog>> ReadRestartLogsAsync(TimeSpan age, CancellationToken stop) =>
        Task.FromResult<List<RestartLog>>([]);

    // The user level can change nothing. At a higher one, "sel elist" rebuilds a sensor repository that looks empty.
    private static Task<ProcessResult> RunAsync(
        BmcTarget bmc,
        string command,
        string input,
        TimeSpan timeout,
        CancellationToken stop
    ) =>
        ProcessRunner.RunAsync(
            ProcessCommand.ViaShell([
                Program,
                .. bmc.IpmitoolArguments,
                .. $"-L USER -N 2 -R 2 {command}".Split(' '),
            ]) with
            {
                Environment = [.. bmc.Secrets, ("LC_ALL", "C"), ("TZ", "UTC")],
                Input = input,
                Output = new(1 << 20, KeepsTail: true),
            },
            timeout,
            stop
        );
}
