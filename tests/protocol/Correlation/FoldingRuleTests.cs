using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>F1 to F5, each from both sides of its edge: which life a word is about, and which claim.</summary>
public class FoldingRuleTests
{
    private const int Window = 10;
    private static readonly Topology Map = new MiniCluster(5, 3).Topology;
    private static readonly NodeId Victim = new(4);

    private readonly ProtocolOptions options = new();
    private IncidentBook book = IncidentBook.Empty;
    private int index;
    private ulong msgid;

    /// <summary>The victim's last sign of its present life.</summary>
    private Instant? livedAt = At(1_000);

    private static Instant At(double seconds) => new((long)(seconds * 1_000_000_000));

    private static Life LifeOf(int tag) => new(new BootId((UInt128)(uint)tag), tag);

    private void Take(EntryPayload payload, double at) =>
        book = book.Apply(new Entry(new LogIndex(++index), new Term(1), payload), At(at));

    private void Joins(int tag, double at) => Take(new EntryPayload.Joined(Victim, LifeOf(tag), new DiskId(1)), at);

    /// <summary>A claim that was made at this time, by a word with a window of ten seconds.</summary>
    private IncidentId Claimed(
        double at,
        int tag = 1,
        EventKind kind = EventKind.Panic,
        long? windowMs = Window * 1_000
    )
    {
        var words = kind == EventKind.Silent ? null : Word(kind: kind) with { WindowMs = windowMs };
        Take(new EntryPayload.Opened(Victim, LifeOf(tag), 0, kind, words, 0, windowMs, []), at);
        return new IncidentId(new LogIndex(index));
    }

    private void Closes(IncidentId id, CloseReason reason, double at = 0) =>
        Take(new EntryPayload.Closed(id, reason, ""), at);

    private Words Word(int tag = 0, int boot = 0, EventKind kind = EventKind.Panic) =>
        new(
            ReportId.ForDevice(new NodeId(1), new BootId(99), kind, ++msgid, 5),
            null,
            null,
            Victim,
            new BootId((UInt128)(uint)boot),
            tag,
            Waiter.StockRemote,
            35_000,
            null
        );

    private FoldDecision Decide(Words words, double at, ProtocolOptions? others = null, bool isAtLeast = false) =>
        Folding.Decide(book, new Report(words, At(at), null, isAtLeast), Map, others ?? options, (_, _) => livedAt);

    private static FoldDecision.New New(int tag, int claim = 0) => new FoldDecision.New(Victim, LifeOf(tag), claim);

    private FoldDecision.Into Into(IncidentId id) => new FoldDecision.Into(book.Incidents[id]);

    [Fact]
    public void Victim_IsNamedByItsNumber_ElseByAnAddressThatTheMapHas()
    {
        var (eid, cna) = (Map[new NodeId(2)].Dies[1].Eid, Map[new NodeId(3)].Cna);
        var nobody = Word() with { VictimNode = null };
        Folding.Victim(nobody, Map).ShouldBeNull();
        Folding.Victim(nobody with { VictimEid = eid, VictimCna = cna }, Map).ShouldBe(new NodeId(2));
        Folding.Victim(nobody with { VictimEid = new Eid(1, 1), VictimCna = cna }, Map).ShouldBe(new NodeId(3));
        Folding.Victim(nobody with { VictimEid = new Eid(1, 1) }, Map).ShouldBeNull();
        Folding.Victim(nobody with { VictimNode = new NodeId(9), VictimEid = eid }, Map).ShouldBeNull();
        Decide(nobody, 0).ShouldBeOfType<FoldDecision.UnknownVictim>();
    }

    [Fact]
    public void Word_ThatTheBookHas_IsKnown_AlsoWhereNobodyIsInTheMapAnyMore()
    {
        var id = Claimed(100);
        var known = book.Incidents[id].Reports[0].Words;
        Decide(known, 0).ShouldBe(new FoldDecision.Known(book.Incidents[id]));
    }

    [Fact]
    public void LocalEvent_IsAnEventOfItsOwn_OfThePresentLife()
    {
        Decide(Word(kind: EventKind.MemoryFault), 0).ShouldBe(new FoldDecision.New(Victim, default, 0));
        Joins(1, 10);
        Claimed(20);
        Decide(Word(tag: 7, kind: EventKind.MemoryFault), 21).ShouldBe(New(1));
    }

