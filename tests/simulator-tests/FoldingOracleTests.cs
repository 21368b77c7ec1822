using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracles of which life and which claim a word is put to, where only its time can tell (F3).</summary>
public sealed class FoldingOracleTests
{
    // C dies, and is back so many seconds later; A, which leads, opens a panic of the new life.
    [Theory]
    [InlineData(3, "let in", true)]
    [InlineData(3, "registered", true)]
    [InlineData(3, "never met", false)]
    [InlineData(1.9, "let in", false)]
    public void OldDeath_ThatIsPutToALaterLife_IsReported_WhereTheMasterCanTell(
        double backAfter,
        string known,
        bool isReported
    )
    {
        var trace = Leading().Raise(Untagged(A)).After(backAfter).Start(C, tag: 8);
        _ = known switch
        {
            "let in" => LetIn(trace),
            "registered" => trace.Store(A, Entry(2, new EntryPayload.Joined(C, LifeOf(C, 8), DiskOf(C)))),
            _ => trace,
        };
        IsFalseDeath(trace, Untagged(A)).ShouldBe(isReported);
    }

    // The word of B comes when C is back, and says that it is so old: what was lost on its way nobody knows.
    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void OldDeath_IsAsOldAsItsMasterWasTold(double age, bool isReported)
    {
        var trace = LetIn(Leading().Raise(Untagged(B)).After(3).Start(C, tag: 8));
        trace.Hear(A, B, new Message.Reporting(new Report(Untagged(B), trace.Now - TimeSpan.FromSeconds(age), null)));
        IsFalseDeath(trace, Untagged(B)).ShouldBe(isReported);
    }

    [Fact]
    public void OldDeath_IsNoYoungerByACopyThatItsMasterOnlyPassesOn()
    {
        var trace = LetIn(Leading().Raise(Untagged(B)).After(3).Start(C, tag: 8));
        var copy = new Message.Reporting(new Report(Untagged(B), trace.Now, null));
        IsFalseDeath(trace.Hear(A, B, new Message.Relayed(B, C, 1, 1, copy)), Untagged(B)).ShouldBeTrue();
    }

    // Its witness is back after 3 s, and its victim so many seconds after that.
    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void OldDeath_ThatWasKeptThroughAReboot_IsAsOldAsThatBoot(double backAfter, bool isReported)
    {
        var trace = Leading().Raise(Untagged(B)).After(3).Start(B, tag: 8).After(backAfter).Start(C, tag: 8);
        IsFalseDeath(LetIn(trace), Untagged(B)).ShouldBe(isReported);
    }

    // The first word has a window of 10 s.
    [Theory]
    [InlineData(11.9, false, false)]
    [InlineData(13, false, true)]
    [InlineData(13, true, false)]
    [InlineData(53, true, true)]
    public void FreshDeath_ThatIsPutToAnOldClaim_IsReported(double after, bool isUvb, bool isReported)
    {
        var reason = Founded()
            .Agree(Entry(2, new EntryPayload.Joined(C, LifeOf(C), DiskOf(C))))
            .Store(A, Entry(3, Opened(Untagged(A), C)))
            .After(after)
            .Store(A, Entry(4, new EntryPayload.Reported(new IncidentId(new LogIndex(3)), Untagged(B), 0, null)))
            .Judge(new FreshDeaths(), Three with { Uvb = isUvb });
        Says(reason, "cannot be repeating itself").ShouldBe(isReported, reason);
    }

    // The queue of A holds a frame a quarter of a second longer with every second.
    [Theory]
    [InlineData(false, 13, true)]
    [InlineData(true, 13, false)]
    [InlineData(true, 14.5, true)]
    public void FreshDeath_OnARoadThatWasNeverQuick_MayCountAsOlderByItsFirstRoundTrip(
        bool isRoadNew,
        double after,
        bool isReported
    )
    {
        var trace = Founded().Agree(Entry(2, new EntryPayload.Joined(C, LifeOf(C), DiskOf(C))));
        (isRoadNew ? trace : trace.LinkUp(A, B))
            .Store(A, Entry(3, Opened(Untagged(A), C)))
            .FillQueue(A, seconds: 20)
            .After(8)
            .LinkUp(A, B)
            .After(after - 8)
            .Store(A, Entry(4, new EntryPayload.Reported(new IncidentId(new LogIndex(3)), Untagged(B), 0, null)))
            .Reports(new FreshDeaths(), "cannot be repeating itself")
            .ShouldBe(isReported);
    }

    // The word is held for 3 s. If the frame before it was held as long, nobody can tell.
    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(0, 3_000, false)]
    [InlineData(3, 0, false)]
    public void HeldWord_ThatIsYoungInTheLog_IsReported(double heldBefore, long ageMs, bool isReported)
    {
        var trace = Founded().Runs(B);
        Arrives(trace, heldBefore, new Message.Presence(LifeOf(B), DiskOf(B), 1, []));
        Arrives(trace.Raise(Untagged(B)), 3, new Message.Reporting(new Report(Untagged(B), trace.Now, null)));
        var reason = trace.Store(A, Entry(2, Opened(Untagged(B), C) with { AgeMs = ageMs })).Judge(new HeldAges());
        Says(reason, "was held on its way").ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(8, true)]
    public void LocalEvent_ThatIsPutToAnotherBoot_IsReported(int tag, bool isReported)
    {
        var fault = WordsOf(C, C, EventKind.MemoryFault) with { VictimBoot = LifeOf(C).Boot };
        var reason = Founded()
            .Agree(Entry(2, Opened(fault, C) with { Life = LifeOf(C, tag) }))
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
        Founded().Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []));

    private static Words Untagged(NodeId witness) => WordsOf(witness, C) with { Tag = 0 };

    private static Trace LetIn(Trace trace) =>
        trace
            .Hear(A, C, new Message.Hello(C, LifeOf(C, 8), DiskOf(C), new ClusterId(1), "", 1, 1, false))
            .Decide(A, new Effect.Note(new Fact.LinkUp(new LinkId(C, new Die(0), TransportKind.Grpc))));

    private static bool IsFalseDeath(Trace trace, Words words) =>
        trace
            .Store(A, Entry(3, Opened(words, C) with { Life = LifeOf(C, 8) }))
            .Judge(new OldDeaths())
            ?.Contains("which began", StringComparison.Ordinal)
        ?? false;
}
