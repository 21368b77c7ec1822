using System.Text.Json;
using ClusterRas.Ctl.Commands.Events;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

public sealed class EventFilterTests
{
    [Fact]
    public async Task FleetEvents_WithAnImpossibleSignature_IsRefused()
    {
        var run = await Run.OfAsync("fleet", "events", "--signature", "0x3c0c");

        run.ExitCode.ShouldBe(2);
        run.Error.ShouldContain("--signature takes up to 16 hex digits without 0x, not \"0x3c0c\"");
    }

    [Theory]
    [InlineData("--since|2h", "250 249 248", false)]
    [InlineData("--since|1h30m", "250 249", false)]
    [InlineData("--since|-1h|--until|now", "250 249", false)]
    [InlineData("--since|90 minutes ago", "250 249", false)]
    [InlineData("--since|2026-11-20 11:00:00.000Z", "250 249", false)]
    [InlineData("--since|2026-11-20 11:00:00 UTC", "250 249", false)]
    [InlineData("--since|2026-11-20T19:00:00.000000000+08:00", "250 249", false)]
    [InlineData("--since|today|--until|2026-11-20 01:00", "239 238", false)]
    [InlineData("--since|yesterday|--until|2026-11-19 00:30", "214", false)]
    [InlineData("--until|10d|--count|2", "10 9", true)]
    [InlineData("--kind|panic", "201 101 1", false)]
    [InlineData("--kind|panic|--count|2", "201 101", true)]
    [InlineData("--kind|panic|--count|2|--since|999999999w", "201 101", false)]
    [InlineData("--kind|panic|--kind|reboot|--until|2d|--count|2", "202 201", true)]
    [InlineData("--signature|ab", "201 101 1", false)]
    [InlineData("--signature|ab10", "101", false)]
    [InlineData("--kind|oom", "", false)]
    public async Task Filters_ApplyAcrossPages(string options, string ids, bool more)
    {
        using var json = JsonDocument.Parse((await ListAsync(options)).Out);

        string.Join(
                ' ',
                json.RootElement.GetProperty("incidents")
                    .EnumerateArray()
                    .Select(incident => incident.GetProperty("id"))
            )
            .ShouldBe(ids);
        json.RootElement.GetProperty("more").GetBoolean().ShouldBe(more);
    }

    [Theory]
    [InlineData("--since|1h", 0, "skipped 1 without a recorded time")]
    [InlineData("--since|1h|--until|2h", 2, "--since is later than --until")]
    [InlineData("--since|01/02/2026", 2, "--since takes an age")]
    [InlineData("--since|1 month ago", 2, "--since takes an age")]
    [InlineData("--until|2026-02-30", 2, "--until takes an age")]
    [InlineData("--until|", 2, "--until")]
    [InlineData("--job|", 2, "--job is empty")]
    [InlineData("--job|1,2", 2, "--job takes one job")]
    [InlineData("--job|15_[1-3]", 2, "give only its number")]
    [InlineData("--kind|crash", 2, "'panic'")]
    public async Task SkippedIncidentsAndBadValues_AreExplained(string options, int exitCode, string message)
    {
        var run = await ListAsync(options);

        run.ExitCode.ShouldBe(exitCode);
        run.Error.ShouldContain(message);
    }

    [Theory]
    [InlineData("12.0", "12")]
    [InlineData("12.batch", "12")]
    [InlineData("15_2.extern", "15_2")]
    [InlineData("11+0.3", "11+0")]
    [InlineData("12.service", "12.service")]
    public void Step_StandsForItsJob(string text, string job) => JobArgument.Parse(text).ShouldBe(job);

    /// <summary>One incident per hour until now. Every hundredth is a panic, and the first has no time.</summary>
    private static async Task<Run> ListAsync(string options)
    {
        await using var node = await FakeNode.StartAsync(Samples.Status("n01"));
        for (var id = 250; id > 0; id--)
        {
            var incident = Samples.Drill((ulong)id);
            incident.Kind = id % 100 == 1 ? EventKind.Panic : EventKind.KernelReboot;
            incident.Signature = incident.Kind == EventKind.Panic ? $"ab{id:000}" : "";
            incident.OpenedUnixMs = (ulong)new StoppedClock().GetUtcNow().AddHours(id - 250).ToUnixTimeMilliseconds();
            node.Incidents.Add(incident);
        }

        node.Incidents[^1].ClearOpenedUnixMs();
        return await Run.OfAsync(["events", "list", "--json", "--address", $"{node.Address}", .. options.Split('|')]);
    }
}
