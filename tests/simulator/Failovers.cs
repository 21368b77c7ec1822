using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator;

/// <summary>A master's process is gone, and another one is awaited.</summary>
/// <param name="lastBeat">When it last beat.</param>
/// <param name="stoppedAt">When its process was gone.</param>
internal sealed class Failover(NodeId master, Term term, TimeSpan lastBeat, TimeSpan stoppedAt)
{
    /// <summary>A kernel that dies stops its programs first.</summary>
    private static readonly TimeSpan SpeaksWithin = TimeSpan.FromMilliseconds(100);

    // L4 is measured under the default rhythms only.
    private static readonly TimeSpan BeatEvery = new ProtocolOptions().BeatEvery;

    public NodeId Master => master;

    public Term Term => term;

    /// <summary>When it last beat.</summary>
    public TimeSpan LastBeat => lastBeat;

    /// <summary>When its process was gone.</summary>
    public TimeSpan StoppedAt => stoppedAt;

    /// <summary>When a later term committed first; null: not yet.</summary>
    public TimeSpan? CommittedAt { get; set; }

    /// <summary>Its end was told: somebody had caught its last words by then.</summary>
    public bool IsReported { get; set; }

    // What its kernel says later, when its agent has crashed long ago, told nobody of that. Nor did a master announce anything that had stood still before.
    public bool IsReportedBy(CaughtReport report, Chronicle chronicle) =>
        report.At >= LastBeat
        && report.ReportedAt <= StoppedAt + SpeaksWithin
        && report.ReportedAt <= LastBeat + BeatEvery + SpeaksWithin
        && report.Report.Event is { IsDrill: false, Kind: var kind }
        && kind.IsFatal()
        && (
            report.Report.Event.VictimNode == Master
            || (report.Report.Event.VictimEid is { } eid && chronicle.Shape.Topology.FindDie(eid)?.Node.Id == Master)
        );
}

/// <summary>Deaths of masters, and what came after.</summary>
internal sealed class Failovers
{
    private readonly List<Failover> open = [];
    private readonly List<Failover> ended = [];
    private TimeSpan lastBeat;
    private (NodeId Node, Term Term)? beats;

    /// <summary>Those that nobody has followed yet, oldest first.</summary>
    public IReadOnlyList<Failover> Open => open;

    public IReadOnlyList<Failover> Ended => ended;

    /// <summary>Takes one sighting, which the chronicle has already taken.</summary>
    public void Take(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when chronicle.Master == sighting.Node && beat.Term == chronicle.MasterTerm:
                (beats, lastBeat) = ((sighting.Node, beat.Term), sighting.At);
                break;
            case Sighting.Stopped when beats is { } master && master.Node == sighting.Node:
                beats = null;
                open.Add(new Failover(master.Node, master.Term, lastBeat, sighting.At));
                break;
            case Sighting.Decided { Effect: Effect.Committed } when open.Count > 0:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    End(entry.Term, sighting.At, chronicle);
                }

                break;
            default:
                break;
        }
    }

    private void End(Term term, TimeSpan at, Chronicle chronicle)
    {
        foreach (var failover in open.Where(one => term.CompareTo(one.Term) > 0).ToArray())
        {
            failover.CommittedAt = at;
            failover.IsReported = chronicle.Reports.Values.Any(report => failover.IsReportedBy(report, chronicle));
            open.Remove(failover);
            ended.Add(failover);
        }
    }
}
