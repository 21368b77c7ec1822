using System.Text.Json;

namespace ClusterRas.Daemon.Tests;

/// <summary>One machine's wall clock is wrong: nothing is decided by it, and whoever reads times is told.</summary>
public sealed class WrongClockTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    public void Dispose() => cluster.Dispose();

    [Theory]
    [InlineData(-40)]
    [InlineData(40)]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task ServerWhoseClockIsOffByLessThanAMinute_TakesCommands(int seconds)
    {
        Assert.SkipWhen(WrongClock.Absence is not null, WrongClock.Absence ?? "");
        await cluster.StartAsync();
        var master = await cluster.MasterAsync();
        var wrong = cluster.Nodes.Last(node => node != master);
        (await wrong.StopAsync()).ShouldBe(0);
        wrong.Around = WrongClock.Around(TimeSpan.FromSeconds(seconds));
        await cluster.StartAsync(wrong);

        foreach (var asked in cluster.Nodes)
        {
            await asked.Inventory.QuarantineNodesAsync(new() { Hosts = asked.Name }, RealNode.Soon);
            var run = await Rasctl.RunAsync(cluster.TopologyPath, "nodes", "release", asked.Name, "--node", asked.Name);
            run.Status.ShouldBe(0, run.Error);
        }
    }

    [Theory]
    [InlineData(90, "90 s ahead")]
    [InlineData(-7200, "2 h behind")]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task WrongClock_IsReportedByEveryNode_AndItsOwnTimesCanBeReadByTheMasters(int seconds, string words)
    {
        Assert.SkipWhen(WrongClock.Absence is not null, WrongClock.Absence ?? "");
        await cluster.StartAsync();
        var master = await cluster.MasterAsync();
        var wrong = cluster.Nodes.Last(node => node != master);
        (await wrong.StopAsync()).ShouldBe(0);
        wrong.Around = WrongClock.Around(TimeSpan.FromSeconds(seconds));
        wrong.Start();

        using var client = new HttpClient();
        foreach (var asked in cluster.Nodes)
        {
            await cluster.UntilAsync($"{asked.Name} says whose clock is wrong", async () =>
                await DifferencesAsync(client, asked)
                == $"Clocks differ from the master ({master.Name}): {wrong.Name} {words}"
            );
            (await AheadOfMasterAsync(client, asked)).ShouldBe(asked == wrong ? seconds * 1000 : 0);
        }

        // It takes part all the same.
        await cluster.AckedAsync(
            wrong.Kernel.Tell(RealCluster.Panic(cluster.Nodes.First(node => node != wrong && node != master).Number))
        );
        await cluster.SameOnAllAsync("its word", list => list.Count == 1);

        (await wrong.StopAsync()).ShouldBe(0);
        wrong.Around = [];
        wrong.Start();
        await cluster.UntilAsync("all agree", async () => await DifferencesAsync(client, master) == "");
    }

    [Theory]
    [InlineData(2, "120 min ahead of")]
    [InlineData(-2, "120 min behind")]
    public async Task OutvotedMaster_DatesIncidentsAndActions_AndJudgesMaintenance_ByTheMajority(
        int hours,
        string words
    )
    {
        Assert.SkipWhen(WrongClock.Absence is not null, WrongClock.Absence ?? "");
        var wrong = cluster[1];
        wrong.Around = WrongClock.Around(TimeSpan.FromHours(hours));
        if (await cluster.StartAsync() != wrong)
        {
            await RunAsync("transfer", "--to", wrong.Name);
        }

        await cluster.UntilAsync("the master knows that its clock is wrong", async () =>
            (await Rasctl.RunAsync(cluster.TopologyPath, "--node", wrong.Name, "health")).Out is var health
            && health.Contains($"the clock of {wrong.Name} is {words}", StringComparison.Ordinal)
            && !health.Contains("no majority", StringComparison.Ordinal)
        );
        await RunAsync("maintenance", "n2", "--for", "1h", "--why", "firmware");
        await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Panic(3)));

        var list = await wrong.Operator.ListIncidentsAsync(new ListIncidentsRequest(), RealNode.Soon);
        ShouldBeRecent(list.Incidents.Single(incident => incident.Kind == EventKind.Panic).OpenedUnixMs);
        var entries = await wrong.Operator.ListActsAsync(new ListActsRequest(), RealNode.Soon);
        ShouldBeRecent(entries.Acts.Single(entry => entry.Why == "firmware").SaidUnixMs);
        (await wrong.StatusAsync())!.MuteCount.ShouldBe(1u);
        using var client = new HttpClient();
        await cluster.UntilAsync("n2 goes by the majority", async () =>
            await AheadOfMasterAsync(client, cluster[2]) == 0
        );

        async Task RunAsync(params string[] arguments)
        {
            var run = await Rasctl.RunAsync(cluster.TopologyPath, ["--node", wrong.Name, .. arguments]);
            run.Status.ShouldBe(0, run.Error);
        }

        static void ShouldBeRecent(ulong unixMs) =>
            DateTimeOffset
                .FromUnixTimeMilliseconds((long)unixMs)
                .ShouldBe(DateTimeOffset.UtcNow, TimeSpan.FromMinutes(10));
    }

    private static async Task<string?> DifferencesAsync(HttpClient client, RealNode node) =>
        (await client.ViewAsync(node, "overview")).GetProperty("clockDifferences").GetString();

    private static async Task<long?> AheadOfMasterAsync(HttpClient client, RealNode node)
    {
        var ahead = (await client.ViewAsync(node, "age")).GetProperty("aheadOfMasterMs");
        return ahead.ValueKind == JsonValueKind.Null ? null : ahead.GetInt64();
    }
}
