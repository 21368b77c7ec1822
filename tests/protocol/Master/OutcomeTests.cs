namespace ClusterRas.Protocol.Tests;

/// <summary>What a master writes down of how words ended (protocol.md 3).</summary>
public class OutcomeTests
{
    private readonly MasterBed bed = new();

    // The first one still waits for an entry to ride with (life 745000000004271).
    [Theory]
    [InlineData(ReleaseOutcome.Overtaken)]
    [InlineData(ReleaseOutcome.Late)]
    public void Witness_ThatStartsAnew_AddsNoOtherEndToAWordThatHasOne(ReleaseOutcome after)
    {
        bed.Hears(bed.Word(2));
        Tells(ReleaseOutcome.Acked);
        Tells(after);
        bed.Does(50);
        bed.Incident.Releases.ShouldHaveSingleItem().Outcome.ShouldBe(ReleaseOutcome.Acked);
    }

    private void Tells(ReleaseOutcome outcome)
    {
        var told = new Message.Releasing(bed.Incident.Id, bed.Word(2).Id, Verdict.Recorded, outcome, 9_000);
        bed.Does(0, () => bed.Master.OnReleasing(told));
    }
}
