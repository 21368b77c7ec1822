using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A word that a master has appended, and that is not on its disk yet.</summary>
public class UncommittedWordTests
{
    private readonly MasterBed bed = new();

    // By what is committed it would be one more word of the full incident, which answers those that it does not store.
    [Fact]
    public void Word_AfterAFullIncidentIsContradicted_IsAnsweredWhenItsOwnIsCommitted()
    {
        bed.Joins(2);
        for (var msgid = 1ul; msgid <= Incident.EvidenceMax + 1; msgid++)
        {
            bed.Hears(Tagged(msgid));
        }

        var full = bed.Incident.Id;
        bed.IsDiskSlow = true;
        bed.LivedAt = bed.Now + TimeSpan.FromSeconds(21);
        bed.Does(21_000);
        bed.Hears(Tagged(100));
        bed.Said<Message.Answering>().ShouldBeEmpty();
        bed.IsDiskSlow = false;
        bed.Does(1);
        bed.Said<Message.Answering>().ShouldHaveSingleItem().Incident.ShouldNotBe(full);

        Report Tagged(ulong msgid)
        {
            var word = bed.Word(2, msgid: msgid);
            return word with { Words = word.Words with { Tag = MasterBed.LifeOf(2).Tag } };
        }
    }

    [Fact]
    public void Verdict_WaitsForTheHandlersOfAKindThatIsAppended()
    {
        Declare("drain", EventKind.KernelReboot);
        Declare("fence", EventKind.Panic);
        bed.Joins(3, 1, "drain", "fence");
        bed.Hears(bed.Word(2, kind: EventKind.KernelReboot));
        bed.IsDiskSlow = true;
        bed.Hears(bed.Word(2, msgid: 8));
        Answer("drain");
        bed.IsDiskSlow = false;
        bed.Does(1);
        bed.Incident.IsAnswered.ShouldBeFalse();
        Answer("fence");
        bed.Incident.Results.Select(result => result.Handler).ShouldBe(["drain", "fence"]);
    }

    private void Declare(string name, EventKind kind)
    {
        var handler = new HandlerDeclaration(name, [kind], TimeSpan.FromSeconds(2), true, false, false);
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.HandlerDeclared(handler)).Refusal.ShouldBeEmpty());
    }

    private void Answer(string name)
    {
        var answer = new Message.HandlerAnswer(bed.Incident.Id, new HandlerResult(name, HandlerOutcome.Done, 0, ""));
        bed.Does(1, () => bed.Master.OnHandlerAnswer(new NodeId(3), answer));
    }
}
