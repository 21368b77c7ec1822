namespace ClusterRas.Daemon.Tests;

/// <summary>A rolling upgrade from the real rasd of the last release. Explicit, because the first run builds it.</summary>
public sealed class RollingUpgradeTests : IDisposable
{
    private const int Current = Protocol.FeatureLevels.Supported;
    private const int Last = Protocol.FeatureLevels.LastRelease;

    private readonly RealCluster cluster = new(nodeCount: 3);
    private int reported;

    public void Dispose() => cluster.Dispose();

    [Fact(Explicit = true)]
    public async Task MixedWithTheLastRelease_AcksThroughFailovers_ThenRaisesTheLevelAndRefusesIt()
    {
        var previous = (await Release.GetAsync(Release.Last)).Rasd;
        cluster.Nodes.ToList().ForEach(node => node.Around = previous);
        await cluster.StartAsync();
        await StatusShowsAsync($"features level {Last}\n");
        await ReportEverywhereAsync();

        // A new master fails over to an old one.
        await UpgradeAsync(cluster[1]);
        await StatusShowsAsync($"features level {Last}; level {Current} is held back by n2, n3 (upgrade rasd)\n");
        await FailOverFromAsync(cluster[1]);

        // An old master fails over to a new one.
        var last = cluster[3];
        await UpgradeAsync(cluster[2]);
        await FailOverFromAsync(last);
        await StatusShowsAsync(
            $"\"feature_level\":{Last},\"supported_feature_level\":{Current},\"feature_level_held_back_by\":[\"n3\"]",
            "--json"
        );
        (await last.StopAsync()).ShouldBe(0);
        await StatusShowsAsync("held back by n3 (not connected)\n");

        last.Around = [];
        last.Start();
        await Task.WhenAll(cluster.Nodes.Select(node => cluster.SaidAsync(node, $"now at feature level {Current}")));
        await StatusShowsAsync($"features level {Current}\n");
        await ReportEverywhereAsync();

        (await last.StopAsync()).ShouldBe(0);
        last.Around = previous;
        last.Start();
        (await last.EndAsync()).ShouldBe(1);
        await cluster.SaidAsync(last, $"this build supports only level {Last}");

        // With an empty data directory the old release starts, and its peers refuse it.
        var data = last.Data;
        last.Data = Path.Combine(cluster.Folder, "empty");
        last.Start();
        var reason = $"the cluster is at feature level {Current}, but n3 supports only level {Last}: upgrade rasd";
        await cluster.SaidAsync(last, reason);
        await StatusShowsAsync(reason, "--links");
        (await last.StatusAsync())!.Master.HasNode.ShouldBeFalse();

        last.Data = data;
        await UpgradeAsync(last);
        await ReportEverywhereAsync();
        (await last.StatusAsync())!.FeatureLevel.Level.ShouldBe((uint)Current);
    }

    [Fact(Explicit = true)]
    public async Task UpgradedMember_BeforeTheLevelIsRaised_CanBeRolledBackAndUpgradedAgain()
    {
        var previous = (await Release.GetAsync(Release.Last)).Rasd;
        cluster.Nodes.ToList().ForEach(node => node.Around = previous);
        await cluster.StartAsync();
        await ReportEverywhereAsync();
        await UpgradeAsync(cluster[1]);
        await ReportEverywhereAsync();
        var attach = new AttachLogRequest
        {
            Incident = (await cluster[1].IncidentsAsync())![0].Id,
            Name = "dmesg",
            Text = SampleCrash.Log(pid: 11),
        };
        await cluster[1].Texts.AttachLogAsync(attach);

        (await cluster[1].StopAsync()).ShouldBe(0);
        cluster[1].Around = previous;
        await cluster.StartAsync(cluster[1]);
        await ReportEverywhereAsync();

        // The last release can read what the upgraded member has stored and sent.
        var attachments = (await cluster[1].IncidentAsync(attach.Incident))!.Attachments;
        attachments.Count.ShouldBe(2);
        foreach (
            var (node, attachment) in cluster.Nodes.SelectMany(_ => attachments, static (node, one) => (node, one))
        )
        {
            var found = await node.Texts.GetTextAsync(new() { Sha256 = attachment.Sha256, LocalOnly = true });
            found.Text.Length.ShouldBe((int)attachment.Size);
        }

        await UpgradeAsync(cluster[1]);
        await ReportEverywhereAsync();
    }

    [Fact(Explicit = true)]
    public async Task EarlierRelease_IsRefusedWithAdvice_AndJoinsOnceItIsUpgraded()
    {
        var previous = (await Release.GetAsync("0.4.0")).Rasd;
        cluster.Nodes.ToList().ForEach(node => node.Around = previous);
        await cluster.StartAsync();
        await ReportEverywhereAsync();

        foreach (var node in cluster.Nodes.Take(2))
        {
            (await node.StopAsync()).ShouldBe(0);
            node.Around = [];
            node.Start();
        }

        await StatusShowsAsync($"features level {Last}; level {Current} is held back by n3");
        await StatusShowsAsync($"n3 runs a release before {Release.Last}", "--links");
        await UpgradeAsync(cluster[3]);
        await StatusShowsAsync($"features level {Current}\n");
        await ReportEverywhereAsync();
    }

    private async Task UpgradeAsync(RealNode node)
    {
        (await node.StopAsync()).ShouldBe(0);
        node.Around = [];
        node.Start();
        await cluster.MasterAsync();
    }

    private async Task FailOverFromAsync(RealNode master)
    {
        await cluster.UntilAsync($"{master.Name} is master", async () =>
        {
            await Rasctl.RunAsync(cluster.TopologyPath, "transfer", "--to", master.Name);
            return await cluster.MasterAsync() == master;
        });
        await ReportEverywhereAsync();
        master.Kill();
        await ReportEverywhereAsync();
        master.Start();
        await cluster.MasterAsync();
    }

    /// <summary>Each live node reports an event and gets its ack; then each has every event so far, once.</summary>
    private async Task ReportEverywhereAsync()
    {
        foreach (var node in cluster.Live)
        {
            var reply = await node.Programs.ReportAsync(
                new ReportRequest
                {
                    Kind = EventKind.MemoryFault,
                    WindowMs = 60_000,
                    Text = $"event {reported++}",
                }
            );
            reply.Verdict.ShouldBe(Verdict.Recorded);
        }

        var expected = Enumerable.Range(0, reported).Select(number => $"event {number}");
        foreach (var node in cluster.Live)
        {
            await cluster.UntilAsync($"{node.Name} has {reported} acked events", async () =>
                await node.IncidentsAsync() is { } incidents
                && incidents.All(incident => incident.AckedCount == 1)
                && incidents.Select(incident => incident.Reports[0].Text).SequenceEqual(expected)
            );
        }
    }

    private Task StatusShowsAsync(string text, params string[] options) =>
        cluster.UntilAsync($"the status shows {text}", async () =>
            (await Rasctl.RunAsync(cluster.TopologyPath, ["status", "--node", "n1", .. options])).Out.Contains(text)
        );
}
