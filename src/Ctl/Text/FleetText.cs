using ClusterRas.Etcd.Fleet;
using ClusterRas.Views;

namespace ClusterRas.Ctl.Text;

/// <summary>The tables of <c>rasctl fleet</c>.</summary>
internal static class FleetText
{
    private const int CrashesShown = 20;
    private const int NamesShown = 3;

    public static void Write(Page page, FleetStatus status)
    {
        var sheet = new Sheet("CLUSTER", "HEALTH", "UP", "OPEN", "MASTER", "VERSION", "UPDATED", "PROBLEMS");
        foreach (var cluster in status.Clusters)
        {
            sheet.Add(
                cluster.Name,
                new Cell(
                    cluster.Health,
                    cluster.Health switch
                    {
                        "ok" => Tone.Good,
                        "warning" => Tone.Uneasy,
                        _ => Tone.Bad,
                    }
                ),
                cluster.Nodes is null ? "" : $"{cluster.NodesUp}/{cluster.Nodes}",
                $"{cluster.OpenIncidents}",
                cluster.Master ?? "",
                Printable.Of(cluster.Release ?? ""),
                Time(cluster.SeenUnixMs),
                Printable.Of(string.Join("; ", cluster.Problems))
            );
        }

        page.Table(sheet);
        if (status.Crashes.Count > 0)
        {
            page.Line();
            WriteCrashes(page, status);
        }
    }

    /// <summary>A condition's incident is closed from the start, so "no open incidents" must not pass for "nothing is wrong".</summary>
    public static void NoteConditions(IEnumerable<PublishedCluster> clusters, Action<string> note)
    {
        var names = clusters
            .Where(static cluster => cluster.Summary?.Incidents.Any(static incident => incident.Active) == true)
            .Select(static cluster => cluster.Name);
        if (Fabric.HostList.Compress(names, lengthMax: 200) is { Length: > 0 } list)
        {
            note($"conditions are active in {list}; see rasctl fleet events --kind condition.");
        }
    }

    public static void Write(Page page, FleetEvents events, Action<string> note)
    {
        var sheet = new Sheet("CLUSTER", "ID", "OPENED", "VICTIM", "KIND", "STATE", "SIGNATURE", "CAUSE");
        foreach (var (cluster, isStale, incident) in events.Events)
        {
            sheet.Add(
                cluster,
                $"{incident.Id}",
                Time(incident.OpenedUnixMs),
                Printable.Of(incident.Victim),
                Printable.Of(EnumNames.KindText(incident.Kind)) + (incident.Drill ? " (drill)" : ""),
                incident.Open || incident.Active
                    ? new Cell((incident.Open ? "open" : "active") + (isStale ? " (stale)" : ""), Tone.Bad)
                    : "closed",
                Printable.Of(incident.Signature),
                Printable.Of(incident.Cause)
            );
        }

        page.Table(sheet);
        if (events.More)
        {
            note($"showing {events.Events.Count}; use --count N for more.");
        }
        else if (events.OmittedIncidents > 0)
        {
            note(
                $"the summaries omit {events.OmittedIncidents} older or minor incidents; see rasctl events list in each cluster."
            );
        }

        if (events.IncompleteClusters.Count > 0)
        {
            note($"incidents may be missing from stale or invalid clusters: {Names(events.IncompleteClusters)}.");
        }
    }

    private static void WriteCrashes(Page page, FleetStatus status)
    {
        var sheet = new Sheet("SIGNATURE", "COUNT", "NODES", "CLUSTERS", "LAST SEEN", "CAUSE");
        foreach (var crash in status.Crashes.Take(CrashesShown))
        {
            sheet.Add(
                Printable.Of(crash.Signature),
                $"{crash.Count}",
                $"{crash.Nodes}",
                Names(crash.Clusters),
                Time(crash.LastUnixMs),
                Printable.Of(crash.Cause + (crash.KnownIssue.Length > 0 ? $" (known issue: {crash.KnownIssue})" : ""))
            );
        }

        page.Table(sheet);
        if (status.Crashes.Count > CrashesShown)
        {
            page.Line($"showing {CrashesShown} of {status.Crashes.Count} signatures; --json lists all", Tone.Quiet);
        }

        if (status.OmittedCrashes > 0)
        {
            page.Line("some summaries omit older signatures; see rasctl events crashes in each cluster", Tone.Quiet);
        }
    }

    private static string Names(IReadOnlyList<string> names) =>
        string.Join(',', names.Take(NamesShown))
        + (names.Count > NamesShown ? $" and {names.Count - NamesShown} more" : "");

    private static string Time(long? unixMs) => unixMs is { } known ? Spans.Time((ulong)known) : "";
}
