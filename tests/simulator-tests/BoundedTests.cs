using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator.Tests;

public sealed class BoundedTests
{
    private const int Many = 2_001;
    private static readonly NodeId Here = new(1);
    private static readonly LinkId There = new(new NodeId(2), default, TransportKind.Grpc);

    [Fact]
    public void Frames_OfItsOwn_TooManyWithinASecond_AreSeen() =>
        Judge(new Message.TimeoutNow(new Term(1), default), Many)
            .ShouldBe("#1 sends more than 2000 frames over #2/die0/grpc within a second");

    // A bridge between two halves passes on what was held for seconds, of several speakers, at once (life 420015409077 of 16 nodes).
    [Fact]
    public void Frames_ThatItForwards_AreCountedWhereTheyAreSaid() =>
        Judge(Relayed(new NodeId(0)), Many).ShouldBeNull();

    [Fact]
    public void Frames_ThatAreForwardedWithoutEnd_AreSeen() =>
        Judge(Relayed(new NodeId(0)), 4 * Many)
            .ShouldBe("#1 sends more than 8000 frames over #2/die0/grpc within a second");

    [Fact]
    public void Frame_ThatHasNotCome_AndIsForwarded_IsSeen() =>
        Judge(Relayed(new NodeId(0)), 1, comesEachTime: false).ShouldNotBeNull();

    [Fact]
    public void Frames_ThatItSaysThroughAPeer_AreItsOwn() => Judge(Relayed(Here), Many).ShouldNotBeNull();

    // A minute's beats of a fast master, read at once behind a standstill (life 6600000833 of 5 nodes): one answer each, but twice as many on the best rail;
    // and a question for a vote is answered over all of them (life 737000000099027 of 3 nodes).
    [Theory]
    [InlineData(0, null)]
    [InlineData(2 * Many, null)]
    [InlineData(3 * Many, "#1 sends more than 2000 frames over #2/die0/grpc within a second")]
    public void Answers_ToABacklogOfBothRails_MayGoOverOne_OncePerFrameAndRail(int more, string? reason)
    {
        var oracles = new OracleSet(Trace.Three, new Bounded(new ProtocolOptions()));
        var frame = new Frame(0, 0, 0, new Message.TimeoutNow(new Term(1), default));
        for (var at = 0; at < 2 * Many; at++)
        {
            var arrived = new Input.Arrived(There with { Die = new Die(at % 2) }, frame);
            oracles.See(new Sighting.Took(TimeSpan.FromSeconds(1), Here, new Instant(1), arrived, Instant.Never));
        }

        for (var at = 0; at < (2 * Many) + more; at++)
        {
            var send = new Effect.Send(There, frame);
            oracles.See(new Sighting.Decided(TimeSpan.FromSeconds(1), Here, new Instant(1), send));
        }

        oracles.Violation?.Reason.ShouldBe(reason);
        (oracles.Violation is null).ShouldBe(reason is null);
    }

    // Life 852000000000476: 725 open words, two rails to the master that came up, and then another master.
    [Theory]
    [InlineData(2, 0, 5_000, null)]
    [InlineData(2, 0, 5_001, 5_000)]
    [InlineData(0, 0, 5_000, 4_000)]
    [InlineData(2, 1, 5_000, 3_000)]
    public void Reports_MayBeSaidOutOfTurn_OnceForANewMasterAndForEachNewLinkToIt(
        int linked,
        int afterSeconds,
        int count,
        int? passed
    )
    {
        var report = new Report(Trace.ReportOf(Here, Trace.A), default, null);
        var trace = new Trace()
            .Decide(Here, new Effect.Note(new DiagnosticEvent.MasterChanged(There.Peer, new Term(2))))
            .Decide(Here, new Effect.Note(new DiagnosticEvent.LinkUp(There with { Peer = new NodeId(linked) })))
            .After(afterSeconds);
        for (var at = 0; at < count; at++)
        {
            trace.Decide(Here, new Effect.Send(There, new Frame(0, 0, 0, new Message.Reporting(report))));
        }

        trace
            .Judge(new Bounded(new ProtocolOptions()))
            .ShouldBe(passed is null ? null : $"#1 sends more than {passed} frames over #2/die0/grpc within a second");
    }

