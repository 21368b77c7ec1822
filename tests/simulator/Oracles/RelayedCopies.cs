using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Of the copies of a message that peers pass on, the first that passes the door of a process counts, also where that one is of another lineage. Judges nothing.</summary>
internal sealed class RelayedCopies : IRegister
{
    private readonly ProcessTable<HashSet<(NodeId Origin, ulong Sequence)>> taken = new(static _ => []);
    private Sighting? repeated;

    // What the last input has added; null: nothing.
    private Message.Relayed? newest;

    public Topic Sees => Topic.Step | Topic.Note;

    /// <summary>This input, the last that was seen, is one that does not count.</summary>
    public bool IsRepeated(Sighting.Took took) => ReferenceEquals(took, repeated);

    /// <summary>What this input says to the node that takes it; null: no message, one for another node, or a copy that does not count.</summary>
    public Message? NewsIn(Sighting.Took took) =>
        took.Input is Input.Arrived arrived && !took.IsVoid && !IsRepeated(took)
            ? arrived.HeardBy(took.Node).Message
            : null;

    public void See(Sighting sighting)
    {
        if (taken.See(sighting) is not { } here)
        {
            return;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Relayed copy } }:
                var isFirst = here.Add((copy.Origin, copy.Sequence));
                newest = isFirst ? copy : null;
                repeated = isFirst ? null : sighting;
                break;
            case Sighting.Took:
                newest = null;
                break;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.FrameDropped { Reason: not "from a different cluster or recovery" }
                }
            } when newest is not null:
                here.Remove((newest.Origin, newest.Sequence));
                break;
            default:
                break;
        }
    }
}
