using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracle of the seats that a control group has when the faults are long over.</summary>
public sealed class VoterOracleTests
{
    private const string SixVoters = "G6: the group has 6 seats at the end";

    private static readonly NodeId[] Eight = [.. Enumerable.Range(0, 8).Select(id => new NodeId(id))];
    private static readonly AuditDetails Signed = new("anna", "", 7);

    [Fact]
    public void Voters_OfADiskThatIsGone_AreReported() =>
        Bootstrapped()
            .StartOnAnotherDisk(C)
            .After(60)
            .Settle(A, B, C)
            .Judge(new VotersAtTheEnd(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("runs with another");

    [Fact]
    public void Voters_ThatStayFree_AreReported()
    {
        var removal = new EntryPayload.GroupChanged(
            [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
            new Voter(C, DiskOf(C)),
            GroupCause.Stopped,
            null
        );
        Bootstrapped()
            .Agree(Entry(2, removal))
            .After(60)
            .Settle(A, B, C)
            .Judge(new VotersAtTheEnd(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("2 seats at the end");
        Bootstrapped().After(60).Settle(A, B, C).Judge(new VotersAtTheEnd(new ProtocolOptions())).ShouldBeNull();
    }

    [Fact]
    public void Voter_BeyondFive_MayStayOnlyWhereItWasGivenInAnothersPlace()
    {
        VotersAfter(Stop(B), Stop(C), Group(GroupCause.Seated, 8)).ShouldBeNull();
        VotersAfter(Group(GroupCause.Seated, 8), Stop(B), Stop(C)).ShouldBe(SixVoters);
    }

    [Fact]
    public void Voter_TheSixthUnderAnAppliedTopology_HasToGoAgain()
    {
        var applied = new EntryPayload.TopologyChanged(1, default, "", [], Signed);
        VotersAfter(applied, Stop(B), Stop(C), Group(GroupCause.Seated, 8)).ShouldBe(SixVoters);
    }

    [Fact]
    public void Voter_ThatWasGivenInAnothersPlaceAndIsGone_ExcusesNoOther() =>
        VotersAfter(Stop(B), Group(GroupCause.Seated, 8), Group(GroupCause.Died, 5), Group(GroupCause.Seated, 7))
            .ShouldBe(SixVoters);

    [Fact]
    public void Voters_OfANodeWhoseFalseReportWasJustClosed_MayStillBeFree()
    {
        var report = ReportOf(A, C);
        var reported = new IncidentId(new LogIndex(2));
        var removal = new EntryPayload.GroupChanged(
            [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
            new Voter(C, DiskOf(C)),
            GroupCause.Died,
            reported
        );
        Trace Contradicted() =>
            Bootstrapped()
                .Raise(report)
                .Agree(Entry(2, Opened(report, C)), Entry(3, removal))
                .After(60)
                .Agree(Entry(4, new EntryPayload.Closed(reported, CloseReason.Contradicted, "")));

        Contradicted().After(0.1).Settle(A, B, C).Judge(new VotersAtTheEnd(new ProtocolOptions())).ShouldBeNull();
        Contradicted()
            .After(60)
            .Settle(A, B, C)
            .Judge(new VotersAtTheEnd(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("2 seats at the end");
    }

    private static EntryPayload.StopPlanned Stop(NodeId node) => new(node, BootOf(node), false, Signed);

    private static EntryPayload.GroupChanged Group(GroupCause cause, int voterCount)
    {
        var voters = Eight.Select(node => new Voter(node, DiskOf(node))).ToArray();
        return new([.. voters[..voterCount]], voters[^1], cause, null);
    }

    /// <summary>What is said of the seats of eight nodes that all run, long after these entries.</summary>
    private static string? VotersAfter(params EntryPayload[] log)
    {
        var shape = new Shape(8, 3, 1, false);
        var trace = Eight[3..].Aggregate(Bootstrapped(), (started, node) => started.StartAgain(node));
        foreach (var entry in log.Select((payload, place) => Entry(place + 2, payload)))
        {
            foreach (var node in Eight)
            {
                trace.Store(node, entry);
            }

            foreach (var node in Eight)
            {
                trace.Commit(node, entry);
                if (entry.Payload is EntryPayload.TopologyChanged change)
                {
                    trace.Decide(node, new Effect.TopologyTaken(shape.Topology, change.Version, [], []));
                }
            }
        }

        return trace.After(60).Settle(Eight).Judge(new VotersAtTheEnd(new ProtocolOptions()), shape);
    }
}
