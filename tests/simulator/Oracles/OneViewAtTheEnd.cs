using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L3: when the faults are long over, there is one master, and all that run have the same log.</summary>
internal sealed class OneViewAtTheEnd(ProtocolOptions options) : IOracle
{
    private readonly TimeSpan lately = TimeSpan.FromSeconds(Math.Max(1, options.BeatEvery.TotalSeconds * 4));
    private readonly TimeSpan spreadWithin = TimeSpan.FromSeconds(Math.Max(2, options.BeatEvery.TotalSeconds * 8));
    private readonly Dictionary<NodeId, (TimeSpan At, Term Term, TimeSpan Since)> led = [];
    private readonly HashSet<NodeId> deposed = [];

    public string Name => "L3";

    public Topic Sees => Topic.Note | Topic.LeadSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged { Role: not RaftRole.Leader } }
            }:
                // What it has said as master may take another road yet.
                deposed.Add(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged } }:
                deposed.Remove(sighting.Node);
                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries append } }
                when !deposed.Contains(sighting.Node):
                var since = led.TryGetValue(sighting.Node, out var before) && before.Term == append.Term;
                led[sighting.Node] = (sighting.At, append.Term, since ? before.Since : sighting.At);
                return null;
            case Sighting.Settled settled when chronicle.Groups.CanLead(settled.Running, chronicle):
                return Judge(settled, chronicle);
            default:
                return null;
        }
    }

    private string? Judge(Sighting.Settled settled, Chronicle chronicle)
    {
        // Also late in a life one may hand over to another: who has fallen silent before the newest began is none any more.
        var recent = led.Where(pair => pair.Value.At > settled.At - lately).ToArray();
        var newest = recent.Select(pair => pair.Value).OrderBy(value => value.Term).LastOrDefault();
        var masters = recent.Where(pair => pair.Value.Term == newest.Term || pair.Value.At >= newest.Since).ToArray();
        // The last one left, master by itself, beats nobody.
        if (masters.Length != 1 && (masters.Length > 1 || settled.Running.Count > 1))
        {
            var names = string.Join(' ', masters.Select(m => $"{m.Key} in term {m.Value.Term}"));
            return $"{masters.Length} nodes act as master at the end: [{names}]";
        }

        var all = chronicle.Log.LastAt(settled.At - spreadWithin);
        foreach (var node in settled.Running.Nodes())
        {
            var index = chronicle.CommitIndex(node);
            if (index.CompareTo(all) < 0)
            {
                return $"{node} has {index} at the end, where {all} has long been committed";
            }
        }

        return null;
    }
}
