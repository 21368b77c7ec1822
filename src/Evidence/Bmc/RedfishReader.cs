using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using static ClusterRas.Evidence.Bmc.RedfishSession;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Reads one computer system and its event log through Redfish.</summary>
/// <param name="systemPath">Empty: the service must have exactly one system.</param>
internal sealed class RedfishReader(RedfishSession session, string systemPath) : IBmcReader
{
    private const int PagesMax = 400;
    private const int LogServicesMax = 16;
    private const int LinkedEntriesMax = 200;

    private static readonly TimeSpan LogTimeout = TimeSpan.FromMinutes(3);

    // The hardware log by the names that vendors give it, best first.
    private static readonly string[] LogIds = ["SEL", "IML", "EVENTLOG", "PLATFORMLOG", "STANDARDLOG", "LOG1"];

    private JsonElement? system;
    private List<SelRecord>? records;

    public ValueTask DisposeAsync() => session.DisposeAsync();

    /// <remarks>A machine that is powering off or paused is not off.</remarks>
    public async Task<bool> IsOnAsync(CancellationToken stop) =>
        Text(await ReadSystemAsync(stop).ConfigureAwait(false), "PowerState") switch
        {
            "Off" => false,
            "On" or "PoweringOn" or "PoweringOff" or "Paused" => true,
            var other => throw session.Failure($"unexpected PowerState {Spelling.Shown(other)}"),
        };

    public async Task<string> ReadGuidAsync(CancellationToken stop) =>
        SystemUuids.GuidOf(Text(await ReadSystemAsync(stop).ConfigureAwait(false), "UUID"));

    public async Task<SelPosition> ReadPositionAsync(CancellationToken stop)
    {
        var log = await FindLogAsync(stop).ConfigureAwait(false);
        var (entries, count, gap) = await ReadEntriesAsync(Link(Child(log, "Entries")), stop).ConfigureAwait(false);

        // Without a clock of the BMC's, it seems to stand still, and no record is judged by its time.
        var clock = TimeOf(log, "DateTime") ?? session.Date?.ToUnixTimeSeconds() ?? 0;
        var isFull =
            Text(log, "OverWritePolicy") == "NeverOverWrites"
            && Child(log, "MaxNumberOfRecords") is { ValueKind: JsonValueKind.Number } limit
            && limit.TryGetInt32(out var max)
            && max > 0
            && count >= max;
        records = [.. InOrder([.. entries.Select(RecordOf)]).TakeLast(SelRecord.PerLogMax)];
        return new(clock, records is [.., var last] ? (last.Id, last.Time ?? 0) : null, isFull) { Gap = gap };
    }

    public async Task<List<SelRecord>> ListAsync(CancellationToken stop)
    {
        if (records is null)
        {
            await ReadPositionAsync(stop).ConfigureAwait(false);
        }

        return records ?? [];
    }

    /// <summary>Some services list the newest first. Ids decide if they count up, because a BMC's clock can jump.</summary>
    private static IEnumerable<SelRecord> InOrder(List<SelRecord> listed) =>
        listed.TrueForAll(static record => record.Id >= 0)
            ? listed.OrderBy(static record => record.Id)
            : listed.OrderBy(static record => record.Time);

