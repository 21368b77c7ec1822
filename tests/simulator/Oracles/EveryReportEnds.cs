using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5: when the faults are long over, every word that outlived its node's crashes ended in a stated way.</summary>
internal sealed class EveryReportEnds : IOracle
{
    private readonly HashSet<ReportId> ended = [];
    private readonly HashSet<ReportId> unstored = [];

    // The node alone says so, where the incident is kept no more. False: its kernel has shown it again, and so had not gone over.
    private readonly Dictionary<ReportId, bool> overtaken = [];
    private readonly HashSet<ReportId> waitedFor = [];
    private readonly HashSet<ReportId> stated = [];
    private readonly Dictionary<ReportId, int> letGo = [];
    private readonly HashSet<ReportId> statedLetGo = [];
    private readonly NodeTable<DiskId> disks = new();
    private readonly NodeTable<TimeSpan> startedAt = new();
    private readonly Dictionary<(ReportId Report, int Run), TimeSpan> readFirst = [];
    private readonly Dictionary<IncidentId, bool> released = [];
    private readonly HashSet<IncidentId> closed = [];

    // A word has ended so long after its window at the latest.
    private static readonly TimeSpan EndsWithin = TimeSpan.FromSeconds(10);

    // 1.4 s by the node's own clock, which may be slow.
    private static readonly TimeSpan LeftBehindWithin = TimeSpan.FromSeconds(1.5);

    public string Name => "L5";

