using ClusterRas.Agent;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public class AgentFindingsTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    [Theory]
    [InlineData(31, "", AgentFaults.None)]
    [InlineData(29, "", AgentFaults.TokenExpiring)]
    [InlineData(-1, "", AgentFaults.TokenInvalid)]
    [InlineData(29, "the token of site is revoked", AgentFaults.TokenInvalid)]
    public void Token_WarnsThirtyDaysAhead(int daysLeft, string problem, AgentFaults expected) =>
        new AgentFindings { TokenExpires = Now.AddDays(daysLeft), TokenProblem = problem }
            .Faults(Now)
            .ShouldBe(expected);

    [Theory]
    [InlineData(14, false, AgentFaults.None)]
    [InlineData(20, false, AgentFaults.CallsFail)]
    [InlineData(0, true, AgentFaults.CallsFail)]
    public void Calls_AreAFault_OnceServersThatHaveStoppedWouldBeMissed(
        int seconds,
        bool isRefused,
        AgentFaults expected
    ) =>
        new AgentFindings { CallsFailingFor = TimeSpan.FromSeconds(seconds), IsJoinRefused = isRefused }
            .Faults(Now)
            .ShouldBe(expected);

    [Fact]
    public void OutdatedFiles_MatterOnlyWithoutADisk()
    {
        var findings = new AgentFindings
        {
            TokenExpires = Now,
            IsCaOutdated = true,
            AreServersOutdated = true,
        };

        findings.Faults(Now).ShouldBe(AgentFaults.TokenInvalid | AgentFaults.CaOutdated | AgentFaults.ServersOutdated);
        (findings with { HasSurvivedABoot = true }).Faults(Now).ShouldBe(AgentFaults.None);
    }

    [Theory]
    [InlineData("")]
    [InlineData("no token")]
    [InlineData("a.W10.c")]
    [InlineData("a.eyJleHAiOiJzb29uIn0.c")]
    [InlineData("a.eyJleHAiOjk5OTk5OTk5OTk5OTk5fQ.c")]
    public void MalformedToken_HasNoExpiry(string token) => JoinToken.ExpiryOf(token).ShouldBeNull();
}
