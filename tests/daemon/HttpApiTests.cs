using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterRas.Tests;

namespace ClusterRas.Daemon.Tests;

/// <summary>Every reply that these tests get is checked against schemas/openapi.json.</summary>
public sealed partial class HttpApiTests
{
    private readonly HashSet<string> answered = [];

    [Fact]
    public async Task EveryOperation_AnswersLikeRasctl_NeedsItsRole_AndRefusesSlips()
    {
        using var cluster = new RealCluster(3);
        await File.WriteAllTextAsync(Path.Combine(cluster.Folder, "n1.log"), "login:\n");
        cluster[1].Options.AddRange(["--doctor-root", cluster.Folder, "--conman-logs", cluster.Folder]);
        var tls = await TlsFiles.StartAsync(cluster);
        using var nobody = Client(cluster[1], tls, token: null);
        using var viewer = Client(cluster[1], tls, await tls.TokenAsync("vera", "viewer"));
        using var ops = Client(cluster[1], tls, await tls.TokenAsync("otto", "operator"));
        await cluster.UntilAsync("the feature level is raised", async () =>
            await cluster[1].StatusAsync() is { FeatureLevel: { Level: > 0 } level } && level.Level == level.Supported
        );

        // The other two operations on a session read no body. SharedAccessTests has them.
        string[] ofSession = ["POST /session", "DELETE /session"];
        foreach (var (name, operation) in OpenApiFile.Operations.ExceptBy(ofSession, one => one.Key))
        {
            var (path, isAction) = (Placeholder().Replace(name.Split(' ')[1], "1"), name[0] == 'P');
            var (slip, body) = isAction ? (path, """{"nonsense": 1}""") : ($"{path}?nonsense=1", null);
            await RefusedAsync(nobody, slip, body, 401, "required");
            var needsOperator = (string?)operation["x-role"] == "operator";
            await RefusedAsync(viewer, slip, body, needsOperator ? 403 : 400, needsOperator ? "operator" : "nonsense");
            await RefusedAsync(ops, slip, body, 400, "unknown parameter \"nonsense\"");
        }

        await RefuseSlipsAsync(ops);
        ((string?)(await CallAsync(ops, "/commands/a%2Fb"))["result"]).ShouldBe("pending");
        (await CallAsync(viewer, "/audit"))["acts"]!.AsArray().ShouldBeEmpty();

        await ActAsync(ops);
        var id = await CrashAsync(cluster, tls);
        await FilterAndPageAsync(cluster, viewer, id);
        await TriageAsync(cluster, tls, ops, id);
        await CallAsync(ops, $"/incidents/{id}/close", """{"why": "known"}""");
        Column(await CallAsync(ops, "/audit?count=1"), "acts", "why").ShouldBe("known");
        var until = $"{DateTime.UtcNow.AddSeconds(-1):s}Z";
        (string Path, string Command)[] reads =
        [
            ("/health", "health"),
            ("/status?links=true", "status --links"),
            ("/nodes?label=rack%3Dr1", "nodes --label rack=r1"),
            ("/conditions", "nodes conditions"),
            ("/outages", "nodes out"),
            ("/incidents", "events list"),
            ($"/incidents/{id}", $"events show {id}"),
            ("/mutes", "mute list"),
            ("/issues", "issues"),
            ("/audit", "audit"),
            ("/audit?since=1h&search=fans", "audit --since 1h --search fans"),
            ("/incidents?search=panicked", "events list --search panicked"),
            ("/crashes", "events crashes"),
            ("/refused-joins", "nodes refused"),
            ("/scheduler", "scheduler status"),
            ($"/stats?until={until}", $"stats --until {until}"),
        ];
        foreach (var (path, command) in reads)
        {
            // The cluster goes on recording between the two calls.
            await cluster.UntilAsync($"{path} equals rasctl {command}", async () =>
            {
                var run = await Rasctl.RunAsync(
                    cluster.TopologyPath,
                    [.. command.Split(' '), "--json", "--node", "n1", "--credentials", tls.Admin, "--timeout=60000"]
                );
                return Steady(await CallAsync(viewer, path)) == Steady(JsonNode.Parse(run.Out)!);
            });
        }

        foreach (
            var path in (string[])
                [
                    "/heat-map",
                    "/nodes/n3/history",
                    "/nodes/n1/configuration",
                    "/nodes/n1/serial",
                    "/readiness?node=n1",
                    "/topology",
                    "/session",
                    "/sentry/monitor",
                ]
        )
        {
            await CallAsync(viewer, path);
        }

        await RefusedAsync(viewer, "/nodes?is=fine", null, 400, "one of down, quarantined");
        await RefusedAsync(viewer, "/fleet", null, 404, "needs the etcd back end");
        await RefusedAsync(viewer, "/sentry", null, 409, "sysSentry");
        await RefusedAsync(viewer, "/nodes/n9/power", null, 404, "n9");
        await ReadTextsAsync(viewer, id);
        string[] needMore = ["GET /fleet", "GET /fleet/incidents", "GET /sentry", "GET /nodes/{name}/power"];
        string[] notJson = ["GET /stream", "GET /attachments/{sha256}"];
        answered.ShouldBe(
            OpenApiFile.Operations.Keys.Except([.. ofSession, .. needMore, .. notJson]),
            ignoreOrder: true
        );
        (await viewer.GetStringAsync("/api/v1/openapi.json")).ShouldBe(OpenApiFile.Text);

        cluster[2].Kill();
        cluster[3].Kill();
        await cluster.UntilAsync("n1 has no master", async () => (await CallAsync(viewer, "/mutes"))["age_ms"] is null);
        await Task.WhenAll(
            RefusedAsync(viewer, "/incidents/999999", null, 503, "may not be final"),
            RefusedAsync(ops, "/nodes/release", """{"hosts": "n2"}""", 503, "nothing was changed"),
            RefusedAsync(ops, "/maintenance", """{"hosts": "n2", "for": "1h"}""", 503, "nothing was changed")
        );
    }

