namespace ClusterRas.Architecture.Tests;

public class UnitTests
{
    /// <summary>A check inherits these, and its failure drains the node.</summary>
    [Theory]
    [InlineData("rasd.service")]
    [InlineData("rasd-agent.service")]
    public void Unit_HidesNothingFromAHealthCheck(string unit)
    {
        var text = Repository.Read($"deploy/systemd/{unit}");

        text.ShouldContain("[Service]");
        text.ShouldNotMatch("(?m)^(Protect|Private|Restrict|ReadOnly|Inaccessible|NoNewPriv|SystemCallArch)");
        text.ShouldNotMatch("(?m)^(CapabilityBoundingSet|SystemCallFilter)=[^~]");
    }
}
