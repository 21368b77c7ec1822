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

    [Fact]
    public async Task OldCopyFormsAMajority_TheServerThatHasTheLostOrder_KeepsIt_AndHealthNamesIt()
    {
        await cluster.StartAsync();
        await Task.WhenAll(cluster[2].StopAsync(), cluster[3].StopAsync());
        var copy = Directory.CreateDirectory(Path.Combine(cluster.Folder, "copy")).FullName;
        foreach (var file in Directory.GetFiles(cluster[2].Data))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        cluster[2].Start();
        await cluster.UntilAsync("the quarantine is committed", async () =>
            (await RasctlAsync("nodes", "quarantine", "n3", "--why", "bad DIMM", "--node", "n1")).Status == 0
        );
        await Task.WhenAll(cluster[1].StopAsync(), cluster[2].StopAsync());
        cluster[2].Data = copy;
        cluster[2].Start();
        cluster[3].Start();

        // With a higher term, n1 could depose their master.
        var lostTerm = (ulong)StoredLog.Read(cluster[1]).HardState.Term.Value;
        await cluster.UntilAsync("the two have a master", async () =>
        {
            await RasctlAsync("transfer", "--node", "n2");
            return (await cluster[2].StatusAsync())?.Master is { HasNode: true } master && master.Term >= lostTerm;
        });
        cluster[1].Start();

        foreach (var node in new[] { "n1", "n2" })
        {
            await cluster.UntilAsync($"{node} names the divergence", async () =>
                (await RasctlAsync("health", "--node", node)).Out.Contains(
                    "the log of n1 has diverged",
                    StringComparison.Ordinal
                )
            );
        }

        (await RasctlAsync("audit", "--node", "n1")).Out.ShouldContain("bad DIMM");
    }

    private Task<Rasctl> RasctlAsync(params string[] arguments) => Rasctl.RunAsync(cluster.TopologyPath, arguments);
}
