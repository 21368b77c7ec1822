namespace ClusterRas.Daemon.Tests;

/// <summary>A real rasd under valid and invalid OTEL_* variables.</summary>
public sealed class OtelVariableTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 1);
    private readonly HttpStub collector = new();

    private string Url => $"http://{collector.Authority}";

    public void Dispose()
    {
        cluster.Dispose();
        collector.Dispose();
    }

    [Fact]
    public async Task SignalVariablesWin_AndInvalidValuesAreIgnored()
    {
        string[] invalid =
        [
            "EXPORTER_OTLP_HEADERS=x-k=a%2Cb, s3cret,a b=c,x-n=%0A,x-e=YQ==,",
            "BSP_MAX_QUEUE_SIZE=0",
            "BSP_SCHEDULE_DELAY=-1",
            "METRIC_EXPORT_TIMEOUT=-5",
            "EXPORTER_OTLP_TIMEOUT=10s",
            "EXPORTER_OTLP_TRACES_TIMEOUT=0",
            "ATTRIBUTE_VALUE_LENGTH_LIMIT=-1",
            "SDK_DISABLED=yes",
            "TRACES_EXPORTER=otpl",
        ];
        await StartAsync([
            .. invalid,
            $"EXPORTER_OTLP_ENDPOINT={Url}/base/",
            $"EXPORTER_OTLP_METRICS_ENDPOINT={Url}/own",
            "EXPORTER_OTLP_METRICS_HEADERS=x-m=1",
            "EXPORTER_OTLP_METRICS_COMPRESSION=gzip",
            "BSP_MAX_EXPORT_BATCH_SIZE=99999",
            "SERVICE_NAME=renamed",
        ]);

        var traces = await RequestAsync("/base/v1/traces");
        traces.Head.Where(line => line is ['x', '-', ..]).ShouldBe(["x-k: a,b", "x-e: YQ=="]);
        traces.Body.ShouldContain("renamed");
        var metrics = await RequestAsync("/own");
        metrics.Head.Where(line => line is ['x', '-', ..]).ShouldBe(["x-m: 1"]);
        metrics.Head.ShouldContain("Content-Encoding: gzip");
        foreach (var variable in invalid)
        {
            await cluster.SaidAsync(cluster[1], $"invalid value in OTEL_{variable.Split('=')[0]};");
        }

        collector.Answer = _ => "401 No";
        await cluster.SaidAsync(cluster[1], $"Cannot export metrics to {collector.Authority}: HTTP 401");
        collector.Answer = _ => "200 OK";
        await cluster.SaidAsync(cluster[1], "otlp.resumed");
        cluster[1].HasSaid("s3cret").ShouldBeFalse();
    }

    [Theory]
    [InlineData("METRICS_EXPORTER=None", "rasd.stopped")]
    [InlineData(
        "EXPORTER_OTLP_METRICS_ENDPOINT=not a url",
        "Not exporting metrics: OTEL_EXPORTER_OTLP_METRICS_ENDPOINT"
    )]
    [InlineData("EXPORTER_OTLP_METRICS_CERTIFICATE=/nonexistent/ca.pem", "cannot read /nonexistent/ca.pem")]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task MetricsOffOrBroken_LeaveTracesAndTheDaemonRunning(string variable, string logged)
    {
        await StartAsync([$"EXPORTER_OTLP_ENDPOINT={Url}", variable]);

        await RequestAsync("/v1/traces");
        (await cluster[1].StopAsync()).ShouldBe(0);
        await cluster.SaidAsync(cluster[1], logged);
        collector.Requests.ShouldAllBe(request => request.Head[0] == "POST /v1/traces HTTP/1.1");
    }

    [Fact]
    public async Task ValueThatTheSdkRefuses_IsLogged_AndLeavesMetricsAndTheDaemonRunning()
    {
        await StartAsync([$"EXPORTER_OTLP_ENDPOINT={Url}/v1/metrics", $"BSP_MAX_QUEUE_SIZE={int.MaxValue}"]);

        await RequestAsync("/v1/metrics");
        await cluster.SaidAsync(cluster[1], "Not exporting traces: ");
        (await cluster[1].StopAsync()).ShouldBe(0);
    }

    private async Task StartAsync(string[] variables)
    {
        cluster[1].Around =
        [
            "/usr/bin/env",
            "OTEL_EXPORTER_OTLP_PROTOCOL=HTTP/protobuf",
            "OTEL_METRIC_EXPORT_INTERVAL=100",
            .. variables.Select(variable => $"OTEL_{variable}"),
        ];
        await cluster.StartAsync();
        await cluster.AckedAsync(cluster[1].Kernel.Tell(RealCluster.Panic(1)));
    }

    private Task<StubRequest> RequestAsync(string path) =>
        cluster.UntilAsync($"a POST to {path}", () =>
            Task.FromResult(collector.Requests.FirstOrDefault(request => request.Head[0] == $"POST {path} HTTP/1.1"))
        );
}
