using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator;

/// <summary>A word that a source caught at a node.</summary>
/// <param name="At">When it was caught first.</param>
/// <param name="ReportedAt">When it was said, which is long before that at a node that stood still.</param>
/// <param name="Run">Number of the agent's run at this node that caught it last.</param>
internal sealed record CaughtReport(
    TimeSpan At,
    TimeSpan ReportedAt,
    NodeId Node,
    int Run,
    Report Report,
    DeviceRef? Device
);

/// <summary>What is known of all nodes together, gathered from the sightings so far. Judges nothing.</summary>
internal sealed class Chronicle
{
    private readonly int[] runs;
    private readonly LogIndex[] commitIndexes;
    private readonly DiskImage?[] disks;
    private readonly Dictionary<Voter, DiskImage> lostDisks = [];
    private readonly HashSet<DiskId> wentBack = [];
    private readonly NodeIdentity?[] running;
    private readonly NodeTable<List<Sighting.Booted>> boots = new();
    private readonly NodeTable<UnwrittenCuts> cuts = new();
    private readonly List<Fault> faults = [];
    private readonly Dictionary<ReportId, CaughtReport> reports = [];
    private readonly HashSet<ReportId> shed = [];
    private int masterRun;

    public Chronicle(Shape shape)
    {
        Shape = shape;
        runs = new int[shape.NodeCount];
        commitIndexes = new LogIndex[shape.NodeCount];
        disks = new DiskImage?[shape.NodeCount];
        running = new NodeIdentity?[shape.NodeCount];
        Groups = new GroupHistory(shape.NodeCount);
        Topologies = new TopologyHistory(shape.Topology);
    }

    /// <summary>The control group as each log has it.</summary>
    public GroupHistory Groups { get; }

    public Shape Shape { get; }

    /// <summary>The maps that were applied.</summary>
    public TopologyHistory Topologies { get; }

    /// <summary>Who was awaited when a master had died, and for how long.</summary>
    public Failovers Failovers { get; } = new();

    /// <summary>What the cluster has committed, as the nodes say.</summary>
    public CommittedLog Log { get; } = new();

    /// <summary>Who last led in the highest term; null: nobody yet.</summary>
    public NodeId? Master { get; private set; }

    /// <summary>The highest term in which somebody led.</summary>
    public Term MasterTerm { get; private set; }

    public IReadOnlyList<Fault> Faults => faults;

    public IReadOnlyDictionary<ReportId, CaughtReport> Reports => reports;

    /// <summary>Somebody has caught a word about this node, at whatever time and of whatever kind.</summary>
    public bool HasReportOn(NodeId node) =>
        Reports.Values.Any(report => TopologyHistory.VictimOf(report.Report.Event, Shape.Topology) == node);

    /// <summary>This very process led last: what it appends it decides itself, while one that has started anew only repeats what it is sent.</summary>
    public bool IsMaster(NodeId node) => Master == node && masterRun == Run(node);

    /// <summary>A committed entry that the last write took from a disk that had it; null: none.</summary>
    public Entry? Lost { get; private set; }

    /// <summary>The disk of a node; null: never started.</summary>
    public DiskImage? Disk(NodeId node) => disks[node.Value];

    /// <summary>The disk of a seat, as it is or as it was when it was lost; null: never seen.</summary>
    public DiskImage? Disk(Voter voter) =>
        Disk(voter.Node) is { } disk && disk.Disk == voter.Disk ? disk : lostDisks.GetValueOrDefault(voter);

    /// <summary>A node's log is newer than one that ends so: by its disk, or by what that will have once a cut is written.</summary>
    public bool HasNewerLog(NodeId node, Term lastTerm, LogIndex lastIndex) =>
        Disk(node) is { } disk && cuts.GetValueOrDefault(node)?.EndOf(disk).CompareTo((lastTerm, lastIndex)) > 0;

    /// <summary>The disk has started with less than it had.</summary>
    public bool HasGoneBack(DiskId disk) => wentBack.Contains(disk);

    /// <summary>The agent that runs at a node; null: none.</summary>
    public NodeIdentity? Running(NodeId node) => running[node.Value];

    /// <summary>When a machine came on last, and in which life; null: it never did.</summary>
    public Sighting.Booted? LastBoot(NodeId node) => boots.GetValueOrDefault(node)?[^1];

    /// <summary>Each time that a machine came on, in their order.</summary>
    public IReadOnlyList<Sighting.Booted> Boots(NodeId node) => boots.GetValueOrDefault(node) ?? [];

    /// <summary>The life that an incident names. By its tag alone, that is the last that had it when the first word was said; null: none had.</summary>
    public BootIdentity? TrueBootOf(EntryPayload.Opened opened) =>
        opened.Boot.Id != default ? opened.Boot
        : opened.Report is { } first && reports.TryGetValue(first.Id, out var caught)
            ? Boots(opened.Victim)
                .LastOrDefault(boot => boot.At <= caught.ReportedAt && boot.Boot.Counter == opened.Boot.Counter)
                ?.Boot
        : null;

    /// <summary>The tag of a word; 0 also where it is near none that its victim has had, as it is the fraction of somebody else's timeout.</summary>
    public int BootCounterOf(EventReport report) =>
        TopologyHistory.VictimOf(report, Shape.Topology) is { } victim
        && Boots(victim)
            .All(boot => Math.Abs(boot.Boot.Counter - report.BootCounter) is > 8 and < BootIdentity.CounterMax - 8)
            ? 0
            : report.BootCounter;

