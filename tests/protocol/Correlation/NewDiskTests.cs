using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A claim is open under a tag alone, and a life with that tag says that it is there (F2, ADR 64).</summary>
public class NewDiskTests
{
    private const int Node = 2;
    private static readonly NodeId Victim = new(Node);
    private static readonly DiskId NewDisk = new(77);
    private static readonly Life Next = MasterBed.LifeOf(Node, 2);

    private MasterBed bed = new();

    public NewDiskTests()
    {
        bed.Joins(Node, boot: 1);
        bed.Hears(Word(msgid: 1));
    }

    [Fact]
    public void Life_ThatGoesOnAfterTheWord_IsAnother_AndItsDeathIsNews()
    {
        IsThere(Next, NewDisk, afterMs: 2_001);
        bed.Incident.Closed.ShouldBe(CloseReason.Rebooted);

        bed.Hears(Word(msgid: 2));
        bed.Book.OpenFatal(Victim).ShouldNotBeNull().Life.ShouldBe(Next);
    }

    [Theory]
    [InlineData(2_000, 0)]
    [InlineData(9_000, 7_000)]
    public void Life_ThatWasThereAboutTheTimeOfTheWord_AdoptsTheClaim(double afterMs, double heldMs)
    {
        IsThere(Next, NewDisk, afterMs, heldMs);
        (bed.Incident.IsOpen, bed.Incident.Life).ShouldBe((true, Next));
    }

    [Fact]
    public void Life_BesideAClaimThatWasJustRead_RegistersOnceItHasOutlivedThat()
    {
        ChangeMaster();
        IsThere(Next, NewDisk, afterMs: 2_000);
        (bed.Incident.IsOpen, bed.Book.Lives[Victim].Current).ShouldBe((true, MasterBed.LifeOf(Node)));

        IsThere(Next, NewDisk, afterMs: 1);
        (bed.Incident.Closed, bed.Book.Lives[Victim].Current).ShouldBe((CloseReason.Rebooted, Next));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9_000)]
    public void Life_OnTheSameDisk_AdoptsTheClaim(double afterMs)
    {
        IsThere(Next, bed.Book.Lives[Victim].Disk, afterMs);
        (bed.Incident.IsOpen, bed.Incident.Life).ShouldBe((true, Next));
    }

    [Fact]
    public void Life_BesideAWordOfUnknownAge_AdoptsNothing()
    {
        bed = new MasterBed();
        bed.Joins(Node, boot: 1);
        bed.Hears(Word(msgid: 1) with { AgeIsAtLeast = true });
        IsThere(Next, NewDisk, afterMs: 2_000);
        IsThere(Next, NewDisk, afterMs: 1);
        bed.Incident.Closed.ShouldBe(CloseReason.Rebooted);
    }

    [Fact]
    public void Life_WithAnotherTag_RegistersAtOnce()
    {
        ChangeMaster();
        var first = Next with { Tag = 1 };
        IsThere(first, NewDisk, afterMs: 0);
        bed.Book.Lives[Victim].Current.ShouldBe(first);
    }

    [Fact]
    public void Life_ThatGoesOnAfterADrill_IsTheOneThatWasMeant()
    {
        bed = new MasterBed();
        bed.Joins(Node, boot: 1);
        var word = Word(msgid: 1);
        bed.Hears(word with { Words = word.Words with { Id = word.Id with { Door = ReportDoor.Drill } } });
        IsThere(Next, NewDisk, afterMs: 2_001);
        (bed.Incident.IsOpen, bed.Incident.Life).ShouldBe((true, Next));
    }

    private void ChangeMaster() =>
        bed = new MasterBed(
            new EntryPayload.Joined(Victim, MasterBed.LifeOf(Node), bed.Book.Lives[Victim].Disk),
            new EntryPayload.Opened(Victim, bed.Incident.Life, 0, EventKind.Panic, Word(msgid: 1).Words, 0, 10_000, [])
        );

    private Report Word(ulong msgid)
    {
        var word = bed.Word(Node, msgid: msgid);
        return word with { Words = word.Words with { Tag = Next.Tag } };
    }

    private void IsThere(Life life, DiskId disk, double afterMs, double heldMs = 0) =>
        bed.Does(afterMs, () =>
            bed.Master.OnPresence(
                Victim,
                new Message.Presence(life, disk, 1, []),
                bed.Now - TimeSpan.FromMilliseconds(heldMs)
            )
        );
}
