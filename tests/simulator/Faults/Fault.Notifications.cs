using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>An operator works on a node: he wants no notices of it meanwhile, they go to one more channel from now on, its handlers are other ones
    /// afterwards, and what is open about it he closes in the end.</summary>
    internal sealed record Maintenance(TimeSpan At, NodeId About, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "maintenance";

        internal override NodeId Place => About;

        internal override TimeSpan Lasts => For;

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Operator.Proposal(new EntryPayload.ChannelDeclared($"of-node-{About.Value}"));
            cluster.Operator.Mute(About, For);
            cluster.Operator.DeclareAgain(About);
            cluster.Agenda.After(For, () => cluster.Operator.CloseAll(About));
            return true;
        }
    }

    /// <summary>An operator wants no notices for a while, and does not take that back.</summary>
    /// <param name="About">Null: all nodes.</param>
    /// <param name="Word">Null: all kinds.</param>
    internal sealed record Muting(TimeSpan At, NodeId? About, EventKind? Word, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "muting";

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Operator.MuteUntil(About, Word is { } kind ? [kind] : [], At + For);
            return true;
        }
    }
}
