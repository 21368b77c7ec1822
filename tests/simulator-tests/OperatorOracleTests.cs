using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What operators order must be refused where it would do harm: each oracle is shown an order that was not.</summary>
public sealed class OperatorOracleTests
{
    private static readonly AuditDetails Signed = new("operator", "", 1);

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public void Recovery_BesideALivingMajority_IsReported(int offCount, bool isReported)
    {
        var trace = Bootstrapped();
        foreach (var node in new[] { C, B }.Take(offCount))
        {
            trace.Add(new Sighting.Stopped(trace.At, node, "off"));
        }

        IsReported(Recover(trace, 1_000_002), "#0 #1 of its 3 voters are there").ShouldBe(isReported);
    }

    [Fact]
    public void Recovery_InATermThatTheLostOnesMayHaveSeen_IsReported()
    {
        var trace = Bootstrapped();
        trace.Add(new Sighting.Stopped(trace.At, B, "off")).Add(new Sighting.Stopped(trace.At, C, "off"));
        IsReported(Recover(trace, 3), "a survivor has seen term").ShouldBeTrue();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Topology_ThatLeavesNoLiveMajority_IsReported(bool isLive)
    {
        var trace = Bootstrapped();
        if (!isLive)
        {
            trace.Add(new Sighting.Stopped(trace.At, B, "off")).After(2);
        }

        IsReported(trace.Store(A, Entry(2, TopologyWithout(C))).Judge(Topologies()), "1 of the 2 voters that stay live")
            .ShouldBe(!isLive);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Topology_WhileTheGroupChanges_IsReported(bool isOver)
    {
        var removal = Entry(
            2,
            new EntryPayload.GroupChanged(
                [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
                new Voter(C, DiskOf(C)),
                GroupCause.Stopped,
                null
            )
        );
        var trace = isOver ? Bootstrapped().Agree(removal) : Bootstrapped().Store(A, removal);
        IsReported(
                trace.Store(A, Entry(3, TopologyWithout(C))).Judge(Topologies()),
                "change of the group at 2 is under way"
            )
            .ShouldBe(!isOver);
    }

    [Theory]
    [InlineData(1.0, true)]
    [InlineData(2.1, false)]
    public void Topology_WhoLeavesItIsCutOffAtOnce_IsReported(double seconds, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, TopologyWithout(C)));
        trace.Decide(A, Taken(B, C)).After(seconds).Decide(A, Taken(B));
        IsReported(trace.Judge(Topologies()), "lets go of #2 at once").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(NotificationMoment.Opened, true)]
    [InlineData(NotificationMoment.Closed, false)]
    public void Notification_CalledOverThatNobodyHasBegun_IsReported(NotificationMoment begun, bool isReported)
    {
        var proposal = new EntryPayload.Notified(
            new IncidentId(new LogIndex(2)),
            "people",
            NotificationMoment.Closed,
            NotificationStage.Started,
            1,
            A,
            1,
            ""
        );
        var trace = Bootstrapped()
            .Decide(
                B,
                new Effect.Persist(
                    default,
                    DiskWrite.Nothing with
                    {
                        Append = [Entry(3, proposal with { Moment = begun })],
                    }
                )
            )
            .Take(A, new Input.Asked(1, proposal))
            .Decide(A, new Effect.Granted(1, "the notification to people has already ended: Sent"));
        IsReported(trace.Judge(new OneSender()), "people is not told that incident 2 is Closed").ShouldBe(isReported);
    }

    private static SafeTopologyChanges Topologies() => new(new ProtocolOptions());

    private static string? Recover(Trace trace, long term) =>
        trace
            .Store(
                A,
                Entry(
                    2,
                    new EntryPayload.Recovered(
                        1,
                        new Term(1),
                        new Voter(A, DiskOf(A)),
                        [new Voter(B, DiskOf(B)), new Voter(C, DiskOf(C))],
                        Signed
                    ),
                    term
                )
            )
            .Judge(new SafeRecovery());

    private static EntryPayload.TopologyChanged TopologyWithout(NodeId node) =>
        new(1, ["before"], "", [new FormerNode(node, "gone")], Signed);

    private static Effect.TopologyTaken Taken(params NodeId[] linked) =>
        new(
            Three.Topology,
            1,
            [new FormerNode(C, "gone")],
            [.. linked.Select(node => new LinkId(node, new Die(0), TransportKind.Grpc))]
        );

    private static bool IsReported(string? reason, string words) =>
        reason?.Contains(words, StringComparison.Ordinal) ?? false;
}
