using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracles of which life and which claim a word is put to, where only its time can tell (F3).</summary>
public sealed class CorrelationOracleTests
{
    // C dies, and is back so many seconds later; A, which leads, opens a panic of the new life.
    [Theory]
    [InlineData(3, "let in", true)]
    [InlineData(3, "registered", true)]
    [InlineData(3, "never met", false)]
    [InlineData(1.9, "let in", false)]
    public void OldDeath_ThatIsPutToALaterBoot_IsReported_WhereTheMasterCanTell(
        double backAfter,
        string known,
        bool isReported
    )
    {
        var trace = Leading().Raise(WithoutCounter(A)).After(backAfter).Start(C, bootCounter: 8);
        _ = known switch
        {
            "let in" => LetIn(trace),
            "registered" => trace.Store(A, Entry(2, new EntryPayload.Joined(C, BootOf(C, 8), DiskOf(C)))),
            _ => trace,
        };
        IsFalseDeath(trace, WithoutCounter(A)).ShouldBe(isReported);
    }

    // The word of B comes when C is back, and says that it is so old: what was lost on its way nobody knows.
    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void OldDeath_IsAsOldAsItsMasterWasTold(double age, bool isReported)
    {
        var trace = LetIn(Leading().Raise(WithoutCounter(B)).After(3).Start(C, bootCounter: 8));
        trace.Hear(
            A,
            B,
            new Message.Reporting(new Report(WithoutCounter(B), trace.Now - TimeSpan.FromSeconds(age), null))
        );
        IsFalseDeath(trace, WithoutCounter(B)).ShouldBe(isReported);
    }

    [Fact]
    public void OldDeath_IsNoYoungerByACopyThatItsMasterOnlyPassesOn()
    {
        var trace = LetIn(Leading().Raise(WithoutCounter(B)).After(3).Start(C, bootCounter: 8));
        var copy = new Message.Reporting(new Report(WithoutCounter(B), trace.Now, null));
        IsFalseDeath(trace.Hear(A, B, new Message.Relayed(B, C, 1, 1, copy)), WithoutCounter(B)).ShouldBeTrue();
    }

    // Its witness is back after 3 s, and its victim so many seconds after that.
    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void OldDeath_ThatWasKeptThroughAReboot_IsAsOldAsThatBoot(double backAfter, bool isReported)
    {
        var trace = Leading()
            .Raise(WithoutCounter(B))
            .After(3)
            .Start(B, bootCounter: 8)
            .After(backAfter)
            .Start(C, bootCounter: 8);
        IsFalseDeath(LetIn(trace), WithoutCounter(B)).ShouldBe(isReported);
    }

    // The first word has a window of 10 s.
    [Theory]
    [InlineData(11.9, false, false)]
    [InlineData(13, false, true)]
    [InlineData(13, true, false)]
    [InlineData(53, true, true)]
    public void FreshDeath_ThatIsPutToAnOldIncident_IsReported(double after, bool isUvb, bool isReported)
    {
        var reason = Bootstrapped()
            .Agree(Entry(2, new EntryPayload.Joined(C, BootOf(C), DiskOf(C))))
            .Store(A, Entry(3, Opened(WithoutCounter(A), C)))
            .After(after)
            .Store(A, Entry(4, new EntryPayload.Reported(new IncidentId(new LogIndex(3)), WithoutCounter(B), 0, null)))
            .Judge(new FreshDeaths(), Three with { Uvb = isUvb });
        Says(reason, "cannot be repeating itself").ShouldBe(isReported, reason);
    }

    // The queue of A holds a frame a quarter of a second longer with every second.
    [Theory]
    [InlineData(false, 13, true)]
    [InlineData(true, 13, false)]
    [InlineData(true, 14.5, true)]
    public void FreshDeath_OnARouteThatWasNeverQuick_MayCountAsOlderByItsFirstRoundTrip(
        bool isRouteNew,
        double after,
        bool isReported
    )
    {
        var trace = Bootstrapped().Agree(Entry(2, new EntryPayload.Joined(C, BootOf(C), DiskOf(C))));
        (isRouteNew ? trace : trace.LinkUp(A, B))
            .Store(A, Entry(3, Opened(WithoutCounter(A), C)))
            .FillQueue(A, seconds: 20)
            .After(8)
            .LinkUp(A, B)
            .After(after - 8)
            .Store(A, Entry(4, new EntryPayload.Reported(new IncidentId(new LogIndex(3)), WithoutCounter(B), 0, null)))
            .Reports(new FreshDeaths(), "cannot be repeating itself")
            .ShouldBe(isReported);
    }

    // The word is held for 3 s. If the frame before it was held as long, nobody can tell.
    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(0, 3_000, false)]
    [InlineData(3, 0, false)]
    public void HeldReport_ThatIsYoungInTheLog_IsReported(double heldBefore, long ageMs, bool isReported)
    {
        var trace = Bootstrapped().Runs(B);
        Arrives(trace, heldBefore, new Message.Presence(BootOf(B), DiskOf(B), 1, []));
        Arrives(
            trace.Raise(WithoutCounter(B)),
            3,
            new Message.Reporting(new Report(WithoutCounter(B), trace.Now, null))
        );
        var reason = trace
            .Store(A, Entry(2, Opened(WithoutCounter(B), C) with { AgeMs = ageMs }))
            .Judge(new HeldAges());
        Says(reason, "was held on its way").ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(8, true)]
    public void LocalEvent_ThatIsPutToAnotherBoot_IsReported(int bootCounter, bool isReported)
    {
        var fault = ReportOf(C, C, EventKind.MemoryFault) with { VictimBoot = BootOf(C).Id };
        var reason = Bootstrapped()
            .Agree(Entry(2, Opened(fault, C) with { Boot = BootOf(C, bootCounter) }))
            .Judge(new OneIncident());
        Says(reason, "puts it to the life").ShouldBe(isReported, reason);
    }

    private static void Arrives(Trace trace, double held, Message message)
    {
        var frame = new Frame(1, 0, 0, message) { SentAt = trace.Now };
        trace.After(held).Take(A, new Input.Arrived(new LinkId(B, new Die(0), TransportKind.Grpc), frame));
    }

    private static bool Says(string? reason, string words) =>
        reason?.Contains(words, StringComparison.Ordinal) ?? false;

    private static Trace Leading() =>
        Bootstrapped().Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []));

    private static EventReport WithoutCounter(NodeId witness) => ReportOf(witness, C) with { BootCounter = 0 };

    private static Trace LetIn(Trace trace) =>
        trace
            .Hear(A, C, new Message.Hello(C, BootOf(C, 8), DiskOf(C), new ClusterId(1), "", 1, 1, false))
            .Decide(A, new Effect.Note(new DiagnosticEvent.LinkUp(new LinkId(C, new Die(0), TransportKind.Grpc))));

    private static bool IsFalseDeath(Trace trace, EventReport report) =>
        trace
            .Store(A, Entry(3, Opened(report, C) with { Boot = BootOf(C, 8) }))
            .Judge(new OldDeaths())
            ?.Contains("which began", StringComparison.Ordinal)
        ?? false;
}
