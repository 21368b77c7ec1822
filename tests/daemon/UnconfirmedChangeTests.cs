using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

/// <summary>An operator's change that reaches the master just as it loses its quorum.</summary>
public sealed class UnconfirmedChangeTests : IDisposable
{
    private readonly RealCluster cluster = new(3);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Quarantine_WhoseCallerHasGone_AgreesWithTheAudit()
    {
        await cluster.StartAsync();
        await cluster.UntilAsync("all vote, at a feature level with conditions", async () =>
            await cluster[1].StatusAsync() is { FeatureLevel.Level: >= Protocol.FeatureLevels.Supported } status
            && status.Members.All(member => member.Voter)
        );
        var master = await cluster.MasterAsync();
        await master.Inventory.ReleaseNodesAsync(new() { Hosts = "n1" }, RealNode.Soon);
        var others = cluster.Nodes.Where(node => node != master).ToList();

        others.ForEach(node => node.Freeze());
        var call = master.Inventory.QuarantineNodesAsync(
            new() { Hosts = "n1" },
            deadline: DateTime.UtcNow.AddSeconds(1)
        );
        await Should.ThrowAsync<RpcException>(call.ResponseAsync);

        // Of these two, only a node that has the audit entry can be elected.
        others[0].Thaw();
        await cluster.MasterAsync();
        var until = (ulong)DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        await master.Operator.MuteAsync(new() { Mute = new() { UntilUnixMs = until } }, RealNode.Soon);

        // On a loaded machine, the master may have stepped down before it got the request.
        var entries = (await master.Operator.ListActsAsync(new(), RealNode.Soon)).Acts;
        var isAudited = entries.Any(entry => entry.Action == "quarantine");
        TestContext.Current.TestOutputHelper?.WriteLine($"audited: {isAudited}");
        await cluster.UntilAsync("the conditions agree with the audit", async () =>
            await master.StatusAsync() is { } status
            && status.Conditions.Any(group => group.Latest.Type == "quarantine") == isAudited
        );
    }
}
