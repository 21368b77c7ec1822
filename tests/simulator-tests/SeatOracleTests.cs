using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracle of the seats that a control group has when the faults are long over.</summary>
public sealed class SeatOracleTests
{
    private const string SixSeats = "G6: the group has 6 seats at the end";

    private static readonly NodeId[] Eight = [.. Enumerable.Range(0, 8).Select(id => new NodeId(id))];
    private static readonly Warrant Signed = new("anna", "", 7);

    [Fact]
    public void Seats_OfADiskThatIsGone_AreReported() =>
        Founded()
            .StartOnAnotherDisk(C)
            .After(60)
            .Settle(A, B, C)
            .Judge(new SeatsAtTheEnd(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("runs with another");

    [Fact]
    public void Seats_ThatStayFree_AreReported()
    {
        var removal = new EntryPayload.GroupChanged(
            [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
            new Voter(C, DiskOf(C)),
            GroupCause.Stopped,
            null
        );
        Founded()
            .Agree(Entry(2, removal))
            .After(60)
            .Settle(A, B, C)
            .Judge(new SeatsAtTheEnd(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("2 seats at the end");
        Founded().After(60).Settle(A, B, C).Judge(new SeatsAtTheEnd(new ProtocolOptions())).ShouldBeNull();
    }

    [Fact]
    public void Seat_BeyondFive_MayStayOnlyWhereItWasGivenInAnothersPlace()
    {
        SeatsAfter(Stop(B), Stop(C), Group(GroupCause.Seated, 8)).ShouldBeNull();
        SeatsAfter(Group(GroupCause.Seated, 8), Stop(B), Stop(C)).ShouldBe(SixSeats);
    }

    [Fact]
    public void Seat_TheSixthUnderAnAppliedMap_HasToGoAgain()
    {
        var applied = new EntryPayload.MapChanged(1, default, "", [], Signed);
        SeatsAfter(applied, Stop(B), Stop(C), Group(GroupCause.Seated, 8)).ShouldBe(SixSeats);
    }

    [Fact]
    public void Seat_ThatWasGivenInAnothersPlaceAndIsGone_ExcusesNoOther() =>
        SeatsAfter(Stop(B), Group(GroupCause.Seated, 8), Group(GroupCause.Died, 5), Group(GroupCause.Seated, 7))
            .ShouldBe(SixSeats);

    [Fact]
    public void Seats_OfANodeWhoseFalseWordWasJustClosed_MayStillBeFree()
    {
        var words = WordsOf(A, C);
        var told = new IncidentId(new LogIndex(2));
        var removal = new EntryPayload.GroupChanged(
            [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
            new Voter(C, DiskOf(C)),
            GroupCause.Died,
            told
        );
        Trace Contradicted() =>
            Founded()
                .Raise(words)
                .Agree(Entry(2, Opened(words, C)), Entry(3, removal))
                .After(60)
                .Agree(Entry(4, new EntryPayload.Closed(told, CloseReason.Contradicted, "")));

        Contradicted().After(0.1).Settle(A, B, C).Judge(new SeatsAtTheEnd(new ProtocolOptions())).ShouldBeNull();
        Contradicted()
            .After(60)
            .Settle(A, B, C)
            .Judge(new SeatsAtTheEnd(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("2 seats at the end");
    }

    private static EntryPayload.StopPlanned Stop(NodeId node) => new(node, LifeOf(node), false, Signed);

    private static EntryPayload.GroupChanged Group(GroupCause cause, int seats)
    {
        var voters = Eight.Select(node => new Voter(node, DiskOf(node))).ToArray();
        return new([.. voters[..seats]], voters[^1], cause, null);
    }

    /// <summary>What is said of the seats of eight nodes that all run, long after these entries.</summary>
    private static string? SeatsAfter(params EntryPayload[] log)
    {
        var shape = new Shape(8, 3, 1, false);
        var trace = Eight[3..].Aggregate(Founded(), (started, node) => started.StartAgain(node));
        foreach (var entry in log.Select((payload, place) => Entry(place + 2, payload)))
        {
            foreach (var node in Eight)
            {
                trace.Store(node, entry);
            }

            foreach (var node in Eight)
            {
                trace.Commit(node, entry);
                if (entry.Payload is EntryPayload.MapChanged map)
                {
                    trace.Decide(node, new Effect.MapTaken(shape.Topology, map.Version, [], []));
                }
            }
        }

        return trace.After(60).Settle(Eight).Judge(new SeatsAtTheEnd(new ProtocolOptions()), shape);
    }
}