    // A power-off was asked for, no master could be reached, and the word was kept through the reboot.
    [Theory]
    [InlineData(3, 3, 3)]
    [InlineData(2, 2, 2)]
    [InlineData(9, 9, 0)]
    public void LocalEvent_BelongsToTheBootThatSaysIt(int boot, int lifesBoot, int lifesTag)
    {
        Joins(2, 20);
        Joins(3, 30);
        Decide(Word(boot: boot, kind: EventKind.PowerOff), 40)
            .ShouldBe(new FoldDecision.New(Victim, new Life(new BootId((UInt128)(uint)lifesBoot), lifesTag), 0));
    }

    [Fact]
    public void Life_OfWhoNeverJoined_IsWhatTheWordSays() =>
        Decide(Word(tag: 7, boot: 8), 0).ShouldBe(new FoldDecision.New(Victim, new Life(new BootId(8), 7), 0));

    [Theory]
    [InlineData(0, 3, 3, 3)]
    [InlineData(0, 2, 2, 2)]
    [InlineData(0, 9, 0, 9)]
    [InlineData(3, 0, 3, 3)]
    [InlineData(2, 0, 2, 2)]
    [InlineData(9, 0, 9, 0)]
    [InlineData(2, 3, 2, 2)]
    public void Life_IsTheOneOfTheBootOrTag_OrOneThatHasNotJoined(int boot, int tag, int lifesBoot, int lifesTag)
    {
        Joins(1, 10);
        Joins(2, 20);
        Joins(3, 30);
        Decide(Word(tag, boot), 5)
            .ShouldBe(new FoldDecision.New(Victim, new Life(new BootId((UInt128)(uint)lifesBoot), lifesTag), 0));
    }

    // Tags count boots, wrap from 999 to 1, and begin at 1 with another disk.
    [Theory]
    [InlineData(20, 12, true)]
    [InlineData(20, 11, false)]
    [InlineData(20, 28, true)]
    [InlineData(20, 29, false)]
    [InlineData(995, 4, true)]
    [InlineData(995, 9, false)]
    [InlineData(377, 1, true)]
    [InlineData(377, 8, true)]
    [InlineData(377, 9, false)]
    [InlineData(4, 995, true)]
    [InlineData(4, 994, false)]
    public void Tag_ManyBootsAwayFromThePresentLifes_NamesNoLife(int present, int tag, bool isOne)
    {
        Joins(present, 10);
        Decide(Word(tag), 900).ShouldBe(isOne ? new FoldDecision.New(Victim, new Life(default, tag), 0) : New(present));
    }

    [Fact]
    public void FirstTag_OfAnotherDisk_IsNotOfTheClaimThatWasOverLongAgo()
    {
        Joins(1, 10);
        Claimed(20, tag: 1);
        var old = new IncidentId(new LogIndex(index));
        Joins(12, 30);
        Joins(13, 40);
        Decide(Word(1), 1_000).ShouldBe(new FoldDecision.New(Victim, new Life(default, 1), 1));
        Decide(Word(1), 900).ShouldBe(Into(old), "its victim has lived on since");
    }

    [Theory]
    [InlineData(15, 1)]
    [InlineData(25, 77)]
    public void Tag_OfTwoLivesInARow_IsOfTheOneThatItWasSaidIn(double at, int boot)
    {
        Joins(1, 10);
        Take(new EntryPayload.Joined(Victim, new Life(new BootId(77), 1), new DiskId(2)), 20);
        Decide(Word(1), at).ShouldBe(new FoldDecision.New(Victim, new Life(new BootId((UInt128)(uint)boot), 1), 0));
    }

    [Fact]
    public void Tag_OfAnUnregisteredLifeThatIsOver_IsTheNextDisksForAFreshWordOnly()
    {
        Joins(1, 10);
        Take(new EntryPayload.Opened(Victim, new Life(default, 2), 0, EventKind.Panic, Word(2), 0, null, []), 20);
        var old = new IncidentId(new LogIndex(index));
        Take(new EntryPayload.Joined(Victim, new Life(new BootId(77), 1), new DiskId(2)), 30);
        Decide(Word(2, boot: 2), 1_000).ShouldBe(New(2, claim: 1), "it is heard, and not registered");
        Decide(Word(2, boot: 2), 900).ShouldBe(Into(old), "the registered life has gone on since");
        Joins(2, 40);
        Decide(Word(2), 1_000).ShouldBe(New(2, claim: 1));
        Decide(Word(2), 20).ShouldBe(Into(old), "it was said before");
        Decide(Word(2), 1_000, isAtLeast: true).ShouldBe(Into(old), "nobody knows its age");
    }

    // The last life on the old disk never registered, and its word comes late.
    [Fact]
    public void Tag_NearThatOfTheLifeBefore_NamesALife()
    {
        Joins(840, 10);
        Joins(1, 20);
        Decide(Word(841), 900).ShouldBe(new FoldDecision.New(Victim, new Life(default, 841), 0));
    }

