using ClusterRas.Fabric;

namespace ClusterRas.Daemon.Tests;

public sealed class CredentialTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task RevokedAdmin_ChangesNothingThroughANodeThatMissedTheList()
    {
        var files = await TlsFiles.StartAsync(cluster);
        await files.PkiAsync("issue", "leaver", "--role", "admin", "--out", files.In("leaver"));
        await cluster.UntilAsync("level 5", async () =>
            (await cluster[1].StatusAsync())?.FeatureLevel.Level >= Protocol.FeatureLevels.Supported
        );
        cluster[3].Kill();
        var old = await File.ReadAllTextAsync(files.In("n3/tls/ca.crl"));
        await files.PkiAsync("revoke", "leaver");
        await File.WriteAllTextAsync(files.In("n3/tls/ca.crl"), old);
        await cluster.UntilAsync("the revocation is committed", () =>
            Task.FromResult(cluster.Nodes.Any(node => node.HasSaid("tls.revoked")))
        );

        // n3 admits the request while it hears nobody, and forwards it afterwards.
        cluster[1].Kill();
        cluster[2].Kill();
        cluster[3].Start();
        await cluster.UntilAsync("n3 answers", async () => await cluster[3].StatusAsync() is not null);
        var mark = cluster[3].LogMark;
        var early = MuteAsync();
        await cluster.SaidAsync(cluster[3], "auth.call", mark);
        await cluster.StartAsync(cluster[1], cluster[2]);
        (await early).Status.ShouldBe(1);

        await cluster.UntilAsync("n3 knows the revocation", async () =>
            (await MuteAsync()).Error.Contains("leaver is revoked", StringComparison.Ordinal)
        );
        (await files.RunAsync("audit", "--credentials", files.Admin)).ShouldNotContain("leaver");
        await files.RunAsync("mute", "add", "--for", "1d", "--credentials", files.Admin, "--node", "n3");

        Task<Rasctl> MuteAsync() =>
            Rasctl.RunAsync(
                cluster.TopologyPath,
                ["mute", "add", "--for", "1d", "--credentials", files.In("leaver"), "--node", "n3"]
            );
    }

    [Fact]
    public async Task Topology_FetchedBeforeAnotherChange_IsRefused()
    {
        var files = await TlsFiles.StartAsync(cluster);
        var (fetched, copy) = (files.In("ana.json"), files.In("copy.json"));
        string[] atN1 = ["--credentials", files.Admin, "--node", "n1"];
        await files.RunAsync(["topology", "get", "-o", fetched, .. atN1]);
        var n4 = ClusterTopology.Create(nodeCount: 4).Nodes[3];
        await files.RunAsync([
            "topology",
            "apply",
            Write("bob.json", [.. cluster.Topology.Nodes, n4]),
            "--why",
            "growth",
            .. atN1,
        ]);
        var edited = File.ReadAllText(fetched)
            .Replace("\"nodes\":", "\"limits\": {\"quarantine_failures\": 7}, \"nodes\":");

        foreach (var path in new[] { fetched, copy })
        {
            File.WriteAllText(path, edited);
            var run = await Rasctl.RunAsync(cluster.TopologyPath, ["topology", "apply", path, .. atN1]);
            run.Status.ShouldBe(1, run.Error);
            run.Error.ShouldMatch("version 1 was applied by .+: growth\n  changed since version 0: n4 added\n");
        }

        var active = await Rasctl.RunAsync(cluster.TopologyPath, ["topology", "get", .. atN1]);
        active.Out.ShouldContain("\"n4\"");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task ClusterRenumberedWhileOff_FormsAgain()
    {
        var files = await TlsFiles.StartAsync(cluster);
        var racked = cluster.Topology.Nodes.Select(node => node with { Rack = node.Name }).ToList();
        await files.RunAsync("topology", "apply", Write("racked.json", racked), "--credentials", files.Admin);

        using var elsewhere = new RealCluster(nodeCount: 3);
        await cluster.UntilAsync("all have version 1", async () =>
            (await Task.WhenAll(cluster.Nodes.Select(node => node.StatusAsync()))).All(status =>
                status?.MapVersion == 1
            )
        );
        var moved = Write(
            "moved.json",
            [.. racked.Zip(elsewhere.Nodes, (node, to) => node with { Dies = to.Node.Dies })]
        );
        foreach (var node in cluster.Nodes)
        {
            (await node.StopAsync()).ShouldBe(0);
        }

        foreach (var node in cluster.Nodes)
        {
            node.TopologyPath = moved;
            node.Start();
        }

        await UntilAsync(
            run => run.Status == 1 && run.Out.Contains("rasctl topology apply", StringComparison.Ordinal),
            "health"
        );
        await UntilAsync(run => run.Status == 0, "topology", "apply", moved);
        await UntilAsync(run => run.Status == 0, "health");

        Task UntilAsync(Func<Rasctl, bool> isDone, params string[] words) =>
            cluster.UntilAsync(string.Join(' ', words), async () =>
                isDone(await Rasctl.RunAsync(moved, [.. words, "--credentials", files.Admin]))
            );
    }

    private string Write(string name, List<TopologyNode> nodes)
    {
        var (path, was) = (Path.Combine(cluster.Folder, name), cluster.Topology);
        File.WriteAllText(
            path,
            TopologyFile.Write(Topology.Create(was.Cluster, nodes, was.ControlGroup, was.Ub, was.Tuning))
        );
        return path;
    }
}
