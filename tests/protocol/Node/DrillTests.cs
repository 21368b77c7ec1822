using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>An operator says a word that is not true: it goes the whole road, and hides nothing that is.</summary>
public class DrillTests
{
    private static readonly NodeId Victim = new(2);

    private readonly MasterBed bed = new();

    public DrillTests() => bed.Joins(Victim.Value);

    private Incident[] Open => [.. bed.Book.Incidents.Values.Where(incident => incident.IsOpen)];

    private Report Drill(int victim = 2, EventKind kind = EventKind.Panic)
    {
        var word = bed.Word(victim, msgid: 99, kind: kind);
        return word with { Words = word.Words with { Id = word.Id with { Door = ReportDoor.Drill } } };
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Panic_BesideADrill_IsAnIncidentOfItsOwn(bool isDrillFirst)
    {
        Report[] words = isDrillFirst ? [Drill(), bed.Word(2)] : [bed.Word(2), Drill()];
        foreach (var word in words)
        {
            bed.Hears(word, afterMs: 1_000);
            bed.Done<Effect.Alarm>().ShouldHaveSingleItem().Incident.ShouldBe(Open[^1].Id);
            bed.Said<Message.Answering>().ShouldHaveSingleItem().Incident.ShouldBe(Open[^1].Id);
        }

        Open.Select(incident => (incident.IsDrill, incident.Claim)).ShouldBe([(isDrillFirst, 0), (!isDrillFirst, 1)]);
        bed.Book.OpenFatal(Victim).ShouldNotBeNull().IsDrill.ShouldBeFalse();
    }

    [Fact]
    public void EachDrill_IsAnIncidentOfItsOwn_ButARepeatedReportIsNot()
    {
        var drill = Drill();
        bed.Hears(drill);
        bed.Hears(drill);
        bed.Hears(drill with { Words = drill.Words with { Id = drill.Id with { High = 100 } } });
        Open.Select(incident => (incident.Claim, incident.Reports.Count)).ShouldBe([(0, 1), (1, 1)]);
    }

    [Theory]
    [InlineData(EventKind.Panic)]
    [InlineData(EventKind.PowerOff)]
    public void Silence_DuringADrill_IsToldAsWhatItIs(EventKind kind)
    {
        var drill = Drill(kind: kind);
        bed.Hears(drill);
        var taken = new Message.Releasing(bed.Incident.Id, drill.Id, Verdict.Recorded, ReleaseOutcome.Acked, 9_000);
        bed.Does(0, () => bed.Master.OnReleasing(taken));
        bed.Does(300);
        bed.Incident.IsOpen.ShouldBeTrue();

        bed.Silent.Add(Victim.Value);
        bed.Does(300);
        Open.Select(incident => (incident.Kind, incident.FellSilent))
            .ShouldBe([(kind, false), (EventKind.Silent, true)]);
        bed.Done<Effect.Alarm>().ShouldHaveSingleItem().Incident.ShouldBe(Open[1].Id);
    }

    [Fact]
    public void Drill_IsNoReasonToElectAnother()
    {
        bed.Hears(Drill());
        bed.Master.ReportOn(Victim).ShouldBeNull();
        bed.Hears(bed.Word(2));
        bed.Master.ReportOn(Victim).ShouldNotBeNull().Words.IsDrill.ShouldBeFalse();
    }

    // The masters of older versions did so, and their logs are read as they are.
    [Fact]
    public void Drill_ToWhichARealWordWasPut_IsNoneAnyMore()
    {
        bed.Hears(Drill());
        bed.Incident.IsDrill.ShouldBeTrue();
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.Reported(bed.Incident.Id, bed.Word(2).Words, 0, null)));
        bed.Incident.IsDrill.ShouldBeFalse();
        bed.Book.OpenFatal(Victim).ShouldBe(bed.Incident);
    }
}