    [Fact]
    public async Task WithoutTls_ReadsWork_AndActionsAreRefused()
    {
        using var cluster = new RealCluster(1);
        await cluster.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.BaseAddress = new($"http://{cluster[1].Node.Dies[0].Grpc}");

        await RefusedAsync(http, "/maintenance", """{"hosts": "n1", "for": "1h"}""", 403, "need TLS");

        // The server will not read this body, so the next request must not use the connection.
        using var body = new StringContent("{}");
        using var refused = await http.PostAsync("/api/v1/maintenance", body);
        refused.Headers.ConnectionClose.ShouldBe(true);
        (await CallAsync(http, "/mutes"))["mutes"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task ManualPage_Runs()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/curl") && File.Exists("/usr/bin/jq"), "needs Debian's curl and jq");
        using var cluster = new RealCluster(3);
        var tls = await TlsFiles.InitAsync(cluster, "cluster");
        cluster.Nodes.ToList().ForEach(tls.Enable);
        await cluster.StartAsync();
        await CrashAsync(cluster, tls);
        var page = TutorialTests.Page("reference/http-api.md");
        var script = string.Concat(TutorialTests.Blocks(page, "sh"))
            .Replace("n1:7400", $"{cluster[1].Node.Dies[0].Grpc}", StringComparison.Ordinal);
        const string Prelude = """exec 2>&1; cd "$1"; export no_proxy='*'; rasctl() { "$0" "$@"; }""";

        var run = await Command.RunAsync([
            "bash",
            "-euo",
            "pipefail",
            "-c",
            $"{Prelude}\n{script}",
            Path.GetFullPath(Programs.Rasctl),
            cluster.Folder,
        ]);

        TestContext.Current.TestOutputHelper!.WriteLine(run.Output);
        run.ExitCode.ShouldBe(0);
        string[] unprinted = ["[\"n1\",\"n2\"]", "n3: BUG: kernel NULL pointer", "example_poll+0x114", "{\"ended\":"];
        foreach (var expected in TutorialTests.Blocks(page, "text").Concat(unprinted))
        {
            run.Output.ShouldContain(expected, Case.Sensitive);
        }

        run.Output.Split("{\"error\":").Length.ShouldBe(3, "only the two examples of errors fail");
    }

    private static HttpClient Client(RealNode node, TlsFiles tls, string? token)
    {
        var http = new HttpClient(tls.Handler(null)) { BaseAddress = new($"https://{node.Node.Dies[0].Grpc}") };
        http.DefaultRequestHeaders.Authorization = token is null ? null : new("Bearer", token);
        return http;
    }

    private static async Task<string> CrashAsync(RealCluster cluster, TlsFiles tls)
    {
        var id = await SampleCrash.PanicAsync(cluster, cluster[3]);
        await tls.RunAsync(
            "events",
            "attach",
            id,
            SampleCrash.Save(cluster, 1),
            "--credentials",
            tls.Admin,
            "--node",
            "n1",
            "--timeout=60000"
        );
        return id;
    }

    private static string Steady(JsonNode reply) => Changing().Replace(reply.ToJsonString(), "");

    private static string Column(JsonNode reply, string list, string field) =>
        string.Join(' ', reply[list]!.AsArray().Select(item => item![field]));

    private static async Task<(int Status, string Json)> SendAsync(HttpClient http, string path, string? body)
    {
        using var content = new StringContent(body ?? "", Encoding.UTF8, "application/json");
        using var reply = await (
            body is null ? http.GetAsync($"/api/v1{path}") : http.PostAsync($"/api/v1{path}", content)
        );
        reply.Content.Headers.ContentType?.MediaType.ShouldBe("application/json", path);
        return ((int)reply.StatusCode, await reply.Content.ReadAsStringAsync());
    }

    private static async Task RefusedAsync(HttpClient http, string path, string? body, int status, string reason)
    {
        var reply = await SendAsync(http, path, body);
        reply.Status.ShouldBe(status, $"{path} {body}: {reply.Json}");
        reply.Json.ShouldFit(OpenApiFile.Named("Error"));
        ((string)JsonNode.Parse(reply.Json)!["message"]!).ShouldContain(reason);
    }

    private static async Task RefuseSlipsAsync(HttpClient ops)
    {
        (string Path, string? Body, int Status, string Reason)[] slips =
        [
            ("/node", null, 404, "no path"),
            ("/node", "{}", 404, "no path"),
            ("/maintenance", null, 405, "only POST"),
            ("/health", "{}", 405, "only GET"),
            ("/nodes?hosts=", null, 400, "hosts is empty"),
            ("/nodes?hosts=n9", null, 404, "n9"),
            ("/incidents?hosts=n1,n9", null, 404, "n9"),
            ("/nodes?label=rack", null, 404, "no node has the label"),
            ("/conditions?type=oosp", null, 404, "did you mean \"oops\"?"),
            ("/nodes?hosts=n[1", null, 400, "invalid host list"),
            ("/nodes?hosts=n1&hosts=n2", null, 400, "one value"),
            ("/nodes?state=paniced", null, 400, "did you mean panicked?"),
            ("/nodes?count=1001", null, 400, "1 to 1000"),
            ("/conditions?critical", null, 400, "unknown parameter"),
            ("/incidents?since=soon", null, 400, "since takes"),
            ("/incidents?since=1h&until=2h", null, 400, "later than"),
            ("/incidents?signature=XYZ", null, 400, "16 hex digits"),
            ("/incidents?signature=0x3c0c", null, 400, "without 0x"),
            ("/incidents?signature=0123456789abcdef0", null, 400, "16 hex digits"),
            ("/incidents/x", null, 400, "id takes"),
            ("/incidents/999999", null, 404, "no incident"),
            ("/mutes", """{"for": "1h"}""", 400, "either hosts"),
            ("/mutes", """{"for": "1h", "all": true, "hosts": "n1"}""", 400, "either hosts"),
            ("/mutes", """{"for": "1h", "all": true, "kinds": []}""", 400, "kinds is empty"),
            ("/maintenance", """{"for": "1h", "hosts": null}""", 400, "hosts is empty"),
            ("/maintenance", """{"for": "1h", "hosts": ","}""", 400, "invalid host list"),
            ("/maintenance", """{"for": 60, "hosts": "n1"}""", 400, "for takes"),
            ("/maintenance", """{"for": "999999999d", "hosts": "n1"}""", 400, "366 days"),
            ("/maintenance", """{"for": "1h", "hosts": "n1", "hosts": "n2"}""", 400, "not valid JSON"),
            ("/maintenance", """{"for": "1h", "hosts": "\ud800"}""", 400, "not valid JSON"),
            ("/maintenance", "[]", 400, "JSON object"),
            ("/maintenance?hosts=n1", """{"for": "1h"}""", 400, "not in the query"),
            ("/nodes/quarantine", "{}", 400, "hosts is required"),
            ("/nodes/quarantine", """{"hosts": "n1,n9"}""", 404, "n9"),
            ("/conditions/clear", """{"hosts": "n1", "type": " "}""", 400, "type is empty"),
            ("/incidents/release", "{}", 400, "either incidents or all"),
            ("/incidents/999999/notes", """{"text": "x"}""", 404, "no incident"),
            ("/incidents/1/notes", $$"""{"text": "{{new string('x', 513)}}"}""", 400, "the limit is 512"),
            ("/issues/0123", """{"note": "x"}""", 400, "16 hex digits"),
            ("/issues/0123456789abcdef", "{}", 400, "needs a note"),
            ("/issues/0123456789abcdef", """{"note": "x", "link": "javascript:alert(1)"}""", 400, "https://"),
            ("/issues/0123456789abcdef/fixed", "{}", 404, "not a known issue"),
        ];
        foreach (var (path, body, status, reason) in slips)
        {
            await RefusedAsync(ops, path, body, status, reason);
        }

        // What a form or a script of another site can make a browser send.
        using var plain = new StringContent("""{"hosts": "n1"}""");
        using var form = await ops.PostAsync("/api/v1/nodes/quarantine", plain);
        form.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        ops.DefaultRequestHeaders.Add("Sec-Fetch-Site", "cross-site");
        await RefusedAsync(ops, "/nodes/quarantine", """{"hosts": "n1"}""", 403, "another site");
        ops.DefaultRequestHeaders.Remove("Sec-Fetch-Site");
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex("""(?<="(age_ms|heard_ago_ms|rtt_us|jitter_us|loss_permille)":)\d+""")]
    private static partial Regex Changing();

    private async Task ActAsync(HttpClient ops)
    {
        var drained = await CallAsync(ops, "/servers/n2/drain", """{"off": true}""");
        ((bool)drained["draining"]!).ShouldBeFalse();
        var all = await CallAsync(ops, "/mutes", """{"all": true, "kinds": ["oom"], "for": "1h"}""");
        (all["node"], all["kinds"]!.ToJsonString()).ShouldBe((null, """["oom"]"""));
        await CallAsync(ops, $"/mutes/{all["id"]}/end", "{}");
        var window = await CallAsync(ops, "/maintenance", """{"hosts": "n[1-3]", "for": "2h", "why": "fans"}""");
        var end = $"/mutes/{window["id"]}/end";
        await RefusedAsync(ops, end, """{"hosts": ""}""", 400, "hosts is empty");
        var part = await CallAsync(ops, end, """{"hosts": "n3"}""");
        $"{part["hosts"]} {part["remaining"]}".ShouldBe("n3 n[1-2]");
        await RefusedAsync(ops, end, """{"hosts": "n3"}""", 404, "does not cover n3");
        var mute = (await CallAsync(ops, "/mutes"))["mutes"]!.AsArray().ShouldHaveSingleItem()!;
        $"{mute["node"]} {mute["maintenance"]} {mute["by"]} {mute["why"]}".ShouldBe("n[1-2] true otto fans");

        await ChangesAsync(
            "/nodes/label",
            """{"hosts": "n[1-2]", "set": ["rack=r1"], "remove": ["spare"]}""",
            "n[1-2]"
        );
        await ChangesAsync("/nodes/quarantine", """{"hosts": "n[1-2]"}""", "n[1-2]");
        await ChangesAsync("/nodes/release", """{"hosts": "n1"}""", "n1");
        await ChangesAsync("/nodes/take", """{"label": ["rack=r1"]}""", "n2");
        await ChangesAsync("/nodes/note", """{"hosts": "n2", "ticket": "RMA-1", "due": "14d"}""", "n2");
        Column(await CallAsync(ops, "/outages?label=rack"), "outages", "ticket").ShouldBe("RMA-1");
        await ChangesAsync("/conditions/clear", """{"hosts": "n2"}""", "");
        (await CallAsync(ops, "/incidents/release", """{"all": true}"""))["released"]!.AsArray().ShouldBeEmpty();

        async Task ChangesAsync(string path, string body, string hosts) =>
            ((string?)(await CallAsync(ops, path, body))["hosts"]).ShouldBe(hosts, path);
    }

    private async Task TriageAsync(RealCluster cluster, TlsFiles tls, HttpClient ops, string id)
    {
        await CallAsync(ops, $"/incidents/{id}/notes", """{"text": "\u001b[2Jfan"}""");
        var taken = await CallAsync(ops, $"/incidents/{id}/take", "{}");
        $"{taken["owner"]} {taken["changed"]} {Column(taken, "notes", "kind")}".ShouldBe("otto true note take");
        var issue = $"/issues/{taken["signature"]}";
        await CallAsync(ops, issue, """{"note": "typo"}""");
        await CallAsync(ops, $"{issue}/remove", "{}");
        var known = await CallAsync(
            ops,
            issue,
            """{"note": "=OPS-1", "link": "https://bugs.test/1", "pages": "muted"}"""
        );
        $"{known["state"]} {known["crashes"]} {known["last_incident"]}".ShouldBe($"known 1 {id}");
        await CallAsync(ops, $"{issue}/fixed", "{}");

        var shown = await RasctlAsync("events", "show", id);
        shown.ShouldMatch(@"(?s)known +=OPS-1\s+https://bugs.test/1.*owner +otto.*otto: \\u001b\[2Jfan");
        (await RasctlAsync("events", "list")).ShouldContain("taken by otto, 1 note, fixed");
        (await RasctlAsync("stats", "--csv", "signatures")).ShouldContain(
            "\"'=OPS-1\",\"https://bugs.test/1\",\"fixed\""
        );
        var second = await Rasctl.RunAsync(
            cluster.TopologyPath,
            "events",
            "take",
            id,
            "--credentials",
            tls.Admin,
            "--timeout=60000"
        );
        second.Error.ShouldContain($"otto has taken incident {id}");

        Task<string> RasctlAsync(params string[] words) =>
            tls.RunAsync([.. words, "--credentials", tls.Admin, "--node", "n1", "--timeout=60000"]);
    }

    private async Task FilterAndPageAsync(RealCluster cluster, HttpClient viewer, string id)
    {
        var signature = await cluster.UntilAsync("the crash has a signature", async () =>
            (string?)(await CallAsync(viewer, $"/incidents/{id}"))["signature"]
        );
        Column(await CallAsync(viewer, $"/incidents?signature={signature[..6]}"), "incidents", "id").ShouldBe(id);
        Column(await CallAsync(viewer, "/incidents?kind=panic&kind=oom&since=1h"), "incidents", "id").ShouldBe(id);
        Column(await CallAsync(viewer, "/incidents?kind=panic&until=1h"), "incidents", "id").ShouldBe("");
        Column(await CallAsync(viewer, "/incidents?hosts=n2"), "incidents", "kind").ShouldBe("condition");
        Column(await CallAsync(viewer, "/crashes?since=1h"), "crashes", "signature").ShouldBe(signature);
        var acts = (await CallAsync(viewer, "/audit"))["acts"]!.AsArray();
        var since = DateTimeOffset.FromUnixTimeMilliseconds((long)acts[0]!["said_unix_ms"]!).AddSeconds(1);
        Column(await CallAsync(viewer, $"/audit?since={since.UtcDateTime:s}Z"), "acts", "act").ShouldBe("");
        (await CallAsync(viewer, "/audit?since=1h"))["acts"]!.AsArray().Count.ShouldBe(acts.Count);
        Column(await CallAsync(viewer, "/conditions?type=quarantine"), "nodes", "name").ShouldBe("n2");

        (string List, string Items, string Cursor, string Key)[] lists =
        [
            ("nodes", "nodes", "after", "name"),
            ("incidents", "incidents", "before", "id"),
            ("audit", "acts", "before", "log_index"),
        ];
        foreach (var (list, items, cursor, key) in lists)
        {
            List<JsonNode> pages = [await CallAsync(viewer, $"/{list}?count=2")];
            while ((bool)pages[^1]["more"]!)
            {
                pages.Add(await CallAsync(viewer, $"/{list}?count=2&{cursor}={pages[^1][items]![1]![key]}"));
            }

            pages.Count.ShouldBeGreaterThan(1, list);
            string.Join(' ', pages.Select(page => Column(page, items, key)))
                .ShouldBe(Column(await CallAsync(viewer, $"/{list}"), items, key));
        }
    }

    private async Task ReadTextsAsync(HttpClient viewer, string id)
    {
        var attachments = (await CallAsync(viewer, $"/incidents/{id}"))["attachments"]!.AsArray();
        var path = $"/attachments/{attachments.First(one => (string?)one!["type"] == "stack-trace")!["sha256"]}";
        var text = await viewer.GetStringAsync($"/api/v1{path}");
        text.ShouldContain("example_poll");
        (await viewer.GetStringAsync($"/api{path}")).ShouldBe(text, "release 0.5.0 documents this path");
        (await CallAsync(viewer, $"{path}/frames"))["frames"]!.ToJsonString().ShouldContain("example_poll");
        await RefusedAsync(viewer, "/attachments/0", null, 404, "");
        (await viewer.GetStringAsync("/api/v1/stream?once=true")).ShouldContain("event: overview");
    }

    /// <summary>A POST if there is a body. It must succeed.</summary>
    private async Task<JsonNode> CallAsync(HttpClient http, string path, string? body = null)
    {
        var asked = $"{(body is null ? "GET" : "POST")} {path.Split('?')[0]}";
        var (name, operation) = OpenApiFile.Operations.Single(one =>
            Regex.IsMatch(asked, $"^{Placeholder().Replace(one.Key, "[^/]+")}$")
        );
        body?.ShouldFit(OpenApiFile.SchemaOf(operation["requestBody"]!));
        var (status, json) = await SendAsync(http, path, body);
        status.ShouldBe(200, $"{asked}: {json}");
        json.ShouldFit(OpenApiFile.SchemaOf(operation["responses"]!["200"]!));
        answered.Add(name);
        return JsonNode.Parse(json)!;
    }
}
