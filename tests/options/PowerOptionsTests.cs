namespace ClusterRas.Options.Tests;

public sealed class PowerOptionsTests
{
    [Theory]
    [InlineData("power_recovery:on sol_consoles:f hang_policy:collect power_agent_options:ssl_insecure=1", "")]
    [InlineData("power_recovery:on", "power_recovery has no BMCs")]
    [InlineData("power_recovery:dry-run sol_consoles:f", "power_recovery cannot tell that a node is hung")]
    [InlineData("power_recovery:yes", "power_recovery is \"yes\"")]
    [InlineData("power_delay:0s", "power_delay is \"0s\"")]
    [InlineData("power_cycles_per_hour:0", "power_cycles_per_hour is \"0\"")]
    [InlineData("power_agent:fence_idrac", "power_agent is \"fence_idrac\"")]
    [InlineData("power_agent_options:password=secret", "power_agent_options has an unsupported entry at position 1")]
    [InlineData(
        "power_agent_options:power_wait=1\ndelay=9",
        "power_agent_options has an unsupported entry at position 1"
    )]
    public void Faults_AreNamed(string settings, string expected)
    {
        var values = settings.Split(' ').Select(one => one.Split(':')).ToLookup(one => one[0], one => one[1]);
        var problems = "";

        SerialConsoleOptions.Read(name => values[name], (name, fault, _) => problems += $"{name} {fault}");

        problems.ShouldBe(expected);
    }
}
