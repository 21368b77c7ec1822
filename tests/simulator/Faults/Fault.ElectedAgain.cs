using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>The master is cut off with as many voters as make no majority, and takes wishes. When its log has given way to the others', an
    /// operator has it made master again.</summary>
    /// <remarks>All that it knew of other logs in its first reign is untrue in the second, and so are the answers that come only then.</remarks>
    /// <param name="DeafFor">So long before it is cut off it is heard and hears nothing: the others have entries that it does not know to be committed.</param>
    internal sealed record ElectedAgain(
        TimeSpan At,
        NodeId? Node,
        TimeSpan DeafFor,
        TimeSpan For,
        int EntryCount,
        ulong Seed
    ) : OfNode(At, Node)
    {
        private const int HandoverCount = 3;
        private static readonly TimeSpan ProposalsWithin = TimeSpan.FromMilliseconds(500);
        private static readonly TimeSpan HandoverEvery = TimeSpan.FromMilliseconds(600);

        internal override string Kind => "elected again";

        internal override TimeSpan Lasts => DeafFor + For + (HandoverEvery * (HandoverCount + 1));

        // Each part is seen when it begins, and brings its own.
        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            var chance = new Prng(Seed);
            var master = NodeSet.One(host.Node);
            var faithful = cluster
                .Voters.Where(voter => voter.Node != host.Node)
                .OrderBy(_ => chance.NextBits())
                .Take(((cluster.Voters.Count - 1) / 2) - 1)
                .Aggregate(default(NodeSet), static (some, voter) => some.With(voter.Node));
            var minority = faithful.With(host.Node);
            var others = NodeSet.All(cluster.Plan.Shape.NodeCount).Without(minority);
            if (DeafFor > TimeSpan.Zero)
            {
                cluster.BeginAfter(default, new Cut(default, DeafFor, others, minority, Cut.BothRails, true, false));
            }

            cluster.BeginAfter(DeafFor, new Cut(default, For, others, minority, Cut.BothRails, false, false));
            if (faithful.Count > 0 && chance.Chance(1, 2))
            {
                cluster.BeginAfter(
                    ProposalsWithin,
                    new Cut(
                        default,
                        Lasts - (HandoverEvery * 2),
                        faithful,
                        master,
                        Cut.BothRails,
                        OneWay: true,
                        Holds: true
                    )
                );
            }

            // Words would be said again, and make the next log as long as the one that was cut. Wishes that are given up do not.
            for (var entry = 0; entry < EntryCount; entry++)
            {
                var proposal = new EntryPayload.ChannelDeclared($"on-trial-{entry}");
                cluster.Agenda.After(chance.Below(ProposalsWithin), () => cluster.Operator.Try(proposal, host.Node));
            }

            for (var turn = 1; turn <= HandoverCount; turn++)
            {
                cluster.BeginAfter(DeafFor + For + (HandoverEvery * turn), new Handover(default, host.Node));
            }

            return host.Process is not null;
        }
    }
}
