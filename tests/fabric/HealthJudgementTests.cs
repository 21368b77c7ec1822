namespace ClusterRas.Fabric.Tests;

public sealed class HealthJudgementTests
{
    [Theory]
    [InlineData("link_rejected", "rasd runs on n2 but cannot join")]
    [InlineData("channels_differ", "start rasd on n2, n3")]
    public void LostQuorum_AdvisesNoRecovery_WhileAVoterRunsButIsRefused(string code, string fix)
    {
        var facts = new HealthFacts(
            "n1",
            false,
            [],
            [new("n1", true, false), new("n2", false, false), new("n3", false, false)]
        );

        var problems = HealthJudgement.Of(facts, [HealthProblem.Warning(code, "n2", "", "")]);

        problems[0].Code.ShouldBe("no_master");
        problems[0].Fix.ShouldStartWith(fix);
    }

    [Theory]
    [InlineData("n2", true, false)]
    [InlineData("n2", false, true)]
    [InlineData("n2 n3", true, true)]
    public void StalledVoters_AreCritical_OnceTooFewCanWrite(string stalled, bool isThirdUp, bool isCritical)
    {
        var facts = new HealthFacts(
            "n1",
            true,
            [],
            [new("n1", true, false), new("n2", true, false), new("n3", isThirdUp, false)]
        );

        var first = HealthJudgement.Of(
            facts,
            [.. stalled.Split(' ').Select(node => HealthProblem.Warning("storage_stalled", node, "", ""))]
        )[0];

        (first.Level, first.Code).ShouldBe(
            isCritical ? (HealthLevel.Critical, "no_quorum") : (HealthLevel.Warning, "storage_stalled")
        );
    }
}
