using ClusterRas.Fabric;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>An operator applies a map with another profile. Each agent begins anew with it when it can, so that there are two rhythms for a while.</summary>
    /// <param name="Profile">Its name. A map that says nothing of timing has the profile of the life.</param>
    /// <param name="Busy">These are held up by their handlers.</param>
    /// <param name="For">So long.</param>
    internal sealed record Retime(TimeSpan At, string Profile, NodeSet Busy, TimeSpan For) : Fault(At)
    {
        // Agents end within three seconds, and the slowest election takes four.
        private static readonly TimeSpan NewMasterWithin = TimeSpan.FromSeconds(7);

        internal override string Kind => "another timing";

        internal override TimeSpan Lasts => For + NewMasterWithin;

        internal override Unrest Unrest => Unrest.Everywhere(NewMasterWithin);

        internal override bool Begin(Cluster cluster)
        {
            foreach (var node in Busy.Nodes())
            {
                cluster.Host(node).BusyUntil = cluster.EndOf(At + For);
            }

            return TimingProfile.Find(Profile) is { } profile && cluster.Operator.Retime(profile.Tuning);
        }
    }
}
