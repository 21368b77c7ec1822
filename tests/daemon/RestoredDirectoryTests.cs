namespace ClusterRas.Daemon.Tests;

public sealed class RestoredDirectoryTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Follower_WithAnOldCopyOfItsDirectory_VotesAgainUnderANewDiskId()
    {
        var master = await cluster.StartAsync();
        var node = cluster.Nodes.First(one => one != master);
        await node.StopAsync();
        var old = StoredLog.Read(node).Disk;
        var copy = Directory.CreateDirectory(Path.Combine(cluster.Folder, "copy")).FullName;
        foreach (var file in Directory.GetFiles(node.Data))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        await cluster.StartAsync(node);
        await master.Operator.DrillAsync(
            new DrillRequest { VictimNodeName = node.Name, Kind = EventKind.LinkChange },
            RealNode.Soon
        );
        await cluster.SameOnAllAsync("the drill", all => all.Count == 1);
        await node.StopAsync();
        node.Data = copy;
        node.Start();

        await cluster.SaidAsync(node, $"its disk id {old} is replaced");
        await cluster.UntilAsync("it is a voter again", async () => await node.StatusAsync() is { Group.Seated: true });

        // The two that are left are a majority only with its vote.
        master.Kill();
        await cluster.AckedAsync(node.Kernel.Tell(RealCluster.Panic(master.Number)));
        node.Kill();
        StoredLog.Read(node).Disk.ShouldNotBe(old);
    }
}
