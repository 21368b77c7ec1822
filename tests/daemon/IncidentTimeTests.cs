namespace ClusterRas.Daemon.Tests;

[Collection<Serial>]
public sealed class IncidentTimeTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    private static ulong Now => (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Times_SurviveRestartAndCatchUp_AndFilterTheList()
    {
        var master = await cluster.StartAsync();
        await cluster.SaidAsync(master, "feature.raised");
        var before = Now;
        var drill = await master.Operator.DrillAsync(
            new DrillRequest { VictimNodeName = "n3", Kind = EventKind.Panic },
            RealNode.Soon
        );
        var closed = (
            await master.Operator.CloseIncidentAsync(new CloseIncidentRequest { Id = drill.Incident }, RealNode.Soon)
        ).Incident;
        var opened = closed.OpenedUnixMs;
        opened.ShouldBeInRange(before - 10, closed.ClosedUnixMs);
        closed.ClosedUnixMs.ShouldBeLessThan(Now + 10);

        foreach (var node in cluster.Nodes)
        {
            node.Kill();
        }

        Directory.Delete(cluster.Nodes.First(node => node != master).Data, recursive: true);
        await cluster.StartAsync();
        await cluster.SameOnAllAsync("the closed drill", all => all is [{ State: IncidentState.Closed }]);
        foreach (var node in cluster.Nodes)
        {
            var shown = await node.Operator.GetIncidentAsync(new GetIncidentRequest { Id = closed.Id }, RealNode.Soon);
            (shown.OpenedUnixMs, shown.ClosedUnixMs).ShouldBe((opened, closed.ClosedUnixMs));
            var audit = await node.Operator.ListActsAsync(new ListActsRequest(), RealNode.Soon);
            audit.Acts.Single(entry => entry.Kind == ActKind.Close).SaidUnixMs.ShouldBe(closed.ClosedUnixMs);
        }

        (await ListsAsync(new() { SinceUnixMs = opened, UntilUnixMs = opened })).ShouldBeTrue();
        (await ListsAsync(new() { SinceUnixMs = opened + 1 })).ShouldBeFalse();
        (await ListsAsync(new() { UntilUnixMs = opened - 1 })).ShouldBeFalse();
        (await ListsAsync(new() { Kinds = { EventKind.Silent, EventKind.Panic } })).ShouldBeTrue();
        (await ListsAsync(new() { Kinds = { EventKind.Silent } })).ShouldBeFalse();

        async Task<bool> ListsAsync(ListIncidentsRequest request) =>
            (await master.Operator.ListIncidentsAsync(request, RealNode.Soon)).Incidents.Any(one =>
                one.Id == closed.Id
            );
    }
}
