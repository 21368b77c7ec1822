using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Tests;

/// <summary><c>init --add</c> gives no removed member's id to another name.</summary>
public sealed class MemberIdTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("rasctl-ids-").FullName;
    private FakeNode node = null!;

    private string Site => Path.Combine(folder, "site");

    private string Fetched => Path.Combine(folder, "fetched.json");

    private Topology Saved =>
        ((TopologyReading.Accepted)TopologyFile.Read(File.ReadAllText($"{Site}/ca/topology.json"), "saved")).Topology;

    public async ValueTask InitializeAsync()
    {
        node = await FakeNode.StartAsync(Samples.Status("n01"));
        (await InitAsync("--cluster", "lab", "n1=10.0.0.1", "n2=10.0.0.2", "n3=10.0.0.3")).ExitCode.ShouldBe(0);
        node.Topology = TopologyFile.Write(Saved);
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(folder, recursive: true);
        return node.DisposeAsync();
    }

    [Fact]
    public async Task MemberThatTheClusterHasRemoved_KeepsItsId_ForItsReturn()
    {
        await FetchAsync(removedIds: [3]);
        await InitAsync("--add", "--topology", Fetched);

        await InitAsync("--add", "new=10.0.0.5");
        await InitAsync("--add", "old3=10.0.0.4");

        Saved.FindNode("new")!.Id.Value.ShouldBe(4);
        Saved.FindNode("old3")!.Id.Value.ShouldBe(3);
    }

    [Fact]
    public async Task MemberThatAFileOmits_KeepsItsId()
    {
        await InitAsync("--add", "n4=10.0.0.4");
        await File.WriteAllTextAsync(Fetched, node.Topology, TestContext.Current.CancellationToken);

        await InitAsync("--add", "--topology", Fetched, "new=10.0.0.5");

        Saved.FindNode("new")!.Id.Value.ShouldBe(4);
    }

    [Fact]
    public async Task WithoutAnUnusedId_NothingIsWritten()
    {
        await FetchAsync(Enumerable.Range(3, 29));

        var run = await InitAsync("--add", "--topology", Fetched, "new=10.0.0.5");

        run.ExitCode.ShouldBe(2);
        run.Error.ShouldContain("all 32 member ids have been used");
        Saved.Nodes.Length.ShouldBe(3);
    }

    private async Task FetchAsync(IEnumerable<int> removedIds)
    {
        node.RemovedMembers.AddRange(
            removedIds.Select(id => new Wire.V1.FormerNode { Node = (uint)id, Name = $"old{id}" })
        );
        (await Run.OfAsync(["topology", "get", "-o", Fetched, "--address", $"{node.Address}"])).ExitCode.ShouldBe(0);
    }

    private Task<Run> InitAsync(params string[] words) => Run.OfAsync(["init", "--out", Site, .. words]);
}
