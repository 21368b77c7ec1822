namespace ClusterRas.Daemon.Tests;

/// <summary>An agent is gone and its machine is not: whoever calls that silence has a living machine fenced (S9).</summary>
[Collection<Serial>]
public sealed class AgentDownTests
{
    // Three times what silence takes.
    private const ulong UnheardMs = 3_200;

    // The lower node of two dials first, and so is refused while its native wire is open yet.
    [Theory]
    [InlineData("grpc")]
    [InlineData("urma,grpc")]
    [InlineData("uvb,grpc")]
    [InlineData("urma,uvb,grpc")]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Agent_KilledWhateverTheTransports_IsDownAndNotSilent(string transports)
    {
        using var cluster = new RealCluster(nodeCount: 3, control: 3);
        foreach (var node in cluster.Nodes)
        {
            node.Transports = NativeTransports.Named(transports, cluster.Folder, node);
        }

        await cluster.StartAsync(cluster.Nodes);
        var killed = cluster[3];
        var peers = cluster.Nodes.Where(node => node != killed).ToArray();
        await cluster.UntilAsync("all its wires are open", async () =>
            (await killed.StatusAsync())?.Links.All(link =>
                link.Condition == LinkCondition.Up
                && (link.Wire.Length == 0 || link.Wire.Replace(" (simulated)", "").Replace(" + ", ",") == transports)
            ) == true
        );
        var marks = peers.ToDictionary(peer => peer, peer => peer.LogMark);

        killed.Kill();

        foreach (var peer in peers)
        {
            var seen = await cluster.UntilAsync($"{peer.Name} has long not heard it", async () =>
                (await peer.StatusAsync())?.Members[killed.Number - 1]
                    is { Rails: [{ HeardAgoMs: > UnheardMs }] } member
                    ? member
                    : null
            );
            peer.HasSaid($"Silent of {killed.Name}", marks[peer]).ShouldBeFalse(cluster.FailureReports());
            seen.Health.ShouldBe(Health.AgentDown, peer.Name);
        }
    }
}
