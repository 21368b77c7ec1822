using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class MuteRulesTests
{
    private const long Now = 1_800_000_000_000;
    private const long Hour = 3_600_000;

    private readonly List<Entry> log = [];
    private ClusterState state = ClusterState.Empty with { FeatureLevel = FeatureLevels.Supported };
    private long index;

    private NotificationRules Rules => state.NotificationRules;

    [Fact]
    public void EveryNodeOfTheLargestSite_HasAWindowOfItsOwn_AndAtTheLimitNoneEnds()
    {
        var nodes = Enumerable.Range(0, NotificationRules.MutesMax).Select(number => new NodeId(number)).ToList();
        nodes.ForEach(node => Ask(Window(node.Value, Hour + node.Value)).ShouldBe(""));

        Ask(Window(0, 2 * Hour, by: "ben")).ShouldStartWith("at most 25,000");

        nodes.Count.ShouldBeGreaterThan(Limits.AgentCountMax + Limits.NodeCountMax);
        nodes.TrueForAll(node => Rules.IsInMaintenance(node, Now)).ShouldBeTrue();

        // Only the first has expired by then, and it makes room.
        Ask(Window(0, Hour, by: "ben", at: Now + Hour)).ShouldBe("");
        Ask(Window(1, Hour, by: "ben", at: Now + Hour)).ShouldStartWith("at most");
        nodes.TrueForAll(node => Rules.IsInMaintenance(node, Now + Hour)).ShouldBeTrue();
    }

    [Fact]
    public void WindowsOfManyNodes_AreLimitedByTheirNodes()
    {
        EquatableArray<NodeId> rest = [.. Enumerable.Range(1, 19_999).Select(number => new NodeId(number))];
        var refusals = Enumerable.Range(0, 21).Select(n => Ask(Window(0, Hour, by: $"{n}") with { MoreNodes = rest }));

        refusals.Count(refusal => refusal.Length == 0).ShouldBe(20);
        Rules.Covering(new(19_999), Now).Count().ShouldBe(20);
        Rules.Covering(new(20_000), Now).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("ana", "fans", 1, 30_000, Hour, new[] { Hour })]
    [InlineData("ana", "fans", 1, 0, Hour / 2, new[] { Hour })]
    [InlineData("ana", "fans", 1, Hour / 2, Hour, new[] { Hour * 3 / 2 })]
    [InlineData("ben", "fans", 1, 0, Hour, new[] { Hour, Hour })]
    [InlineData("ana", "disk", 1, 0, Hour, new[] { Hour, Hour })]
    [InlineData("ana", "fans", 2, 0, Hour, new[] { Hour, Hour })]
    public void SecondRequest_OfTheSameCallerNodesAndReason_LeavesOneWindow(
        string by,
        string why,
        int node,
        long later,
        long length,
        long[] ends
    )
    {
        Ask(Window(1, Hour)).ShouldBe("");

        Ask(Window(node, length, by, why, Now + later)).ShouldBe("");

        Rules.Active(Now).Select(one => one.Mute.UntilUnixMs - Now).ShouldBe(ends);
    }

    [Fact]
    public void Repeat_IsAnsweredByTheMaster_NotByANodeThatMissedTheEnd()
    {
        var cluster = GroupTests.Joined(3, 3);
        var (master, behind) = (cluster.Master, (cluster.Master + 1) % 3);
        Request(behind, 1, Window(1, Hour));
        var first = cluster.Status(master).State.NotificationRules.Mutes.Keys.ShouldHaveSingleItem();
        Request(behind, 2, Window(1, Hour, at: Now + 1));
        cluster.Status(master).State.Audit.Entries.Count.ShouldBe(1);

        cluster.Stop(behind);
        Request(master, 3, new EntryPayload.Unmuted(first, new("ana", "", Now + 2)));
        cluster.Start(behind);
        Request(behind, 4, Window(1, Hour, at: Now + 3));

        cluster.Status(cluster.Master).State.NotificationRules.IsInMaintenance(new(1), Now).ShouldBeTrue();

        void Request(int node, ulong nonce, EntryPayload request)
        {
            cluster.Give(node, new Input.Asked(nonce, request));
            cluster.RunUntil(() => cluster.Of<Effect.Granted>(node).Contains(new(nonce, ""))).ShouldBeTrue();
            cluster.Run(0.5);
        }
    }

    [Fact]
    public void EndForSomeNodes_NamesOnlyThoseStillCovered_AndTheLastEndsTheWindow()
    {
        Ask(Window(1, Hour) with { MoreNodes = [new(2), new(3)] });

        End(1, 1).ShouldBe("");
        End(1, 1, 2, 9).ShouldBe("");
        End(1, 2).ShouldBe("");

        state
            .Audit.Entries.Skip(1)
            .Select(entry => ((EntryPayload.Unmuted)entry.Payload).Nodes.Single().Value)
            .ShouldBe([1, 2]);
        Rules.Mutes[new(1)].ShouldBe(Window(3, Hour));
        Rules.IsInMaintenance(new(1), Now).ShouldBeFalse();
        End(1, 3).ShouldBe("");
        Rules.Retained.ShouldBeEmpty();
    }

    [Fact]
    public void EndForSomeNodes_IsRefused_ForTheWholeCluster()
    {
        Ask(Window(1, Hour) with { Node = null });
        Ask(Window(1, Hour) with { MoreNodes = [new(2)] });
        End(1, 1).ShouldContain("cannot end for single nodes");

        End(2).ShouldBe("");

        Rules.Mutes.Keys.ShouldBe([new LogIndex(1)]);
    }

    [Fact]
    public void Snapshot_KeepsAnEndForSomeNodes_ThatTheAuditRecordHasDropped()
    {
        Ask(Window(1, Hour) with { MoreNodes = [new(2), new(3)] });
        End(1, 2);
        for (var count = 0; count < AuditRecord.EntriesMax; count++)
        {
            Ask(Window(5, Hour));
            End(index);
        }

        var retained = state.Retain(10).Retained;
        var replayed = ReplayableIncident.Replay(log.Where(entry => retained.Contains(entry.Index)));

        replayed.NotificationRules.Mutes.ShouldHaveSingleItem().Value.AllNodes.ShouldBe([new(1), new(3)]);
        replayed.NotificationRules.Retained.ShouldBe(Rules.Retained);
    }

    [Fact]
    public void EndedNodes_CountTowardsTheLimit_UntilTheirWindowEnds()
    {
        var others = Enumerable.Range(1, 19_999).ToArray();
        for (var count = 0; count < 20; count++)
        {
            Ask(Wide()).ShouldBe("");
            End(index, others).ShouldBe("");
        }

        Ask(Wide()).ShouldStartWith("at most");
        End(1, 0);
        Ask(Wide()).ShouldBe("");

        EntryPayload.Muted Wide() =>
            Window(0, Hour, by: $"{index}") with
            {
                MoreNodes = [.. others.Select(number => new NodeId(number))],
            };
    }

    [Fact]
    public void Lookups_AgreeWithAScanOfAllMutes()
    {
        var random = new Random(1);
        for (var step = 0; step < 500; step++)
        {
            var (first, count) = (
                random.Next(20),
                random.Next(4) switch
                {
                    0 => 300,
                    var few => few,
                }
            );
            var mute = Window(first, random.Next(1, 50), by: $"{step}") with
            {
                MoreNodes = [.. Enumerable.Range(first + 1, count - 1).Select(number => new NodeId(number))],
            };
            Append(
                random.Next(4) switch
                {
                    0 => new EntryPayload.Unmuted(new(random.Next(step + 1)), mute.Audit),
                    1 => mute with { Node = null, MoreNodes = [] },
                    _ => mute,
                }
            );

            var (node, at) = (new NodeId(random.Next(30)), Now + random.Next(50));
            var expected = Rules.Mutes.Where(one => one.Value.UntilUnixMs > at && one.Value.Includes(node));
            Rules.Covering(node, at).Select(one => one.Index).Order().ShouldBe(expected.Select(one => one.Key));
        }
    }

    private static EntryPayload.Muted Window(
        int node,
        long length,
        string by = "ana",
        string why = "fans",
        long at = Now
    ) => new(new NodeId(node), [], at + length, true, new(by, why, at));

    private string Ask(EntryPayload.Muted request) => MuteRules.Decide(state, request, entry => Append(entry)).Refusal;

    private string End(long mute, params int[] nodes)
    {
        var request = new EntryPayload.Unmuted(new(mute), new("ana", "", Now))
        {
            Nodes = [.. nodes.Select(number => new NodeId(number))],
        };
        return MuteRules.Decide(state, request, entry => Append(entry)).Refusal;
    }

    private string Append(EntryPayload payload)
    {
        log.Add(new Entry(new(++index), new(1), payload));
        state = state.Apply(log[^1], default);
        return "";
    }
}
