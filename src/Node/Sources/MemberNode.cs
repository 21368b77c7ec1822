using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources;

/// <summary>A cluster member, as its local sources see it.</summary>
internal sealed class MemberNode(
    NodeOptions options,
    ImmutableArray<HostPort> listening,
    StatusFeed feed,
    CurrentTopology currentTopology,
    PanicReportingTracker tracker,
    ShutdownWait shutdown,
    ClusterClient cluster
) : ILocalNode
{
    // Each request states an age, so an old one is replaced.
    private static readonly CommitPolicy Refreshed = CommitPolicy.Repeatable with
    {
        AttemptTimeout = TimeSpan.FromSeconds(5),
    };

    public BlockingTimeouts Windows
    {
        get
        {
            var topology = currentTopology.Topology;
            return topology.TimeoutsOf(topology.FindNode(options.Node.Name) ?? options.Node);
        }
    }

    public ArmingResult PanicReporting
    {
        get => tracker.Local;
        set => tracker.Local = value;
    }

    public CaptureState Capture => tracker.Capture;

    public async Task<IArmingView> ReadArmingAsync(CancellationToken stop) =>
        new MemberArmingView(
            await feed.ReadAsync().WaitAsync(stop),
            listening,
            options.ClusterKeys[0],
            tracker,
            shutdown
        );

    public Task WhenNobodyCanAckAsync(CancellationToken stop) =>
        feed.WatchAsync(stop).AnyAsync(shutdown.HasLostQuorum, stop).AsTask();

    public async Task<(NodeId Node, BootId Boot, BootDetails? Recorded)> ReadBootAsync(CancellationToken stop)
    {
        var status = await feed.WatchAsync(stop).FirstAsync(static status => status.IsBootRegistered, stop);
        return (status.Node, status.Boot.Id, status.State.Boots.Of(status.Node, status.Boot.Id)?.Details);
    }

    public async Task<string> RequestAsync(Func<EntryPayload> create, CancellationToken stop)
    {
        var result = await cluster.CommitAsync(_ => Task.FromResult(Proposal.Of(create())), Refreshed, stop);
        return result.Reason;
    }
}
