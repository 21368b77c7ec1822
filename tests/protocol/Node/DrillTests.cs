using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>An operator says a word that is not true: it goes the whole road, and hides nothing that is.</summary>
public class DrillTests
{
    private static readonly NodeId Victim = new(2);

    private readonly MasterFixture fixture = new();

    public DrillTests() => fixture.Joins(Victim.Value);

    private Incident[] Open => [.. fixture.State.Incidents.Values.Where(incident => incident.IsOpen)];

    private Report Drill(int victim = 2, EventKind kind = EventKind.Panic)
    {
        var report = fixture.Report(victim, msgid: 99, kind: kind);
        return report with { Event = report.Event with { Id = report.Id with { Origin = ReportOrigin.Drill } } };
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Panic_BesideADrill_IsAnIncidentOfItsOwn(bool isDrillFirst)
    {
        Report[] reports = isDrillFirst ? [Drill(), fixture.Report(2)] : [fixture.Report(2), Drill()];
        foreach (var report in reports)
        {
            fixture.Hears(report, afterMs: 1_000);
            fixture.Done<Effect.Alarm>().ShouldHaveSingleItem().Incident.ShouldBe(Open[^1].Id);
            fixture.Sent<Message.Answering>().ShouldHaveSingleItem().Incident.ShouldBe(Open[^1].Id);
        }

        Open.Select(incident => (incident.IsDrill, incident.SurvivedIncidents))
            .ShouldBe([(isDrillFirst, 0), (!isDrillFirst, 1)]);
        fixture.State.OpenFatal(Victim).ShouldNotBeNull().IsDrill.ShouldBeFalse();
    }

    [Fact]
    public void EachDrill_IsAnIncidentOfItsOwn_ButARepeatedReportIsNot()
    {
        var drill = Drill();
        fixture.Hears(drill);
        fixture.Hears(drill);
        fixture.Hears(drill with { Event = drill.Event with { Id = drill.Id with { High = 100 } } });
        Open.Select(incident => (incident.SurvivedIncidents, incident.Reports.Count)).ShouldBe([(0, 1), (1, 1)]);
    }

    [Theory]
    [InlineData(EventKind.Panic)]
    [InlineData(EventKind.PowerOff)]
    public void Silence_DuringADrill_IsReportedAsWhatItIs(EventKind kind)
    {
        var drill = Drill(kind: kind);
        fixture.Hears(drill);
        var taken = new Message.Releasing(fixture.Incident.Id, drill.Id, Verdict.Recorded, ReleaseOutcome.Acked, 9_000);
        fixture.Does(0, () => fixture.Master.OnReleasing(taken));
        fixture.Does(300);
        fixture.Incident.IsOpen.ShouldBeTrue();

        fixture.Silent.Add(Victim.Value);
        fixture.Does(300);
        Open.Select(incident => (incident.Kind, incident.FellSilent))
            .ShouldBe([(kind, false), (EventKind.Silent, true)]);
        fixture.Done<Effect.Alarm>().ShouldHaveSingleItem().Incident.ShouldBe(Open[1].Id);
    }

    [Fact]
    public void Drill_IsNoReasonToElectAnother()
    {
        fixture.Hears(Drill());
        fixture.Master.ReportOn(Victim).ShouldBeNull();
        fixture.Hears(fixture.Report(2));
        fixture.Master.ReportOn(Victim).ShouldNotBeNull().Event.IsDrill.ShouldBeFalse();
    }

    // The masters of older versions did so, and their logs are read as they are.
    [Fact]
    public void Drill_ToWhichARealReportWasPut_IsNoneAnyMore()
    {
        fixture.Hears(Drill());
        fixture.Incident.IsDrill.ShouldBeTrue();
        fixture.Does(0, () =>
            fixture.Raft.Propose(new EntryPayload.Reported(fixture.Incident.Id, fixture.Report(2).Event, 0, null))
        );
        fixture.Incident.IsDrill.ShouldBeFalse();
        fixture.State.OpenFatal(Victim).ShouldBe(fixture.Incident);
    }
}