    private static SelRecord RecordOf(JsonElement entry)
    {
        var (name, code, message) = (Text(entry, "Id"), Text(entry, "EntryCode"), Text(entry, "Message"));
        var sensor = Text(entry, "SensorType") is { Length: > 0 } type ? type : "Event";
        var number = Child(entry, "SensorNumber") is { ValueKind: JsonValueKind.Number } value ? $" #{value}" : "";
        var description = code is "" or "Assert" or "Deassert" ? message : $"{code} ({message})";
        var text = Spelling.Plain($"{sensor}{number}: {description}", SelRecord.LineLengthMax);

        // The MessageId of an SEL entry starts with the event's direction and type.
        var isDeassertion =
            code == "Deassert" || (Text(entry, "MessageId") is ['0', 'x', >= '8', ..] bytes && bytes.Length == 10);
        var id = int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed)
            ? parsed
            : StringComparer.Ordinal.GetHashCode(name) | int.MinValue;
        var head = Spelling.Plain($"{name} | {Text(entry, "Created")} | {Text(entry, "Severity")}", 100);
        return new(
            id,
            TimeOf(entry, "Created"),
            isDeassertion ? "" : text,
            $"{head} | {text}{(isDeassertion ? " | Deasserted" : "")}"
        )
        {
            Deassertion = isDeassertion ? text : "",
        };
    }

    private static long? TimeOf(JsonElement parent, string name) =>
        DateTimeOffset.TryParse(
            Text(parent, name),
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time
        )
            ? time.ToUnixTimeSeconds()
            : null;

    private static int RankOf(JsonElement reference)
    {
        var id = Link(reference).TrimEnd('/').Split('/')[^1].ToUpperInvariant();
        return Array.IndexOf(LogIds, id) is >= 0 and var rank ? rank : LogIds.Length;
    }

    private async Task<JsonElement> ReadSystemAsync(CancellationToken stop)
    {
        if (system is null && systemPath.Length == 0)
        {
            var root = await session.GetAsync(Root, stop).ConfigureAwait(false);
            var systems = await session.GetAsync(Link(Child(root, "Systems")), stop).ConfigureAwait(false);
            var members = Items(systems, "Members");
            systemPath = members is [var only]
                ? Link(only)
                : throw session.Failure(
                    $"it has {members.Count} systems; add the path of the node's to its address in sol_consoles"
                );
        }

        return system ??= await session.GetAsync(systemPath, stop).ConfigureAwait(false);
    }

    private async Task<JsonElement> FindLogAsync(CancellationToken stop)
    {
        List<JsonElement> owners = [await ReadSystemAsync(stop).ConfigureAwait(false)];
        if (Items(Child(owners[0], "Links"), "ManagedBy") is [var manager, ..])
        {
            owners.Add(await session.GetAsync(Link(manager), stop).ConfigureAwait(false));
        }

        List<JsonElement> services = [];
        foreach (
            var path in owners
                .Select(static owner => Link(Child(owner, "LogServices")))
                .Where(static path => path != "")
        )
        {
            services.AddRange(Items(await session.GetAsync(path, stop).ConfigureAwait(false), "Members"));
        }

        foreach (var service in services.OrderBy(RankOf).Take(LogServicesMax))
        {
            var log = await session.GetAsync(Link(service), stop).ConfigureAwait(false);
            if (Child(log, "ServiceEnabled").ValueKind != JsonValueKind.False && Link(Child(log, "Entries")) != "")
            {
                return log;
            }
        }

        throw session.Failure("it has no event log; set bmc_evidence to power");
    }

    /// <summary>Only a failure of the first page is an error. After any other, the gap says why records are missing.</summary>
    private async Task<(List<JsonElement> Entries, int Count, string Gap)> ReadEntriesAsync(
        string first,
        CancellationToken stop
    )
    {
        var clock = Stopwatch.StartNew();
        HashSet<string> pages = [];
        HashSet<(string, string)> seen = [];
        List<JsonElement> members = [];
        var (path, total, gap) = (first, -1, "");
        while (pages.Add(path))
        {
            var page =
                pages.Count == 1
                    ? await session.GetAsync(path, stop).ConfigureAwait(false)
                    : await TryGetAsync(path).ConfigureAwait(false);
            var known = members.Count;
            members.AddRange(Items(page, "Members").Where(member => seen.Add((Link(member), Text(member, "Id")))));
            if (
                Child(page, "Members@odata.count") is { ValueKind: JsonValueKind.Number } number
                && number.TryGetInt32(out var count)
            )
            {
                total = count;
            }

            if (pages.Count > PagesMax || members.Count > 4 * SelRecord.PerLogMax)
            {
                (total, gap) = (-1, "it is too long to read; clear it");
                break;
            }

            // Without a link that leads on, ask for the rest, and then for everything at once.
            var next = Text(page, "Members@odata.nextLink") is { Length: > 0 } named
                ? named
                : Text(page, "@odata.nextLink");
            var query = first + (first.Contains('?', StringComparison.Ordinal) ? '&' : '?');
            if (next != "" && members.Count > known && !pages.Contains(next))
            {
                path = next;
            }
            else if (members.Count < total)
            {
                path = members.Count > known ? $"{query}$skip={members.Count}" : $"{query}$top={total}";
            }
            else if (next != "" && members.Count == known && Items(page, "Members") is not [])
            {
                gap = "its pages repeat";
            }
        }

        // The count decides, because some services link to a page after the last.
        gap =
            total < 0 ? gap
            : members.Count < total ? $"the BMC gave {members.Count} of {total} records"
            : "";

        // Older services list only links.
        var entries = members.FindAll(static member => Text(member, "Id") != "");
        var links = members.Where(static member => Text(member, "Id") == "").Select(Link);
        foreach (
            var link in links
                .OrderBy(static link => link.Length)
                .ThenBy(static link => link, StringComparer.Ordinal)
                .TakeLast(LinkedEntriesMax)
        )
        {
            if (await TryGetAsync(link).ConfigureAwait(false) is { ValueKind: JsonValueKind.Object } entry)
            {
                entries.Add(entry);
            }
        }

        return (entries, Math.Max(total, members.Count), gap);

        async Task<JsonElement> TryGetAsync(string link)
        {
            if (clock.Elapsed >= LogTimeout)
            {
                gap = "reading it takes too long; clear it";
                return default;
            }

            try
            {
                return await session.GetAsync(link, stop).ConfigureAwait(false);
            }
            catch (IOException error)
            {
                gap = error.Message.Split(": Redfish: ", 2)[^1];
                return default;
            }
        }
    }
}
