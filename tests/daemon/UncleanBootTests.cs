namespace ClusterRas.Daemon.Tests;

/// <summary>All nodes go down together, so that none can report or miss another.</summary>
[Collection<Serial>]
public sealed class UncleanBootTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);
    private readonly Receiver receiver = new();

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task CrashedNodes_GetIncidentsWithTheirEvidence_AndNoHandlerRuns()
    {
        var (dumped, reset, stopped) = (cluster[1], cluster[2], cluster[3]);
        var store = Directory.CreateDirectory(Path.Combine(cluster.Folder, "crash"));
        var channels = Path.Combine(cluster.Folder, "notifications.json");
        await File.WriteAllTextAsync(
            channels,
            $$"""{"version":1,"channels":[{"name":"pager","webhook":"{{receiver.Address}}/pager"}]}"""
        );
        dumped.Options.AddRange(["--dump-dir", store.FullName, "--handler", "fence:panic+silent:20000=/bin/true"]);
        reset.Options.Add($"--watchdog-sysfs={cluster.Folder}/sys");
        cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--notifications", channels]));
        await cluster.StartAsync();
        await cluster.UntilAsync("the handler is declared and every boot is noted", async () =>
            await dumped.StatusAsync() is { Handlers.Count: 1, FeatureLevel.Level: >= 5 }
            && cluster.Nodes.All(node =>
                new FileInfo(Path.Combine(node.Data, "boots")) is { Exists: true, Length: > 0 }
            )
        );

        await stopped.StopAsync();
        dumped.Kill();
        reset.Kill();
        var dump = store.CreateSubdirectory($"n1-{DateTime.UtcNow:yyyy-MM-dd-HH:mm:ss}").FullName;
        await File.WriteAllTextAsync($"{dump}/vmcore-dmesg.txt", SampleCrash.Log(pid: 11));
        await File.WriteAllTextAsync($"{dump}/vmcore", "KDUMP   and the rest of it");
        await File.WriteAllTextAsync(
            $"{Directory.CreateDirectory($"{cluster.Folder}/sys/watchdog0").FullName}/bootstatus",
            "32\n"
        );
        cluster.Nodes.ToList().ForEach(node => node.NewBoot());
        await cluster.StartAsync();

        // A busy machine can add real silences, which then stand for the end of their boot.
        List<Incident> all = [];
        await cluster.UntilAsync("both crashes are explained and notified", async () =>
        {
            all = [.. (await dumped.Operator.ListIncidentsAsync(new(), RealNode.Soon)).Incidents];
            return Ended(dumped) is { Signature.Length: > 0 } first
                && first.Attachments.Any(one => one.Type == "dump")
                && Ended(reset) is { Cause: "watchdog reset" } second
                && new[] { first, second }.All(one =>
                    one.Notices.Any(notification => notification.Stage == NoticeStage.Sent)
                );
        });
        var found = all.FindAll(one => one.FoundAtBoot);
        found.ShouldNotBeEmpty();
        found.ShouldAllBe(one => one.Handlers.Count == 0 && one.ClosedIndex == one.Id && one.VictimNodeName != "n3");
        receiver.All.ShouldContain(one => one.Body.GetRawText().Contains("rebooted without a report"));
        var shown = await Rasctl.RunAsync(cluster.TopologyPath, "events", "show", $"{found[0].Id}", "--node", "n1");
        shown.Out.ShouldContain($"{found[0].VictimNodeName} rebooted without a report, closed: rebooted");

        Incident? Ended(RealNode node) =>
            all.Find(one => one.VictimNodeName == node.Name && one.CloseReason == CloseReason.Rebooted);
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task DisklessNodes_DoNotVote_AndTheirOutageIsRecorded()
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        var head = cluster[1];
        head.Options.Add("--vote=always");
        foreach (var node in cluster.Nodes.Skip(1))
        {
            node.Around = SmallDisk.Around(node, "size=16m");
        }

        await cluster.StartAsync();
        await cluster.UntilAsync("n1 is the only voter", async () =>
            await head.StatusAsync() is { FeatureLevel.Level: >= 5 } status
            && status.Members.Where(one => one.Voter).Select(one => one.NodeName).SequenceEqual(["n1"])
        );
        await cluster.SaidAsync(cluster[2], "is on tmpfs");

        await head.StopAsync();
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
            node.NewBoot();
        }

        (await cluster.StartAsync()).ShouldBe(head);
        await cluster.UntilAsync("both diskless boots have an incident", async () =>
            (await head.Operator.ListIncidentsAsync(new(), RealNode.Soon))
                .Incidents.Where(one => one.CloseReason == CloseReason.Rebooted)
                .Select(one => one.VictimNodeName)
                .Order()
                .SequenceEqual(["n2", "n3"])
        );
    }

    public void Dispose()
    {
        cluster.Dispose();
        receiver.Dispose();
    }
}