    // By a panic timeout of 35500 ms, which somebody else has set, each life says that it is the 500th.
    [Fact]
    public void Panic_WithTheFractionOfATimeoutForATag_IsOfThePresentLifeEachTime()
    {
        Joins(3, 10);
        Decide(Word(tag: 500), 900).ShouldBe(New(3));
        Claimed(900, tag: 3);
        Decide(Word(tag: 500), 901).ShouldBe(Into(new IncidentId(new LogIndex(index))));
        Joins(4, 1_000);
        livedAt = At(2_000);
        Decide(Word(tag: 500), 2_000).ShouldBe(New(4));
    }

    [Theory]
    [InlineData(29.9, 2)]
    [InlineData(30, 3)]
    public void Life_OfAWordWithoutATag_IsTheOneThatItWasSaidIn(double at, int life)
    {
        Joins(2, 20);
        Joins(3, 30);
        Decide(Word(), at).ShouldBe(New(life));
    }

    // A machine is founded or added to the map healthy, and somebody has kept what was said of it before that.
    [Fact]
    public void Life_OfAWordFromBeforeTheFirstRegistration_IsNoneThatTheLogHas()
    {
        Joins(1, 20);
        Decide(Word(), 5).ShouldBe(new FoldDecision.New(Victim, default, 0));
        Decide(Word(), 5, isAtLeast: true).ShouldBe(new FoldDecision.New(Victim, default, 0));
        Decide(Word(), 20).ShouldBe(New(1));
        livedAt = At(7);
        Decide(Word(), 5).ShouldBe(New(1), "it may have died of it");
    }

    // Who has just started sees registered only now who was long before; a fresh death would pass for one that is over.
    [Theory]
    [InlineData(null, 3)]
    [InlineData(27.0, 3)]
    [InlineData(27.1, 2)]
    public void Life_OfAWordOlderThanARegistration_IsTheOneBefore_OnlyOfWhoHasLivedOn(double? lived, int life)
    {
        Joins(2, 20);
        Joins(3, 30);
        livedAt = lived is { } seconds ? At(seconds) : null;
        Decide(Word(), 25).ShouldBe(New(life));
    }

    // Its age is a least one: it goes where a claim already is, and else to the life that is over.
    [Theory]
    [InlineData(false, false, 2)]
    [InlineData(true, false, 2)]
    [InlineData(false, true, 3)]
    [InlineData(true, true, 3)]
    public void Life_OfAWordKeptThroughAReboot_IsTheOneWithAClaim(bool isClaimedBefore, bool isClaimedNow, int life)
    {
        Joins(2, 20);
        var id = isClaimedBefore ? Claimed(25, tag: 2) : default;
        Joins(3, 30);
        id = isClaimedNow ? Claimed(35, tag: 3) : id;
        Decide(Word(), 40, isAtLeast: true)
            .ShouldBe(isClaimedBefore || isClaimedNow ? Into(id) : (FoldDecision)New(life));
        Decide(Word(), 40).ShouldBe(isClaimedNow ? Into(id) : (FoldDecision)New(3));
    }

    // Every short cut leaves a claim of silence that its node has survived.
    [Fact]
    public void WordKeptThroughAReboot_IsNoNewDeathOfWhoLivesOn()
    {
        Joins(2, 20);
        var told = Claimed(25, tag: 2);
        Joins(3, 30);
        Closes(Claimed(35, tag: 3, kind: EventKind.Silent), CloseReason.HeardAgain);
        Decide(Word(), 40, isAtLeast: true).ShouldBe(Into(told));
    }

    // Nobody has heard it since, and it may have died of what was said then.
    [Fact]
    public void WordKeptThroughAReboot_IsOfTheLifeThatMayHaveEnded_ThoughTheOneBeforeHasAClaim()
    {
        Joins(2, 20);
        Claimed(25, tag: 2);
        Joins(3, 30);
        livedAt = At(35);
        Decide(Word(), 40, isAtLeast: true).ShouldBe(New(3));
    }

    [Theory]
    [InlineData(112, false, true)]
    [InlineData(112.001, false, false)]
    [InlineData(152, true, true)]
    [InlineData(152.001, true, false)]
    public void WordWithoutATag_IsOfTheOpenClaim_UntilItsWindowAndTheSlackAreOver(double at, bool hasUvb, bool isSame)
    {
        Joins(1, 10);
        var id = Claimed(100);
        Decide(Word(), at, options with { UvbEnabled = hasUvb }).ShouldBe(isSame ? Into(id) : (FoldDecision)New(1, 1));
        Decide(Word(tag: 1), 900).ShouldBe(Into(id), "an armed life ends once");
        Decide(Word(), 900, isAtLeast: true).ShouldBe(Into(id), "nobody knows how old it is");
    }

