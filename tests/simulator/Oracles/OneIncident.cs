using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6: one incident per life that ends, one place per word, one alarm, one start per handler.</summary>
internal sealed class OneIncident : IOracle
{
    private const int BootsUnseenMax = 8;

    // The slack of F3 with that of UVB, and what clocks drift.
    private static readonly TimeSpan RepeatsFor = TimeSpan.FromSeconds(44);
    private static readonly TimeSpan Outlives = TimeSpan.FromSeconds(2) - Hearing.Blur;

    private readonly Dictionary<ReportId, (IncidentId Incident, LogIndex Index)> reports = [];
    private readonly Dictionary<ReportId, IncidentId> endings = [];
    private readonly HashSet<(IncidentId Incident, string Handler)> started = [];
    private readonly HashSet<IncidentId> alarmed = [];
    private readonly Dictionary<(NodeId Victim, BootIdentity Boot, int Claim), LogIndex> claims = [];
    private readonly Dictionary<NodeId, TimeSpan> startedAt = [];
    private readonly RunEnds ends = new();

    public string Name => "S6";

    public Topic Sees => Topic.InputTaken | Topic.Commit | Topic.Done;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        ends.See(sighting);
        return sighting switch
        {
            Sighting.Decided { Effect: Effect.Committed } => AllCommitted(chronicle),
            Sighting.Done { Effect: Effect.StartHandler start } => Started(start.Call, chronicle),
            Sighting.Done { Effect: Effect.Alarm alarm } => alarmed.Add(alarm.Incident)
                ? null
                : $"{sighting.Node} alarms about incident {alarm.Incident}, of which people know",
            // It had left its node before its start, and nothing has run.
            Sighting.Took { Input: Input.HandlerAnswered { Result.Outcome: HandlerOutcome.Absent } answered } => Absent(
                answered
            ),
            Sighting.Started => Start(sighting),
            _ => null,
        };
    }

    private string? Absent(Input.HandlerAnswered answered)
    {
        started.Remove((answered.Incident, answered.Result.Handler));
        return null;
    }

    private string? Start(Sighting started)
    {
        startedAt[started.Node] = started.At;
        return null;
    }

    private string? AllCommitted(Chronicle chronicle) =>
        chronicle.Log.Fresh.Select(entry => Committed(entry, chronicle)).FirstOrDefault(reason => reason is not null);

    private string? Committed(Entry entry, Chronicle chronicle) =>
        entry.Payload switch
        {
            EntryPayload.Opened opened => (
                opened.Report is { } first
                    ? Placed(first.Id, new IncidentId(entry.Index), entry.Index, chronicle.Log)
                        ?? Misplaced(first, opened, entry.Index, chronicle)
                    : null
            )
                ?? SecondOf(entry, opened, chronicle)
                ?? Announced(entry, opened, chronicle.Log)
                ?? Numbered(opened, entry.Index, chronicle.Log),
            EntryPayload.Reported reported => Placed(reported.Report.Id, reported.Incident, entry.Index, chronicle.Log)
                ?? Misplaced(reported.Report, chronicle.Log.Find(reported.Incident)?.Opened, entry.Index, chronicle)
                ?? Outlived(reported, entry, chronicle)
                ?? Contradicted(reported, entry, chronicle)
                ?? Mixed(reported, entry, chronicle.Log)
                ?? Refuted(reported, entry, chronicle),
            EntryPayload.Released released => Ended(released),
            _ => null,
        };

    // A claim is named by its victim's life and how many that has survived.
    private string? Numbered(EntryPayload.Opened opened, LogIndex index, CommittedLog log)
    {
        var claim = (opened.Victim, opened.Boot, opened.SurvivedIncidents);
        var isSecond = claims.TryGetValue(claim, out var first) && !log.IsForgotten(new IncidentId(first));
        if (!opened.Kind.IsFatal())
        {
            return null;
        }

        claims[claim] = index;
        return isSecond
            ? $"incidents {first} and {index} are both claim {opened.SurvivedIncidents} on the life {opened.Boot} of {opened.Victim}"
            : null;
    }

    // F1, F2: words that say which life they are about stand in an incident of that life.
    private static string? Misplaced(
        EventReport report,
        EntryPayload.Opened? opened,
        LogIndex index,
        Chronicle chronicle
    )
    {
        if (opened is null)
        {
            return null;
        }

        var boot = opened.Boot;
        var isOther =
            report.VictimBoot != default && boot.Id != default
                ? report.VictimBoot != boot.Id
                : chronicle.BootCounterOf(report) != 0
                    && boot.Counter != 0
                    && report.BootCounter != boot.Counter
                    && !IsOfADiskLongGone(report.BootCounter, opened.Victim, index, chronicle.Log);
        return isOther
            ? $"{report.Id} is about the life {new BootIdentity(report.VictimBoot, report.BootCounter)} of {opened.Victim}, and entry {index} puts it to the life {boot}"
            : null;
    }

    // Two lives have registered with another disk since: nothing tells that tag from the fraction of a timeout any more (protocol.md 13).
    private static bool IsOfADiskLongGone(int bootCounter, NodeId victim, LogIndex index, CommittedLog log) =>
        log.UpTo(index)
            .Select(static entry => entry.Payload)
            .OfType<EntryPayload.Joined>()
            .Where(joined => joined.Node == victim)
            .DistinctBy(static joined => joined.Boot)
            .ToArray()
            is [.., var before, var present]
        && Math.Max(before.Boot.Counter, present.Boot.Counter) <= BootsUnseenMax
        && bootCounter > Math.Max(before.Boot.Counter, present.Boot.Counter) + BootsUnseenMax;

    // Whatever is said after a victim has outlived a claim is news, and somebody must hear of it; but the first may be said again (F3).
    // A master that has started since reckons from then, as it knows no other time.
    private string? Outlived(EntryPayload.Reported reported, Entry entry, Chronicle chronicle) =>
        chronicle.Log.Find(reported.Incident) is { Closed: { } closed, Opened.Report: { } first } incident
        && (
            incident.IsOutlived
            || closed.Reason is CloseReason.Contradicted or CloseReason.HeardAgain or CloseReason.Cancelled
        )
        && chronicle.Reports.TryGetValue(first.Id, out var earlier)
        && chronicle.Reports.TryGetValue(reported.Report.Id, out var later)
        && chronicle.Master is { } master
        && chronicle.MasterTerm == entry.Term
        && startedAt.GetValueOrDefault(master) <= earlier.ReportedAt
        && later.ReportedAt > earlier.ReportedAt + RepeatWindow.Of(first) + RepeatsFor
            ? $"{reported.Report.Id} is put to incident {reported.Incident} by entry {entry.Index}, which its victim has outlived"
            : null;

    // The master that has called a lone word false has itself counted its window out, and without UVB nothing repeats it later.
    private static string? Contradicted(EntryPayload.Reported reported, Entry entry, Chronicle chronicle) =>
        !chronicle.Shape.Uvb
        && chronicle.Log.Find(reported.Incident) is { Closed: (CloseReason.Contradicted, var closed) }
        && chronicle.Log.Find(closed)?.Term == entry.Term
        && chronicle.Log.ReportsOf(reported.Incident).Count(received => received.Index.CompareTo(closed) < 0) == 1
        && chronicle.Reports.TryGetValue(reported.Report.Id, out var later)
        && chronicle.Log.LastAt(later.ReportedAt).CompareTo(closed) >= 0
            ? $"{reported.Report.Id} is put to incident {reported.Incident} by entry {entry.Index}, which was contradicted before it was said"
            : null;

    // What is put to a drill is told to nobody.
    private static string? Mixed(EntryPayload.Reported reported, Entry entry, CommittedLog log) =>
        log.Find(reported.Incident) is { } incident && (incident.IsDrill || reported.Report.IsDrill)
            ? $"{reported.Report.Id} is put to incident {reported.Incident} by entry {entry.Index}, and one of them is a drill"
            : null;

    // A silence that was refuted had no words: whatever is said after it is news, of which people are to hear.
    private static string? Refuted(EntryPayload.Reported reported, Entry entry, Chronicle chronicle) =>
        chronicle.Log.Find(reported.Incident) is { Opened.Report: null, Closed: (CloseReason.HeardAgain, var at) }
        && at.CompareTo(entry.Index) < 0
            ? $"{reported.Report.Id} is put to incident {reported.Incident} by entry {entry.Index}, a silence that was refuted"
            : null;

    private string? Placed(ReportId reportId, IncidentId incident, LogIndex index, CommittedLog log)
    {
        // By what was known before this entry: one that was forgotten may be told anew (S12).
        var isSecond = reports.TryGetValue(reportId, out var first) && !log.IsForgotten(first.Incident);
        reports[reportId] = (incident, index);
        return isSecond ? $"{reportId} stands in the log twice, at {first.Index} and {index}"
            : endings.TryGetValue(reportId, out var full) && full != incident && !log.IsForgotten(full)
                ? $"{reportId} is put to incident {incident}, and has ended in {full}"
            : null;
    }

    // A full incident does not store a word, but how it ended.
    private string? Ended(EntryPayload.Released released)
    {
        endings[released.Report] = released.Incident;
        return null;
    }

    private string? SecondOf(Entry entry, EntryPayload.Opened opened, Chronicle chronicle)
    {
        if (!opened.Kind.IsFatal() || opened.Report is { IsDrill: true })
        {
            return null;
        }

        foreach (var other in chronicle.Log.Incidents)
        {
            var isEarlier = other.Entry.Index.CompareTo(entry.Index) < 0;
            if (
                !isEarlier
                || chronicle.Log.IsForgotten(other.Id)
                || other.Opened.Victim != opened.Victim
                || !other.Opened.Kind.IsFatal()
                || other.IsDrill
            )
            {
                continue;
            }

            if (
                IsSecond(other, entry.Index, opened, chronicle)
                && !IsOfAnotherBoot(other, opened, chronicle)
                && !IsOutlivedOnANewDisk(other, opened, chronicle)
            )
            {
                return $"incidents {other.Id} and {entry.Index} are both about the life {opened.Boot} of {opened.Victim}";
            }
        }

        return null;
    }

    // Who was let go and went, as he had said, is not missed by anybody.
    private static string? Announced(Entry entry, EntryPayload.Opened silence, CommittedLog log) =>
        silence.Kind != EventKind.Silent
            ? null
            : log
                .Incidents.Where(incident =>
                    incident.Opened is { Kind: EventKind.PowerOff, Report.IsDrill: false }
                    && incident.Opened.Victim == silence.Victim
                    && incident.Opened.Boot == silence.Boot
                    && incident.Closed is null
                    && !log.IsForgotten(incident.Id)
                    && !incident.Opened.Handlers.Any(handler => handler.Required)
                    && log.From(incident.Entry.Index)
                        .TakeWhile(later => later.Index.CompareTo(entry.Index) < 0)
                        .Select(later => later.Payload)
                        .OfType<EntryPayload.Released>()
                        .Any(released =>
                            released.Incident == incident.Id
                            && released is { Outcome: ReleaseOutcome.Acked, Verdict: Verdict.Recorded }
                        )
                )
                .Select(incident =>
                    $"incident {entry.Index} says that {silence.Victim} is silent, which was let go by incident {incident.Id}"
                )
                .FirstOrDefault();

    // Another disk has given the tag once more, and had done so when the word was said.
    private static bool IsOfAnotherBoot(LoggedIncident first, EntryPayload.Opened second, Chronicle chronicle) =>
        chronicle.TrueBootOf(first.Opened) is { } one
        && chronicle.TrueBootOf(second) is { } other
        && one != other
        && (
            second.Report is not { } report
            || (
                chronicle.Reports.TryGetValue(report.Id, out var caught)
                && chronicle.Boots(second.Victim).Any(boot => boot.Boot == other && boot.At <= caught.ReportedAt)
            )
        );

    private static bool IsSecond(
        LoggedIncident first,
        LogIndex secondIndex,
        EntryPayload.Opened second,
        Chronicle chronicle
    )
    {
        if (Survived(first, secondIndex))
        {
            return false;
        }

        // Taken for an earlier life and closed at once (protocol.md 13), it has registered all the same: it lives, and its death is news yet.
        if (
            first.Closed?.Index == first.Entry.Index
            && BootOf(first, secondIndex, chronicle.Log) != first.Opened.Boot
            && IsReportedAfter(first, second, chronicle)
        )
        {
            return false;
        }

        if (second.Report is null || chronicle.BootCounterOf(second.Report) != 0 || second.Report.VictimBoot != default)
        {
            var boot = BootOf(first, secondIndex, chronicle.Log);
            return boot.Counter != 0
                && boot.Counter == second.Boot.Counter
                && (boot.Id == default || second.Boot.Id == default || boot.Id == second.Boot.Id);
        }

        if (!chronicle.Log.ReportsOf(first.Id).Any(reported => reported.Index.CompareTo(secondIndex) < 0))
        {
            // A silence has no window: while it lasts it waits for its words.
            return second.Boot == first.Opened.Boot && first.Closed?.Index.CompareTo(secondIndex) is not < 0;
        }

        // A word without a tag tells lives apart by time only: one claim is what was said inside its first window, and over UVB for as
        // long after it as a kernel with many dead peers needs (F3).
        return second.Boot == first.Opened.Boot
            // Also where they have come to a silence.
            && chronicle
                .Log.ReportsOf(first.Id)
                .FirstOrDefault(reported => reported.Index.CompareTo(secondIndex) < 0)
                .Reports
                is { } firstReport
            && second.Report is { } secondReport
            && chronicle.Reports.TryGetValue(firstReport.Id, out var earlier)
            && chronicle.Reports.TryGetValue(secondReport.Id, out var later)
            && later.ReportedAt
                <= earlier.ReportedAt
                    + RepeatWindow.Of(firstReport)
                    + (chronicle.Shape.Uvb ? RepeatWindow.UvbSlack : TimeSpan.Zero);
    }

    // A false word passes for a namesake's death (ADR 64): its life has truly gone on for 2 s, and registers next, with another disk than the last.
    private bool IsOutlivedOnANewDisk(LoggedIncident incident, EntryPayload.Opened second, Chronicle chronicle)
    {
        var log = chronicle.Log;
        return incident is { Closed: (CloseReason.Rebooted, var closed), Opened.Report: { } report }
            && log.Find(closed)?.Payload is EntryPayload.Closed
            && chronicle.Reports.TryGetValue(report.Id, out var caught)
            && log.LastAt(caught.ReportedAt + Outlives).CompareTo(closed) < 0
            && Registrations(log.UpTo(closed)).LastOrDefault() is { } before
            && Registrations(log.From(closed)).FirstOrDefault() is { } after
            && before.Disk != after.Disk
            && incident.Opened.Boot == (after.Boot with { Id = default })
            && !(ends.Of(after.Node, after.Boot) < caught.ReportedAt + Outlives)
            && (
                second.Report is not { } later
                || chronicle.Reports.GetValueOrDefault(later.Id)?.ReportedAt > caught.ReportedAt
            );

        IEnumerable<EntryPayload.Joined> Registrations(IEnumerable<Entry> entries) =>
            entries
                .Select(static entry => entry.Payload)
                .OfType<EntryPayload.Joined>()
                .Where(joined => joined.Node == incident.Opened.Victim);
    }

    private static bool IsReportedAfter(LoggedIncident first, EntryPayload.Opened second, Chronicle chronicle) =>
        second.Report is not { } report
        || (
            chronicle.Reports.TryGetValue(report.Id, out var caught)
            && chronicle.Log.LastAt(caught.ReportedAt).CompareTo(first.Entry.Index) >= 0
        );

    // Another disk gives a tag once more. A life that is known by its tag alone is the next that registers with it (F2).
    private static BootIdentity BootOf(LoggedIncident incident, LogIndex before, CommittedLog log) =>
        incident.Opened.Boot.Id != default
            ? incident.Opened.Boot
            : log.From(incident.Entry.Index)
                .TakeWhile(later => later.Index.CompareTo(before) < 0)
                .Select(static later => later.Payload)
                .OfType<EntryPayload.Joined>()
                .FirstOrDefault(joined =>
                    joined.Node == incident.Opened.Victim && joined.Boot.Counter == incident.Opened.Boot.Counter
                )
                ?.Boot
                ?? incident.Opened.Boot;

    // A claim that the life outlived makes room for the next; one that ended with a new life does not.
    private static bool Survived(LoggedIncident incident, LogIndex before) =>
        incident.Closed is { } closed
        && closed.Index.CompareTo(before) < 0
        && closed.Reason is not (CloseReason.Rebooted or CloseReason.None);

    private string? Started(HandlerCall call, Chronicle chronicle)
    {
        if (call.Incident.Index.Value < 0)
        {
            // A reclaiming task of the handler's own node: answered at once, and no incident of the cluster yet.
            return null;
        }

        if (chronicle.Log.Find(call.Incident) is not { } incident)
        {
            return $"{call.Handler} is started for {call.Incident}, which is not committed";
        }

        var declared = incident.Opened.Handlers.FirstOrDefault(h => h.Name == call.Handler);
        if (declared is null)
        {
            return $"{call.Handler} is started for {call.Incident}, whose list does not have it (H2)";
        }

        return started.Add((call.Incident, call.Handler)) || declared.Idempotent
            ? null
            : $"{call.Handler} is started twice for {call.Incident}";
    }
}
