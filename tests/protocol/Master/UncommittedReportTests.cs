using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A report that the master has appended, but that is not on its disk yet.</summary>
public class UncommittedReportTests
{
    private readonly MasterFixture fixture = new();

    // By the committed state alone, the report would belong to the full incident, which answers reports without storing them.
    [Fact]
    public void Report_AfterAFullIncidentIsContradicted_IsAnsweredWhenItsOwnIsCommitted()
    {
        fixture.Joins(2);
        for (var msgid = 1ul; msgid <= Incident.EvidenceMax + 1; msgid++)
        {
            fixture.Hears(WithCounter(msgid));
        }

        var full = fixture.Incident.Id;
        fixture.IsDiskSlow = true;
        fixture.LivedAt = fixture.Now + TimeSpan.FromSeconds(21);
        fixture.Does(21_000);
        fixture.Hears(WithCounter(100));
        fixture.Sent<Message.Answering>().ShouldBeEmpty();
        fixture.IsDiskSlow = false;
        fixture.Does(1);
        fixture.Sent<Message.Answering>().ShouldHaveSingleItem().Incident.ShouldNotBe(full);

        Report WithCounter(ulong msgid)
        {
            var report = fixture.Report(2, msgid: msgid);
            return report with { Event = report.Event with { BootCounter = MasterFixture.BootOf(2).Counter } };
        }
    }

    [Fact]
    public void Verdict_WaitsForTheHandlersOfAKindThatIsAppended()
    {
        Declare("drain", EventKind.KernelReboot);
        Declare("fence", EventKind.Panic);
        fixture.Joins(3, 1, "drain", "fence");
        fixture.Hears(fixture.Report(2, kind: EventKind.KernelReboot));
        fixture.IsDiskSlow = true;
        fixture.Hears(fixture.Report(2, msgid: 8));
        Answer("drain");
        fixture.IsDiskSlow = false;
        fixture.Does(1);
        fixture.Incident.IsAnswered.ShouldBeFalse();
        Answer("fence");
        fixture.Incident.Results.Select(result => result.Handler).ShouldBe(["drain", "fence"]);
    }

    private void Declare(string name, EventKind kind)
    {
        var handler = new HandlerDeclaration(name, [kind], TimeSpan.FromSeconds(2), true, false, false);
        fixture.Does(0, () =>
            fixture.Master.OnProposal(new EntryPayload.HandlerDeclared(handler)).Refusal.ShouldBeEmpty()
        );
    }

    private void Answer(string name)
    {
        var answer = new Message.HandlerAnswer(
            fixture.Incident.Id,
            new HandlerResult(name, HandlerOutcome.Done, 0, "")
        );
        fixture.Does(1, () => fixture.Master.OnHandlerAnswer(new NodeId(3), answer));
    }
}
