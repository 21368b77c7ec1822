using System.Text.Json;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using static ClusterRas.Evidence.Bmc.RedfishSession;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Reads one computer system and its logs through Redfish.</summary>
/// <param name="systemPath">Empty: the service must have exactly one system.</param>
internal sealed class RedfishReader(RedfishSession session, string systemPath) : IBmcReader
{
    private JsonElement? system;
    private RedfishLogServices? services;
    private string hardwareLog = "";
    private List<SelRecord>? records;

    public ValueTask DisposeAsync() => session.DisposeAsync();

    /// <remarks>A machine that is powering off or paused is not off.</remarks>
    public async Task<bool> IsOnAsync(CancellationToken stop) =>
        Text(await ReadSystemAsync(stop), "PowerState") switch
        {
            "Off" => false,
            "On" or "PoweringOn" or "PoweringOff" or "Paused" => true,
            var other => throw session.Failure($"unexpected PowerState {Spelling.Shown(other)}"),
        };

    public async Task<string> ReadGuidAsync(CancellationToken stop) =>
        SystemUuids.GuidOf(Text(await ReadSystemAsync(stop), "UUID"));

    public async Task<SelPosition> ReadPositionAsync(CancellationToken stop)
    {
        var log = await FindLogAsync(stop);
        var clock = ClockOf(log);
        (records, var count, var gap) = await ReadEntriesAsync(log, null, stop);
        var isFull =
            Text(log, "OverWritePolicy") == "NeverOverWrites"
            && Number(log, "MaxNumberOfRecords") is > 0 and var max
            && count >= max;
        return new(clock, records is [.., var last] ? (last.Id, last.Time ?? 0) : null, isFull)
        {
            Gap = gap,
            Repeats = [.. records.Select(static one => one.Repeat).OfType<int>()],
        };
    }

    public async Task<List<SelRecord>> ListAsync(CancellationToken stop)
    {
        if (records is null)
        {
            await ReadPositionAsync(stop);
        }

        return records ?? [];
    }

    public async Task<List<RestartLog>> ReadRestartLogsAsync(TimeSpan age, CancellationToken stop)
    {
        List<RestartLog> logs = [];
        var found = await FindServicesAsync(stop);
        foreach (var path in found.ForRestarts.Where(path => path != hardwareLog))
        {
            var gap = await AddAsync(path);
            if (gap != "" && found.IsEssential(path))
            {
                throw session.Failure(
                    $"{path} may hide a restart, because it cannot be read in full ({gap}); "
                        + "let the account read it, clear it, or set bmc_evidence to power"
                );
            }
        }

        // A BMC that has seen no reset gives the year 0 or 1970.
        var computer = await ReadSystemAsync(stop);
        if (TimeOf(computer, "LastResetTime") is > 0 and var time)
        {
            var line = Spelling.Plain($"LastResetTime is {Text(computer, "LastResetTime")}", SelRecord.LineLengthMax);
            logs.Add(new(ClockOf(default), [new(0, time, line, line) { Coded = SelEvents.Restart }]));
        }

        return logs;

        async Task<string> AddAsync(string path)
        {
            try
            {
                var log = await session.GetAsync(path, stop);
                if (!IsEnabled(log))
                {
                    return "";
                }

                var clock = ClockOf(log);
                var (read, _, gap) = await ReadEntriesAsync(log, clock - (long)age.TotalSeconds, stop);
                logs.Add(new(clock, read));
                return gap;
            }
            catch (IOException error)
            {
                return ReasonOf(error);
            }
        }
    }

    private static bool IsEnabled(JsonElement log) =>
        Child(log, "ServiceEnabled").ValueKind != JsonValueKind.False && Link(Child(log, "Entries")) != "";

    // Without a clock of the BMC's, it seems to stand still, and no record is judged by its time.
    private long ClockOf(JsonElement log) =>
        TimeOf(log, "DateTime")
        ?? TimeOf(services?.Manager ?? default, "DateTime")
        ?? session.Date?.ToUnixTimeSeconds()
        ?? 0;

    private async Task<JsonElement> ReadSystemAsync(CancellationToken stop)
    {
        if (system is null && systemPath.Length == 0)
        {
            var root = await session.GetAsync(Root, stop);
            var systems = await session.GetAsync(Link(Child(root, "Systems")), stop);
            var members = Items(systems, "Members");
            systemPath = members is [var only]
                ? Link(only)
                : throw session.Failure(
                    $"it has {members.Count} systems; add the path of the node's to its address in sol_consoles"
                );
        }

        return system ??= await session.GetAsync(systemPath, stop);
    }

    private async Task<RedfishLogServices> FindServicesAsync(CancellationToken stop)
    {
        var computer = await ReadSystemAsync(stop);
        return services ??= await RedfishLogServices.FindAsync(session, systemPath, computer, stop);
    }

    private async Task<(List<SelRecord> Records, int Count, string Gap)> ReadEntriesAsync(
        JsonElement log,
        long? since,
        CancellationToken stop
    )
    {
        var found = await FindServicesAsync(stop);
        return await RedfishLog.ReadAsync(session, Link(Child(log, "Entries")), since, found.IsForeign, stop);
    }

    private async Task<JsonElement> FindLogAsync(CancellationToken stop)
    {
        foreach (var path in (await FindServicesAsync(stop)).ForHardware)
        {
            var log = await session.GetAsync(path, stop);
            if (IsEnabled(log))
            {
                hardwareLog = path;
                return log;
            }
        }

        throw session.Failure("it has no event log; set bmc_evidence to power");
    }
}
