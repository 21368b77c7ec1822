namespace ClusterRas.Protocol.Tests;

/// <summary>Which outcomes of reports a master records (protocol.md 3).</summary>
public class OutcomeTests
{
    private readonly MasterFixture fixture = new();

    // The first outcome is still waiting in the batch (seed 745000000004271).
    [Theory]
    [InlineData(ReleaseOutcome.Overtaken)]
    [InlineData(ReleaseOutcome.Late)]
    public void Witness_ThatRestarts_AddsNoOtherEndToAReportThatHasOne(ReleaseOutcome after)
    {
        fixture.Hears(fixture.Report(2));
        Tells(ReleaseOutcome.Acked);
        Tells(after);
        fixture.Does(50);
        fixture.Incident.Releases.ShouldHaveSingleItem().Outcome.ShouldBe(ReleaseOutcome.Acked);
    }

    private void Tells(ReleaseOutcome outcome)
    {
        var reported = new Message.Releasing(
            fixture.Incident.Id,
            fixture.Report(2).Id,
            Verdict.Recorded,
            outcome,
            9_000
        );
        fixture.Does(0, () => fixture.Master.OnReleasing(reported));
    }
}
