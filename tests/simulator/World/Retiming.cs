using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>Ends an agent whose map has another timing than it has begun with, when the daemon would, and starts the next one.</summary>
internal sealed class Retiming(Cluster cluster, Host host, AgentProcess process, Prng chance)
{
    private static readonly TimeSpan RunsAtLeast = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SettlesWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan BeginsWithin = TimeSpan.FromMilliseconds(900);

    public void Watch() => cluster.Agenda.After(RunsAtLeast, () => Look(wasOther: false));

    private void Look(bool wasOther)
    {
        if (process.HasEnded)
        {
            return;
        }

        var isOther =
            process.TopologyStatus is { Topology: var topology }
            && topology.FindNode(host.Node) is not null
            && cluster.Plan.OptionsOf(host.Node, topology) != process.Options;
        if (
            wasOther
            && isOther
            && cluster.Now >= host.BusyUntil
            && process.Status?.State.TopologyRecord.Newest is { } newest
            && host.Disk.Keep(newest.Index)
        )
        {
            host.KillAgent("another timing", closes: true);
            host.StartAgentAfter(chance.Below(BeginsWithin));
            return;
        }

        cluster.Agenda.After(SettlesWithin, () => Look(isOther));
    }
}
