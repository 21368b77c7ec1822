using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public class RetentionRuleTests
{
    private const int Limit = 100;
    private const int Quiet = 1;
    private const int Noisy = 2;

    private static readonly EventKind[] Kinds = [EventKind.OutOfMemory, EventKind.KernelReboot, EventKind.Panic];

    private ClusterState state = ClusterState.Empty with { FeatureLevel = FeatureLevels.Supported };
    private long index;

    [Theory]
    [InlineData(EventKind.OutOfMemory)]
    [InlineData(EventKind.KernelReboot)]
    [InlineData(EventKind.Panic)]
    public void AFlood_EvictsOnlyTheFloodersIncidents(EventKind flood)
    {
        Repeat(30, () => Add(Quiet, Kinds[index % 3]));
        var history = Of(Quiet);

        Repeat(10, () =>
        {
            Repeat(Limit, () => Add(Noisy, flood));
            state = state.Retain(Limit).State;
        });

        Of(Quiet).ShouldBe(history);
        state.Incidents.Count.ShouldBeInRange(Limit, 2 * Limit);
    }

    [Fact]
    public void AFloodOfNotedEvents_DoesNotHalveTheOthersOutages()
    {
        Repeat(80, () => Add(10 + (int)(index % 16), EventKind.KernelReboot));
        Repeat(500, () => Add(Noisy, EventKind.MemoryFault));
        state = state.Retain(Limit).State;

        Of(Noisy).Count.ShouldBe(20);
        state.Incidents.Count.ShouldBe(Limit);
    }

    [Fact]
    public void BelowItsFeatureLevel_TheOldestGo_AsOnOlderReplicas()
    {
        state = state with { FeatureLevel = 7 };
        Add(Quiet, EventKind.OutOfMemory);
        Repeat(Limit, () => Add(Noisy, EventKind.OutOfMemory));
        state = state.Retain(Limit).State;

        Of(Quiet).ShouldBeEmpty();
    }

    [Fact]
    public void TheEntryThatRaisesTheLevel_DropsWhatAnotherReplicaMayHaveDropped()
    {
        state = state with { FeatureLevel = 7 };
        Add(Quiet, EventKind.OutOfMemory);
        Repeat(Limit, () => Add(Noisy, EventKind.OutOfMemory));
        var raise = Next(new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported));

        RetentionRule.DroppedBy(raise, state, Limit).ShouldBe(Of(Quiet));
        RetentionRule.DroppedBy(raise, Apply(state, raise), Limit).ShouldBeEmpty();
    }

    [Fact]
    public void WithMoreNodesThanRoom_ANodesRecentFailuresStay()
    {
        Repeat(3 * Limit, () => Add(10 + (int)index, EventKind.KernelReboot));
        Repeat(3, () => Add(Noisy, EventKind.KernelReboot));
        state = state.Retain(Limit).State;

        Of(Noisy).Count.ShouldBe(3);
    }

    [Fact]
    public void ReplicasThatCompactAtDifferentTimes_KeepTheSame_AndKnowWhatMayBeMissing()
    {
        for (var seed = 1; seed <= 30; seed++)
        {
            var random = new Random(seed);
            var (nodes, limit) = (random.Next(1, 80), random.Next(10, 70));
            var often = state = ClusterState.Empty with { FeatureLevel = FeatureLevels.Supported };
            Repeat(300, () =>
            {
                var node = random.Next(3) == 0 ? random.Next(nodes) : random.Next(2);
                often = Add(node, Kinds[random.Next(3)]).Aggregate(often, Apply);
                often = random.Next(20) == 0 ? often.Retain(limit).State : often;
            });

            var kept = state.Retain(limit).State;
            often.Retain(limit).State.Incidents.Keys.ShouldBe(kept.Incidents.Keys, $"seed {seed}");
            var certainFrom = RetentionRule.OldestCertain(kept, limit)?.Id.Index.Value ?? 0;
            state
                .Incidents.Values.Where(one => one.IsOver && one.Id.Index.Value >= certainFrom)
                .ShouldAllBe(one => kept.Incidents.ContainsKey(one.Id), $"seed {seed}");
        }
    }

    [Fact]
    public void TenThousandNodesThatFailAtOnce_AllKeepTheirIncident()
    {
        const int nodes = 10_000;
        Repeat(11_000, () => Add(Noisy, EventKind.KernelReboot));
        for (var node = 100; node < 100 + nodes; node++)
        {
            Add(node, EventKind.KernelReboot);
        }

        state = state.Retain(11_000).State;

        (state.Incidents.Count, Of(Noisy).Count).ShouldBe((11_000, 1000));
    }

    private static ClusterState Apply(ClusterState state, Entry entry) => state.Apply(entry, Instant.Zero);

    private static void Repeat(int times, Action action)
    {
        for (var count = 0; count < times; count++)
        {
            action();
        }
    }

    private List<IncidentId> Of(int node) =>
        [.. state.Incidents.Values.Where(one => one.Victim.Value == node).Select(one => one.Id)];

    /// <summary>Opens and closes an incident, and returns the entries.</summary>
    private List<Entry> Add(int node, EventKind kind)
    {
        var boot = new BootIdentity(new BootId((UInt128)index + 1), 1);
        List<Entry> entries = [Next(new EntryPayload.Opened(new NodeId(node), boot, 0, kind, null, 0, null, []))];
        if (!kind.IsOnlyNoted())
        {
            entries.Add(Next(new EntryPayload.Closed(new(entries[0].Index), CloseReason.Rebooted, "")));
        }

        state = entries.Aggregate(state, Apply);
        return entries;
    }

    private Entry Next(EntryPayload payload) => new(new LogIndex(++index), new Term(1), payload);
}
