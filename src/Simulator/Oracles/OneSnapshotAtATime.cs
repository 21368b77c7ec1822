using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: a master does not send the same snapshot again to who may just be writing it; each may be as large as the whole state.</summary>
internal sealed class OneSnapshotAtATime : IOracle
{
    // It is given up after a second at the earliest; clocks drift.
    private static readonly TimeSpan WrittenWithin = TimeSpan.FromMilliseconds(995);

    private readonly Dictionary<(NodeId From, NodeId To), Sent> sent = [];

    // By reference: what nobody has acknowledged takes another road, also after a newer one has left.
    private readonly HashSet<Message> known = new(ReferenceEqualityComparer.Instance);

    public string Name => "S12";

    public Topic Sees => Topic.FrameDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is not Sighting.Decided { Effect: Effect.Send send })
        {
            return null;
        }

        var (message, to) = send.SaidBy(sighting.Node);
        if (message is not Message.InstallSnapshot install || !known.Add(install))
        {
            return null;
        }

        var run = (chronicle.Run(sighting.Node), chronicle.Run(to));
        var before = sent.GetValueOrDefault((sighting.Node, to));
        var isAgain =
            before is not null
            && before.Run == run
            && before.Message.Term == install.Term
            && before.Message.Snapshot.LastIndex == install.Snapshot.LastIndex
            && sighting.At - before.At < WrittenWithin;
        sent[(sighting.Node, to)] = new Sent(install, run, sighting.At, isAgain);

        // Once it may be: a new master that hears a follower for the first time knows then only which disk that has.
        return isAgain && before!.IsAgain
            ? $"{sighting.Node} sends {to} the snapshot up to {install.Snapshot.LastIndex} again and again, after {(sighting.At - before.At).TotalMilliseconds} ms"
            : null;
    }

    private sealed record Sent(Message.InstallSnapshot Message, (int From, int To) Run, TimeSpan At, bool IsAgain);
}
