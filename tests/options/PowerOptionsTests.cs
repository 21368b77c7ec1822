namespace ClusterRas.Options.Tests;

public sealed class PowerOptionsTests
{
    [Theory]
    [InlineData("power_recovery:on sol_consoles:f hang_policy:collect power_agent_options:ssl_insecure=1", "")]
    [InlineData("power_recovery:on", "--power-recovery has no BMCs")]
    [InlineData("power_recovery:dry-run sol_consoles:f", "--power-recovery cannot tell that a node is hung")]
    [InlineData("power_recovery:yes", "--power-recovery is \"yes\"")]
    [InlineData("power_delay:0s", "--power-delay is \"0s\"")]
    [InlineData("power_cycles_per_hour:0", "--power-cycles-per-hour is \"0\"")]
    [InlineData("power_agent:fence_idrac", "--power-agent is \"fence_idrac\"")]
    [InlineData("power_agent_options:password=secret", "--power-agent-options has an unsupported entry at position 1")]
    [InlineData(
        "power_agent_options:power_wait=1\ndelay=9",
        "--power-agent-options has an unsupported entry at position 1"
    )]
    public void Faults_AreNamed(string settings, string expected)
    {
        var values = Flags.Parse(SerialConsoleOptions.All, settings.Split(' ').Select(one => one.Split(':')));

        SerialConsoleOptions.Read(values);

        string.Concat(values.Problems.Select(problem => problem.Found)).ShouldBe(expected);
    }
}