    [Theory]
    [InlineData(137, true)]
    [InlineData(137.001, false)]
    public void Claim_WithoutAWindow_HasTheUsualOne(double at, bool isSame)
    {
        Joins(1, 10);
        var id = Claimed(100, windowMs: null);
        Decide(Word(), at).ShouldBe(isSame ? Into(id) : (FoldDecision)New(1, 1));
    }

    [Fact]
    public void Silence_IsOneWithTheWordsThatSayWhy_UnlessItWasRefuted()
    {
        Joins(1, 10);
        var id = Claimed(100, kind: EventKind.Silent);
        Decide(Word(), 900).ShouldBe(Into(id));
        Closes(id, CloseReason.HeardAgain);
        Decide(Word(), 100).ShouldBe(New(1, 1));
        Decide(Word(tag: 1), 100).ShouldBe(New(1, 1));
    }

    // A machine that hangs is silent for minutes before its watchdog has it panic, and then two witnesses tell of it.
    [Theory]
    [InlineData(901, true)]
    [InlineData(976, true)]
    [InlineData(978, false)]
    public void Silence_ThatWordsHaveJoined_TakesAllThatAreSaidInTheirWindow(double at, bool isOne)
    {
        Joins(1, 10);
        var id = Claimed(100, kind: EventKind.Silent);
        Take(new EntryPayload.Reported(id, Word(), 0, 35_000), 900);
        Decide(Word(), at, options with { UvbEnabled = true }).ShouldBe(isOne ? Into(id) : New(1, 1));
    }

    // Who has survived one claim may still die of an earlier one.
    [Theory]
    [InlineData(CloseReason.Rebooted, true, true)]
    [InlineData(CloseReason.Operator, false, false)]
    [InlineData(CloseReason.Contradicted, false, false)]
    [InlineData(CloseReason.Cancelled, false, false)]
    public void ClosedClaim_TakesLaterWords_UnlessItWasSurvived(CloseReason reason, bool isUntaggedToo, bool isArmedToo)
    {
        Joins(1, 10);
        var first = Claimed(100, kind: EventKind.KernelReboot);
        Closes(first, reason);
        Decide(Word(), 111).ShouldBe(Into(first), "within its window it may be said again");
        Decide(Word(), 900).ShouldBe(isUntaggedToo ? Into(first) : (FoldDecision)New(1, 1));
        Decide(Word(tag: 1), 900).ShouldBe(isArmedToo ? Into(first) : (FoldDecision)New(1, 1));
    }

    // Closed by somebody who knows of it: what is said of the dead later is no news.
    [Fact]
    public void ClaimThatAnOperatorClosed_TakesLaterWords_OfWhoHasNotLivedOn()
    {
        livedAt = At(100);
        Joins(1, 10);
        var id = Claimed(100);
        Closes(id, CloseReason.Operator, at: 105);
        Decide(Word(), 111).ShouldBe(Into(id));
        Decide(Word(tag: 1), 900).ShouldBe(Into(id));
    }

    // A process that starts reads all closings at once, as if they were of now; and a node may die soon after it has survived.
    [Theory]
    [InlineData(CloseReason.Contradicted)]
    [InlineData(CloseReason.Cancelled)]
    [InlineData(CloseReason.Operator)]
    public void ClaimThatWasSurvived_TakesNoWordOfAFreshDeath(CloseReason reason)
    {
        Joins(1, 10);
        Closes(Claimed(100), reason, at: 100);
        livedAt = At(110);
        Decide(Word(), 109).ShouldBe(New(1, 1));
        Decide(Word(tag: 1), 109).ShouldBe(New(1, 1));
    }

    [Fact]
    public void ArmedWord_AfterASurvivedClaim_IsOfTheEarlierOneThatStands()
    {
        Joins(1, 10);
        var stands = Claimed(100, kind: EventKind.KernelReboot);
        var survived = Claimed(200);
        Closes(survived, CloseReason.Contradicted);
        Decide(Word(tag: 1), 900).ShouldBe(Into(stands));
        Decide(Word(boot: 1), 900).ShouldBe(Into(stands));
        Decide(Word(), 900).ShouldBe(New(1, 1));
        Claimed(300, tag: 2);
        Decide(Word(tag: 1), 900).ShouldBe(Into(stands), "another life's claim is another's");
    }
}
