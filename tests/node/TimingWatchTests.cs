using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>When a node begins anew because the map has other timing: its pauses are handed over and end at once.</summary>
public sealed class TimingWatchTests
{
    private static readonly NodeId Here = new(1);
    private static readonly Topology Began = ClusterTopology(Tuning.Default, 0, 1);

    private readonly CurrentTopology currentTopology = new(new TopologyStatus(Began, 0, [], []));
    private readonly List<double> pauses = [];
    private readonly Queue<Action> meanwhile = [];
    private int keptAfter;

    [Fact]
    public async Task Topology_OfOtherTiming_IsFollowedOnceTheLedgerHasIt()
    {
        keptAfter = 2;
        var watch = NewWatch();
        var changed = watch.ChangedAsync(CancellationToken.None);
        changed.IsCompleted.ShouldBeFalse();

        Take(watch, ClusterTopology(TimingProfile.Calm.Tuning, 0, 1));
        await changed;

        // However early the map comes, a node runs for two seconds; and it looks again where its disk takes no writes.
        pauses.ShouldBe([2, 0.5, 0.5, 0.5]);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public async Task Node_HeldUpForMoreThanASecond_IsLate(int refusals, bool isLate)
    {
        keptAfter = refusals;
        var watch = NewWatch();
        var changed = watch.ChangedAsync(CancellationToken.None);

        Take(watch, ClusterTopology(TimingProfile.Calm.Tuning, 0, 1));
        await changed;

        watch.IsLate.ShouldBe(isLate);
    }

    [Fact]
    public async Task Node_ThatSeesTheTopologyAsItBegins_IsNotLate()
    {
        var watch = NewWatch();
        Take(watch, ClusterTopology(TimingProfile.Calm.Tuning, 0, 1));

        await watch.ChangedAsync(CancellationToken.None);

        watch.IsLate.ShouldBeFalse();
    }

    [Fact]
    public async Task Node_ThatFollowsATopologyLongAfterOneWasTakenBack_IsNotLate()
    {
        var watch = NewWatch();
        var calm = ClusterTopology(TimingProfile.Calm.Tuning, 0, 1);
        meanwhile.Enqueue(() => Take(watch, calm));
        for (var turn = 0; turn < 10; turn++)
        {
            meanwhile.Enqueue(() => Take(watch, Began));
        }

        meanwhile.Enqueue(() => Take(watch, calm));

        await watch.ChangedAsync(CancellationToken.None);

        watch.IsLate.ShouldBeFalse();
    }

    [Fact]
    public async Task Topology_ThatIsTakenBackAtOnce_IsNotFollowed()
    {
        var watch = NewWatch();
        var calm = ClusterTopology(TimingProfile.Calm.Tuning, 0, 1);
        meanwhile.Enqueue(() => Take(watch, calm));
        meanwhile.Enqueue(() => Take(watch, Began));
        meanwhile.Enqueue(() => Take(watch, calm));

        await watch.ChangedAsync(CancellationToken.None);

        pauses.ShouldBe([2, 0.5, 0.5]);
    }

    [Fact]
    public void Topology_OfTheSameTiming_OrWithoutThisNode_ChangesNothing()
    {
        var watch = NewWatch();
        var changed = watch.ChangedAsync(CancellationToken.None);

        Take(watch, ClusterTopology(Tuning.Default, 0, 1, 2));
        Take(watch, ClusterTopology(TimingProfile.Calm.Tuning, 0, 2));

        changed.IsCompleted.ShouldBeFalse();
        pauses.ShouldBe([2]);
    }

    private TimingWatch NewWatch() =>
        new(
            Here,
            Began,
            currentTopology,
            _ => Task.FromResult(keptAfter-- <= 0),
            () => default(Instant) + TimeSpan.FromSeconds(pauses.Sum()),
            (span, _) =>
            {
                pauses.Add(span.TotalSeconds);
                if (meanwhile.TryDequeue(out var act))
                {
                    act();
                }

                return Task.CompletedTask;
            }
        );

    private void Take(TimingWatch watch, Topology next)
    {
        currentTopology.Take(new Effect.TopologyTaken(next, 1, [], []));
        watch.Look();
    }

    private static Topology ClusterTopology(Tuning tuning, params int[] nodes) =>
        Topology.Create("three", [.. nodes.Select(NodeOf)], [new NodeId(0)], null, tuning);

    private static TopologyNode NodeOf(int id)
    {
        var eid = new Eid(0xfd00_0000_0000_0000, (ulong)id + 1);
        TopologyDie.TryGetGrpcDefault(eid, out var address).ShouldBeTrue();
        return new TopologyNode(new NodeId(id), $"n{id}", null, [new TopologyDie(new Die(0), eid, address)]);
    }
}