    public Topic Sees => Topic.InputTaken | Topic.Commit | Topic.Note | Topic.Act | Topic.Done | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Done { Effect: Effect.Release release }:
                ended.Add(release.Report);
                NoteUnstored(release.Report, release.Incident, release.Verdict, chronicle);
                return null;
            // The task that waited was let go by its own node, so nobody is told this answer.
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.ReleaseDone
                    {
                        Verdict: Verdict.UnknownVictim,
                        Report: { Kind: EventKind.OutOfMemory } reportId
                    }
                }
            } when chronicle.WasNobodys(reportId):
                unstored.Add(reportId);
                return null;
            case Sighting.Decided { Effect: Effect.WindowOver over }:
                ended.Add(over.Report);
                return null;
            case Sighting.Done { Effect: Effect.Delivered delivered }:
                ended.Add(delivered.Report);
                NoteUnstored(delivered.Report, delivered.Incident, delivered.Verdict, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                foreach (var entry in committed.Entries)
                {
                    if (entry.Payload is EntryPayload.Released release)
                    {
                        // Also "overtaken": the kernel has gone over to another event under the same number.
                        ended.Add(release.Report);
                        stated.Add(release.Report);
                        if (release.Outcome == ReleaseOutcome.Acked)
                        {
                            statedLetGo.Add(release.Report);
                        }

                        // Who missed an answer may go at the next.
                        if (release.Outcome is not (ReleaseOutcome.Overtaken or ReleaseOutcome.Failed))
                        {
                            released[release.Incident] =
                                released.GetValueOrDefault(release.Incident) || LetsGo(release, chronicle);
                        }

                        NoteUnstored(release.Report, release.Incident, release.Verdict, chronicle);
                    }
                }

                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.ReleaseDone { Outcome: ReleaseOutcome.Overtaken } done
                }
            }:
                // Nobody's word is in no log, and its kernel has gone over to another event: only the node can say so.
                if (done.Verdict == Verdict.UnknownVictim)
                {
                    ended.Add(done.Report);
                    unstored.Add(done.Report);
                }
                else
                {
                    overtaken.TryAdd(done.Report, true);
                }

                return null;
            case Sighting.Took { Input: Input.Released { Outcome: ReleaseOutcome.Acked } acked }:
                letGo[acked.Report] = chronicle.Run(sighting.Node);
                return null;
            case Sighting.Took { Input: Input.Raised { Report.Id: var id } }:
                readFirst.TryAdd((id, chronicle.Run(sighting.Node)), sighting.At);
                if (overtaken.ContainsKey(id) && !MayBeLeftBehind(id, sighting, chronicle))
                {
                    overtaken[id] = false;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.OutboxShed shed } }:
                // A full outbox has its own end for a word, and says so (S12).
                ended.Add(shed.Report);
                unstored.Add(shed.Report);
                stated.Add(shed.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.IncidentClosed over } }:
                closed.Add(over.Incident);
                return null;
            case Sighting.Started started:
                startedAt[started.Node] = started.At;
                Start(started.Node, started.State.Disk);
                return null;
            case Sighting.Stored stored:
                waitedFor.UnionWith(
                    stored
                        .Write.OutboxPut.Select(kept => kept.Report)
                        .Where(report => report.WindowEnds is not null && report.Event.Waiter != Waiter.Nobody)
                        .Select(report => report.Id)
                );
                return null;
            case Sighting.Settled settled when chronicle.Groups.CanLead(settled.Running, chronicle):
                return Words(settled, chronicle)
                    ?? Outboxes(settled, chronicle)
                    ?? Endings(settled, chronicle)
                    ?? Incidents(settled, chronicle)
                    ?? Vetoes(chronicle);
            default:
                return null;
        }
    }

    // The first copies of what is older than its process may be those that an ack of the last one has left behind, and begin nothing (D3).
    private bool MayBeLeftBehind(ReportId id, Sighting read, Chronicle chronicle) =>
        chronicle.Reports[id].ReportedAt < startedAt.GetValueOrDefault(read.Node)
        && read.At - readFirst[(id, chronicle.Run(read.Node))] <= LeftBehindWithin;

    private void Start(NodeId node, DiskId disk)
    {
        if (disks.TryGetValue(node, out var before) && before != disk)
        {
            // A lost disk takes along what it was to say.
            waitedFor.RemoveWhere(id => id.Witness == node);
        }

        disks[node] = disk;
    }

    // About nobody whom we know, or one more than an incident keeps.
    private void NoteUnstored(ReportId report, IncidentId? incident, Verdict verdict, Chronicle chronicle)
    {
        if (verdict == Verdict.UnknownVictim || chronicle.Log.Covers(report, incident))
        {
            unstored.Add(report);
        }
    }

    private string? Words(Sighting.Settled settled, Chronicle chronicle)
    {
        foreach (var (id, report) in chronicle.Reports)
        {
            // What a crash took before it was written is lost; the kernel says it again, as another run's word.
            if (!settled.Running.Contains(report.Node) || report.Run != chronicle.Run(report.Node))
            {
                continue;
            }

            if (chronicle.Log.Find(id) is null && !unstored.Contains(id))
            {
                return $"{id}, caught at {report.At.TotalSeconds} s, is not in the committed log";
            }

            var isOvertaken = overtaken.GetValueOrDefault(id) && chronicle.Log.IsForgotten(id);
            if (report.Report.WindowEnds is not null && !ended.Contains(id) && !isOvertaken)
            {
                return $"{id}, caught at {report.At.TotalSeconds} s, was neither let go nor told that its window is over";
            }
        }

        return null;
    }

    private static string? Outboxes(Sighting.Settled settled, Chronicle chronicle)
    {
        foreach (var node in settled.Running.Nodes())
        {
            if (chronicle.Disk(node)?.Outbox.FirstOrDefault(one => !IsWaitedFor(one.Report.Id)) is { } kept)
            {
                return $"{kept.Report.Id} is still in the outbox of {node}";
            }
        }

        return null;

        // Its kernel still waits, and shows it again: it begins anew each time that there was no room for it.
        bool IsWaitedFor(ReportId reportId) =>
            chronicle.WasShed(reportId)
            && chronicle.Reports.TryGetValue(reportId, out var caught)
            && caught.Report.Event.WindowMs is { } window
            && caught.At + TimeSpan.FromMilliseconds(window) + EndsWithin > settled.At;
    }

    /// <summary>The log says of each word that its witness has kept what became of its waiter, whoever died meanwhile.</summary>
    private string? Endings(Sighting.Settled settled, Chronicle chronicle)
    {
        foreach (var id in waitedFor)
        {
            // A word on a node that was in no map was answered as nobody's, and is somebody's once the node is added again.
            if (
                settled.Running.Contains(id.Witness)
                && chronicle.Log.Find(id) is not null
                && !stated.Contains(id)
                && !chronicle.WasNobodys(id)
                && !chronicle.Log.IsForgotten(id)
            )
            {
                return $"{id} is in the log without a word on what became of its waiter";
            }

            // Who started anew since does not know it any more.
            if (
                stated.Contains(id)
                && letGo.TryGetValue(id, out var run)
                && run == chronicle.Run(id.Witness)
                && !statedLetGo.Contains(id)
                && settled.Running.Contains(id.Witness)
                && !chronicle.Log.IsForgotten(id)
                && !chronicle.WasShed(id)
            )
            {
                return $"{id} has let its waiter go, and the log says otherwise";
            }
        }

        return null;
    }

    private static string? Incidents(Sighting.Settled settled, Chronicle chronicle)
    {
        foreach (var incident in chronicle.Log.Incidents.Where(s => s.Closed is null && s.Opened.Kind.IsFatal()))
        {
            var victim = incident.Opened.Victim;
            var bootCounter = incident.Opened.Boot.Counter;
            if (
                bootCounter != 0
                && settled.Running.Contains(victim)
                && chronicle.Running(victim) is { Boot.Counter: > 0 } now
                && now.Boot.Counter != bootCounter
            )
            {
                return $"incident {incident.Id} is open, but {victim} is back with tag {now.Boot.Counter} after {bootCounter}";
            }
        }

        return null;
    }

    /// <summary>A power-off may happen by this answer. Who is answered before a required handler has spoken is told to stay.</summary>
    public static bool LetsGo(EntryPayload.Released release, Chronicle chronicle) =>
        release.Outcome == ReleaseOutcome.Acked
        && chronicle.Log.Find(release.Incident) is { } incident
        && (
            release.Verdict == Verdict.Recorded
                ? !incident.Opened.Handlers.Any(handler => handler.Required)
                : incident.Answered is not { Result: not 0 }
        );

    // A node that is not switched off after all is none that is to end: it could have no seat.
    private string? Vetoes(Chronicle chronicle) =>
        chronicle.Log.Incidents.FirstOrDefault(incident =>
            incident.Opened.Kind == EventKind.PowerOff
            && released.TryGetValue(incident.Id, out var wasLetGo)
            && !wasLetGo
            && !closed.Contains(incident.Id)
        )
            is { } vetoed
            ? $"incident {vetoed.Id} is open, and the power of {vetoed.Opened.Victim} was not let go"
            : null;
}
