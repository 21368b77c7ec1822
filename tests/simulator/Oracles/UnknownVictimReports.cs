using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5, F5: a word that was answered as nobody's is not made somebody's by a later map, unless it is said again under that one.</summary>
internal sealed class UnknownVictimReports : IOracle
{
    private readonly ProcessTable<Voter> voters = new(static _ => new Voter());
    private readonly HashSet<ReportId> nobodys = [];

    public string Name => "S5";

    public Topic Sees => Topic.NewsTaken | Topic.Persist | Topic.Act | Topic.FrameSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (voters.See(sighting) is not { } voter)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived arrived }
                when arrived.HeardBy(sighting.Node).Message is Message.Reporting reporting:
                voter.HeardAt[reporting.Report.Id] = sighting.At;
                return null;
            case Sighting.Done
            {
                Effect: Effect.Send { Frame.Message: Message.Answering { Verdict: Verdict.UnknownVictim } answer }
            }:
                nobodys.Add(answer.Report);
                return null;
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                voter.Take(taken, sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }
                when nobodys.Count > 0 && chronicle.IsMaster(sighting.Node):
                return Revived(sighting.Node, voter, persist.Write, chronicle.MasterTerm);
            default:
                return null;
        }
    }

    // Its own words reach it without a frame.
    private string? Revived(NodeId master, Voter voter, DiskWrite write, Term term) =>
        write
            .Append.Where(entry => entry.Term == term)
            .Select(static entry => entry.Payload)
            .OfType<EntryPayload.Opened>()
            .FirstOrDefault(opened =>
                opened.Report is { Id: var reportId }
                && reportId.Witness != master
                && nobodys.Contains(reportId)
                && voter.HeardAt.TryGetValue(reportId, out var heardAt)
                && heardAt < voter.AddedAt.GetValueOrDefault(opened.Victim)
            )
            is { } revived
            ? $"{master} opens an incident for {revived.Report?.Id}, which was answered as nobody's, and not said again since {revived.Victim} is in the map"
            : null;

    private sealed class Voter
    {
        private EquatableArray<FormerNode> former;
        private Topology? topology;

        public Dictionary<ReportId, TimeSpan> HeardAt { get; } = [];

        public NodeTable<TimeSpan> AddedAt { get; } = new();

        public void Take(Effect.TopologyTaken taken, TimeSpan at)
        {
            foreach (var back in former.Except(taken.Former))
            {
                AddedAt[back.Node] = at;
            }

            foreach (
                var node in taken.Topology.Nodes.Where(node =>
                    topology?.FindNode(node.Id) is { } was && was.Cna != node.Cna
                )
            )
            {
                AddedAt[node.Id] = at;
            }

            (former, topology) = (taken.Former, taken.Topology);
        }
    }
}
