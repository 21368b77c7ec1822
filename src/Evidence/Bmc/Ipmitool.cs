using ClusterRas.Processes;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Reads from a BMC. Every failure is an <see cref="IOException"/>.</summary>
internal static class Ipmitool
{
    public const int RecordsMax = 100;

    private const string Program = "ipmitool";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(40);

    // ipmitool walks the whole log to find its end, and the sensor repository to find names.
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(3);

    public static async Task<bool> IsOnAsync(BmcTarget bmc, CancellationToken stop)
    {
        var result = await RunAsync(bmc, "chassis power status", "", Timeout, stop).ConfigureAwait(false);
        return (result.ExitCode, result.Output.Trim()) switch
        {
            (0, "Chassis Power is on") => true,
            (0, "Chassis Power is off") => false,
            _ => throw bmc.Failure(Program, result),
        };
    }

    public static async Task<SelPosition> ReadPositionAsync(BmcTarget bmc, CancellationToken stop)
    {
        // The exit code says nothing: an empty log has no last record.
        var result = await RunAsync(bmc, "exec /dev/stdin", SelPosition.Requests, Timeout, stop).ConfigureAwait(false);
        return SelPosition.Parse(result.Output) ?? throw bmc.Failure(Program, result);
    }

    /// <summary>The end of a log that is not empty, oldest first.</summary>
    public static async Task<List<SelRecord>> ListAsync(BmcTarget bmc, CancellationToken stop)
    {
        var result = await RunAsync(bmc, $"sel elist last {RecordsMax}", "", ListTimeout, stop).ConfigureAwait(false);
        return result.ExitCode == 0 && SelRecord.ParseAll(result.Output) is [_, ..] records
            ? records
            : throw bmc.Failure(Program, result);
    }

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
                Output = new(64 << 10, KeepsTail: true),
            },
            timeout,
            stop
        );
}
