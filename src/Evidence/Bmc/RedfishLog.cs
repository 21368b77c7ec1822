using System.Diagnostics;
using System.Text.Json;
using static ClusterRas.Evidence.Bmc.RedfishSession;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Reads the pages of one Redfish log.</summary>
internal static class RedfishLog
{
    private const int PagesMax = 400;
    private const int LinkedEntriesMax = 200;

    private static readonly TimeSpan LogTimeout = TimeSpan.FromMinutes(3);

    /// <summary>Only a failure of the first page is an error. After any other, the gap says why records are missing.</summary>
    /// <param name="since">A log that lists the newest first is read only back to this time; null: to its end.</param>
    public static async Task<(List<SelRecord> Records, int Count, string Gap)> ReadAsync(
        RedfishSession session,
        string first,
        long? since,
        Predicate<JsonElement> isLeftOut,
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
            var page = pages.Count == 1 ? await session.GetAsync(path, stop) : await TryGetAsync(path);
            var known = members.Count;
            members.AddRange(Items(page, "Members").Where(member => seen.Add((Link(member), Text(member, "Id")))));
            total = Number(page, "Members@odata.count") ?? total;
            if (since is { } time && ReachesBack(members, time))
            {
                total = -1;
                break;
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
            if (await TryGetAsync(link) is { ValueKind: JsonValueKind.Object } entry)
            {
                entries.Add(entry);
            }
        }

        entries.RemoveAll(isLeftOut);
        var records = InOrder([.. entries.Select(RedfishEntry.RecordOf)]).TakeLast(SelRecord.PerLogMax);
        return ([.. records], Math.Max(total, members.Count), gap);

        async Task<JsonElement> TryGetAsync(string link)
        {
            if (clock.Elapsed >= LogTimeout)
            {
                gap = "reading it takes too long; clear it";
                return default;
            }

            try
            {
                return await session.GetAsync(link, stop);
            }
            catch (IOException error)
            {
                gap = ReasonOf(error);
                return default;
            }
        }
    }

    /// <summary>Some services list the newest first. Ids decide if they count up, because a BMC's clock can jump.</summary>
    private static IEnumerable<SelRecord> InOrder(List<SelRecord> listed) =>
        listed.TrueForAll(static record => record.Id >= 0)
            ? listed.OrderBy(static record => record.Id)
            : listed.OrderBy(static record => record.Time);

    private static bool ReachesBack(List<JsonElement> members, long time) =>
        members is [var first, .., var last]
        && RedfishEntry.RecordOf(last) is { Id: >= 0 } oldest
        && oldest.Id < RedfishEntry.RecordOf(first).Id
        && oldest.Time < time;
}