    /// <summary>When a word was said at the latest, for all its witness knows: of one that it kept through a reboot, only that it is older than that boot.</summary>
    public TimeSpan LatestReportedAt(CaughtReport report) =>
        LastBoot(report.Node) is { } boot && boot.At > report.ReportedAt ? boot.At : report.ReportedAt;

    /// <summary>Number of the agent's present or last run at a node, from 1.</summary>
    public int Run(NodeId node) => runs[node.Value];

    /// <summary>Up to where the agent's present or last run at a node knows the log to be committed.</summary>
    public LogIndex CommitIndex(NodeId node) => commitIndexes[node.Value];

    /// <summary>Some map that was in force since the word was said has nobody whom it is about.</summary>
    public bool WasNobodys(ReportId id) =>
        reports.TryGetValue(id, out var report) && Topologies.WasNobodys(report.Report.Event, report.ReportedAt);

    /// <summary>Its witness had no room for it once, knows it no more, and takes what the kernel shows again for news (S12).</summary>
    public bool WasShed(ReportId reportId) => shed.Contains(reportId);

    public void Take(Sighting sighting)
    {
        if (!sighting.IsRoutine)
        {
            TakeNews(sighting);
        }
        else if (
            sighting is Sighting.Done
            {
                Topic: Topic.AppendSent,
                Effect: Effect.Send { Frame.Message: Message.AppendEntries beat }
            }
        )
        {
            TakeBeat(sighting, beat);
        }
    }

    private void TakeBeat(Sighting sighting, Message.AppendEntries beat)
    {
        TakeMaster(sighting.Node, beat.Term);
        Failovers.Take(sighting, this);
    }

    private void TakeMaster(NodeId node, Term term)
    {
        if (term.CompareTo(MasterTerm) >= 0)
        {
            (Master, MasterTerm, masterRun) = (node, term, Run(node));
        }
    }

    private void TakeNews(Sighting sighting)
    {
        Lost = null;
        Log.BeginSighting();
        Groups.BeginSighting();
        Topologies.Take(sighting);
        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Committed committed }:
                commitIndexes[sighting.Node.Value] = committed.CommitIndex;
                Log.Take(sighting.At, committed.Entries);
                break;
            case Sighting.Decided { Effect: Effect.Restored restored }:
                commitIndexes[sighting.Node.Value] = restored.Snapshot.LastIndex;
                break;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                Log.TakeAppended(persist.Write.Append);
                Groups.Take(sighting.At, sighting.Node, persist.Write);
                cuts.GetValueOrDefault(sighting.Node)?.NoteDecided(persist.Write);
                if (persist.Write.Snapshot is { } snapshot)
                {
                    Log.TakeSnapshot(snapshot);
                }

                break;
            case Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged { Role: RaftRole.Leader } lead }
            }:
                // Who is alone sends no beats.
                TakeMaster(sighting.Node, lead.Term);
                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.OutboxShed gone } }:
                shed.Add(gone.Report);
                break;
            case Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.AnswerSent { Incident: { } incident } answer }
            }:
                Log.TakeAnswer(answer.Report, incident);
                break;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }:
                TakeBeat(sighting, beat);
                return;
            case Sighting.Took { Input: Input.Raised raised } took:
                Take(took, raised);
                break;
            case Sighting.Stored stored:
                Take(stored);
                break;
            case Sighting.Booted booted:
                boots[booted.Node] = [.. Boots(booted.Node), booted];
                break;
            case Sighting.Started started:
                Take(started);
                break;
            case Sighting.Stopped:
                running[sighting.Node.Value] = null;
                break;
            case Sighting.FaultBegan began:
                faults.Add(began.Fault);
                break;
            case Sighting.AddedAgain { Removal: var removal }:
                faults[faults.IndexOf(removal)] = removal with { BackAfter = sighting.At - removal.At };
                break;
            default:
                break;
        }

        Failovers.Take(sighting, this);
    }

    private void Take(Sighting.Took sighting, Input.Raised raised)
    {
        var first = reports.GetValueOrDefault(raised.Report.Id);
        reports[raised.Report.Id] = new CaughtReport(
            first?.At ?? sighting.At,
            first?.ReportedAt ?? sighting.At - (sighting.Now - raised.Report.RaisedAt),
            sighting.Node,
            runs[sighting.Node.Value],
            raised.Report,
            raised.Device
        );
    }

    private void Take(Sighting.Started started)
    {
        var node = started.Node.Value;
        runs[node]++;
        cuts[started.Node] = new UnwrittenCuts();
        running[node] = started.Identity;
        commitIndexes[node] = started.State.CommitIndex;
        Groups.Start(started.Node, started.State);
        if (disks[node]?.Disk != started.State.Disk)
        {
            if (disks[node] is { } lost)
            {
                lostDisks[new Voter(started.Node, lost.Disk)] = lost;
            }

            disks[node] = DiskImage.From(started.State);
        }
        else if (disks[node] is { } known && known.LastIndex != LastOf(started.State))
        {
            wentBack.Add(known.Disk);
            disks[node] = DiskImage.From(started.State);
        }
    }

    private static LogIndex LastOf(StoredState state) =>
        state.Entries.Count > 0 ? state.Entries[^1].Index : state.Snapshot?.LastIndex ?? default;

    private void Take(Sighting.Stored stored)
    {
        if (disks[stored.Node.Value] is not { } disk)
        {
            return;
        }

        cuts[stored.Node].NoteStored(stored.Write);
        var held = stored.Write.TruncateFrom is { } from ? Log.From(from).Where(disk.Holds).ToArray() : [];
        _ = disk.Apply(stored.Write);
        Lost = held.FirstOrDefault(entry => !disk.Holds(entry));
    }
}
