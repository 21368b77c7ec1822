using ClusterRas.Ctl.Asking;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Tests;

/// <summary>Selection only compares addresses; nothing is contacted.</summary>
public sealed class LocalNodeTests
{
    [Theory]
    [InlineData("N1.lab", "127.0.0.1:1 127.0.0.2:1")]
    [InlineData("other", "203.0.113.1:1 127.0.0.2:1")]
    [InlineData("n0", "203.0.113.1:1 127.0.0.2:1")]
    public async Task OnlyTheLocalNodeRemains(string host, string addresses) =>
        (await SelectAsync(host, addresses)).Endpoints.ShouldHaveSingleItem().NodeName.ShouldBe("n1");

    [Fact]
    public async Task AnotherMachine_IsRefused() =>
        (await Should.ThrowAsync<RefusedException>(() => SelectAsync("n0", "203.0.113.1:1"))).ExitCode.ShouldBe(2);

    private static Task<AskPlan> SelectAsync(string host, string addresses)
    {
        var endpoints = addresses
            .Split(' ')
            .Select(
                (text, at) =>
                    new NodeEndpoint(
                        $"n{at}",
                        HostPort.TryParse(text, out var address) ? address : throw new FormatException(text)
                    )
            );
        return LocalNode.SelectAsync(
            new AskPlan([.. endpoints], Run.Within, false, null),
            host,
            TestContext.Current.CancellationToken
        );
    }
}
