using ClusterRas.Evidence.DumpAnalysis;
using ClusterRas.Evidence.Tests.Dumps;

namespace ClusterRas.Evidence.Tests.DumpAnalysis;

public sealed class DumpAnalyzerTests : IDisposable
{
    private const string OfN1 = "n1-202601020304";
    private const string OfN2 = "n2-202601020304";

    private readonly DumpFixture site = new();
    private readonly List<string> analyzed = [];
    private AnalysisResult result = new(true, "Panicked in f", "report");
    private string? throwsFor;
    private Action? onAnalyzed;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private IEnumerable<string> States =>
        site.Written.Where(entry => entry.Attachment.Type == "analysis").Select(entry => entry.Attachment.State);

    public void Dispose() => site.Dispose();

    [Fact]
    public async Task EachCompleteDump_IsAnalyzedOnce_NewestFirst_OneAtATime()
    {
        site.Crash(0);
        site.Crash(1);
        site.Crash(2);
        site.Write("n0-202601020304/vmcore-incomplete", new byte[100]);
        var older = site.Write($"{OfN1}/vmcore", new byte[100], at: -5);
        var newer = site.Write($"{OfN2}/vmcore", new byte[100]);
        using var first = await StartAsync();
        using var second = await StartAsync();

        await first.DrainAsync(Stop);
        await second.DrainAsync(Stop);
        await first.DrainAsync(Stop);

        analyzed.ShouldBe([newer, older]);
        States.ShouldBe(["running", "complete", "running", "complete"]);
    }

    [Fact]
    public async Task AnAnalysisThatARestartInterrupted_IsMarked_AndNotRepeated()
    {
        var incident = site.Crash(1);
        site.Write($"{OfN1}/vmcore", new byte[100]);
        using var before = await StartAsync();
        (await before.RequestAsync(incident, OfN1, Stop)).ShouldBeNull();
        await before.MarkInterruptedAsync(Stop);
        States.ShouldBe(["running"]);

        using var after = await StartAsync();
        await after.MarkInterruptedAsync(Stop);
        await after.DrainAsync(Stop);

        analyzed.ShouldBeEmpty();
        States.ShouldBe(["running", "stalled"]);
        site.Written[^1].Attachment.Summary.ShouldEndWith($"rasctl events analyze {incident}");
    }

    [Fact]
    public async Task TwoRequests_ShareOneRun_WhoseFailureKeepsTheEarlierReport()
    {
        var incident = site.Crash(1);
        site.Write($"{OfN1}/vmcore", new byte[100]);
        using var analyzer = await StartAsync();
        await analyzer.DrainAsync(Stop);
        await site.AttachAsync(incident, site.Written[^1].Attachment with { Sha256 = "digest" }, null, Stop);
        result = new(false, "Stopped", "half a report");

        (await analyzer.RequestAsync(incident, OfN1, Stop)).ShouldBeNull();
        (await analyzer.RequestAsync(incident, OfN1, Stop)).ShouldBeNull();
        await analyzer.DrainAsync(Stop);

        analyzed.Count.ShouldBe(2);
        var (_, last, text) = site.Written[^1];
        (last.State, last.Summary, last.Sha256).ShouldBe(("failed", "Stopped. The earlier report is kept", "digest"));
        text.ShouldBeNull();
    }

    [Theory]
    [InlineData(null, "has no vmcore")]
    [InlineData("vmcore-incomplete", "still being saved")]
    [InlineData("vmcore.flat", "vmcore.flat is truncated after 32 bytes")]
    public async Task WithoutACompleteDump_ARequestIsRefused(string? file, string expected)
    {
        var incident = site.Crash(1);
        site.Write(file is null ? "other" : $"{OfN1}/{file}", [.. "makedumpfile"u8, .. new byte[20]]);
        using var analyzer = await StartAsync();
        await analyzer.DrainAsync(Stop);

        AnalysisTarget.Of((await site.ViewAsync(Stop)).State.Incidents[incident], out var reason).ShouldBeNull();
        reason.ShouldContain(expected);
        analyzed.ShouldBeEmpty();
    }

    [Fact]
    public async Task AnAnalysisThatThrows_IsMarked_AndTheRestartedWorkerTakesTheNext()
    {
        site.Crash(1);
        site.Crash(2);
        var older = site.Write($"{OfN1}/vmcore", new byte[100], at: -5);
        var newer = throwsFor = site.Write($"{OfN2}/vmcore", new byte[100]);
        using var analyzer = await StartAsync();
        await Should.ThrowAsync<FormatException>(analyzer.RunAsync(Stop));
        await analyzer.MarkInterruptedAsync(Stop);
        States.ShouldBe(["running", "stalled"]);

        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        end.CancelAfter(TimeSpan.FromSeconds(20));
        onAnalyzed = end.Cancel;
        await Should.ThrowAsync<OperationCanceledException>(analyzer.RunAsync(end.Token));

        analyzed.ShouldBe([newer, older]);
    }

    private async Task<DumpAnalyzer> StartAsync()
    {
        var analyzer = new DumpAnalyzer(new("/python", "nobody", [], 1, 256), site, (_, _, _, _) => { }, site)
        {
            Analyze = (core, _, _) =>
            {
                analyzed.Add(core);
                onAnalyzed?.Invoke();
                return core == throwsFor ? throw new FormatException() : result;
            },
        };
        await site.PollAsync(site.Watch(analyzer: analyzer));
        return analyzer;
    }
}
