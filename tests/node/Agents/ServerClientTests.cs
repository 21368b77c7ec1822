using ClusterRas.Agent;

namespace ClusterRas.Node.Tests;

public sealed class ServerClientTests
{
    [Theory]
    [InlineData(true, 2, 4)]
    [InlineData(true, 0, 10)]
    [InlineData(false, 2, 10)]
    public void Report_LeavesAServerEarly_OnlyIfAnotherIsLeft(bool isHurried, int serversLeft, int seconds) =>
        ServerClient.TimeoutOf(isHurried, serversLeft).ShouldBe(TimeSpan.FromSeconds(seconds));
}
