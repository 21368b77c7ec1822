using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>The network keeps copies of frames, also of those that it loses, and gives them to their addressee when that has just entered a later
    /// term, or when the fault is over.</summary>
    /// <remarks>Whatever must be told from news by its term, its number or its age comes when it is most easily mistaken.</remarks>
    internal sealed record LateCopies(TimeSpan At, TimeSpan For, ulong Seed) : Fault(At)
    {
        internal override string Kind => "late copies";

        // Nothing is taken from anybody: all is promised that ever is.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var stragglers = new Stragglers(cluster.Agenda, new Prng(Seed));
            cluster.Network.Stragglers = stragglers;
            AwaitTerm(cluster, stragglers);
            cluster.Agenda.At(
                cluster.EndOf(At + For),
                () =>
                {
                    cluster.Network.Stragglers = null;
                    stragglers.LetAllGo();
                }
            );
            return true;
        }

        private static void AwaitTerm(Cluster cluster, Stragglers stragglers) =>
            cluster.Next.Term.Await(node =>
            {
                stragglers.LetSomeGo(node);
                AwaitTerm(cluster, stragglers);
            });
    }
}