    [Theory]
    [InlineData(0, 3_000)]
    [InlineData(1_500, 3_001)]
    [InlineData(3_002, 3_001)]
    public void Report_ThatIsRaised_MayGoOnceMoreOnlyToAMessenger(int relayedCount, int most)
    {
        var report = Trace.ReportOf(Here, Trace.A);
        Message message = new Message.Reporting(new Report(report, default, null));
        var trace = new Trace().Decide(Here, new Effect.Note(new DiagnosticEvent.ReportRaised(report, null)));
        for (var at = 0; at <= most; at++)
        {
            var frame = new Frame(0, 0, 0, at < relayedCount ? Relayed(Here) with { Inner = message } : message);
            trace.Decide(Here, new Effect.Send(There, frame));
        }

        trace
            .Judge(new Bounded(new ProtocolOptions()))
            .ShouldBe($"#1 sends more than {most} frames over #2/die0/grpc within a second");
    }

    [Theory]
    [InlineData(0, 2_100, null)]
    [InlineData(0, 2_101, 2_100)]
    [InlineData(1, 2_001, 2_000)]
    public void Entries_OfOneSecond_MayHaveAFrameEach(int afterSeconds, int count, int? passed)
    {
        var write = DiskWrite.Nothing with { Append = [.. Noops(2, 101)] };
        var trace = Trace
            .Bootstrapped()
            .After(1)
            .Decide(Here, new Effect.Persist(new Ticket(99), write))
            .After(afterSeconds);
        for (var at = 0; at < count; at++)
        {
            trace.Decide(Here, new Effect.Send(There, new Frame(0, 0, 0, new Message.LinkAck())));
        }

        trace
            .Judge(new Bounded(new ProtocolOptions()))
            .ShouldBe(passed is null ? null : $"#1 sends more than {passed} frames over #2/die0/grpc within a second");
    }

    [Theory]
    [InlineData(11, null)]
    [InlineData(12, "#1 takes in 7 entries that wait for its disk")]
    public void Entries_ThatWaitForTheDisk_HaveALimit(long upTo, string? reason)
    {
        var trace = Trace.Bootstrapped().Store(Here, Noops(2, 5));
        trace.Decide(Here, new Effect.Persist(new Ticket(99), DiskWrite.Nothing with { Append = [.. Noops(6, upTo)] }));
        trace.Judge(new Bounded(new ProtocolOptions { UnpersistedMax = 4 })).ShouldBe(reason);
    }

    private static Entry[] Noops(long from, long to)
    {
        var entries = new Entry[to - from + 1];
        for (var at = 0; at < entries.Length; at++)
        {
            entries[at] = Trace.Entry(from + at, new EntryPayload.NoOp());
        }

        return entries;
    }

    private static Message.Relayed Relayed(NodeId origin) =>
        new(origin, There.Peer, 1, 0, new Message.TimeoutNow(new Term(1), default));

    private static string? Judge(Message message, int count, bool comesEachTime = true)
    {
        var oracles = new OracleSet(Trace.Three, new Bounded(new ProtocolOptions()));
        for (var at = 0; at < count; at++)
        {
            if (message is Message.Relayed relayed && relayed.Origin != Here && comesEachTime)
            {
                var arrived = new Input.Arrived(There with { Peer = relayed.Origin }, new Frame(0, 0, 0, relayed));
                oracles.See(new Sighting.Took(TimeSpan.FromSeconds(1), Here, new Instant(1), arrived, Instant.Never));
            }

            var send = new Effect.Send(There, new Frame(0, 0, 0, message));
            oracles.See(new Sighting.Decided(TimeSpan.FromSeconds(1), Here, new Instant(1), send));
        }

        return oracles.Violation?.Reason;
    }
}
