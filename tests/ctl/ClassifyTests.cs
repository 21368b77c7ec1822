using System.Text.Json.Nodes;

namespace ClusterRas.Ctl.Tests;

public sealed class ClassifyTests : IDisposable
{
    private readonly string directory = Directory.CreateTempSubdirectory("classify").FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public async Task EveryVector_GivesItsFields_WithOneObjectPerLine()
    {
        var vectors = JsonNode.Parse(await File.ReadAllTextAsync($"{AppContext.BaseDirectory}/console-lines.json"))![
            "lines"
        ]!.AsArray();
        vectors.Count.ShouldBeGreaterThan(70);
        var objects = await JsonAsync(string.Concat(vectors.Select(vector => $"{vector!["line"]}\n")));
        var at = 0;
        foreach (var vector in vectors)
        {
            ShouldHave(objects[at], vector!["expect"]!);
            at += $"{vector["line"]}".Split('\n').Length;
        }

        objects.Length.ShouldBe(at);
    }

    [Theory]
    [InlineData("Linux version 6.1.0-56-amd64 (a@b) #1", """{"kind":"boot","release":"6.1.0-56-amd64"}""")]
    [InlineData("---[ end trace 0000000000000000 ]---", """{"kind":"trace-end"}""")]
    [InlineData("sysrq: SysRq : HELP : loglevel(0-9)", """{"kind":"sysrq-help"}""")]
    [InlineData(
        "Web Content invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=2",
        """{"kind":"oom-invoked","comm":"Web Content","order":2}"""
    )]
    [InlineData(
        "Memory failure: 0x1a: recovery action for dirty LRU page: Failed",
        """{"kind":"memory-failure","pfn":"0x1a","result":"Failed"}"""
    )]
    [InlineData("EDAC MC1: 2 UE memory read error", """{"kind":"edac-ue","mc":1,"count":2}""")]
    [InlineData(
        "{1}[Hardware Error]: Hardware error from APEI Generic Hardware Error Source: 4",
        """{"kind":"ghes","seq":1,"sourceId":4}"""
    )]
    [InlineData("0,1,2,-;{1}[Hardware Error]: event severity: fatal", """{"level":"fatal","time":0.000002}""")]
    [InlineData("SError Interrupt on CPU3, code 0x00000000bf000002 -- SError", """{"kind":"serror","cpu":3}""")]
    [InlineData("nvme nvme0: controller is down; will reset: CSTS=0x3", """{"kind":"nvme-down","dev":"nvme0"}""")]
    [InlineData("watchdog: watchdog0: watchdog did not stop!", """{"kind":"watchdog-nostop","device":"watchdog0"}""")]
    [InlineData(
        "[   9.100000] kdump-tools[3]: kdump-tools: saved vmcore in /var/crash/2026.",
        """{"kind":"kdump-complete","path":"/var/crash/2026"}"""
    )]
    [InlineData("Nov 19 03:00:01 n1 kernel: Oops: 0002 [#1] SMP", """{"kind":"unclassified"}""")]
    [InlineData("Nov 19 03:00:01 n1 kernel: a invoked oom-killer: gfp_mask=0", """{"kind":"unclassified"}""")]
    public async Task FurtherLines_GiveTheirFields(string line, string fields) =>
        ShouldHave((await JsonAsync(line)).Single(), JsonNode.Parse(fields)!);

    [Fact]
    public async Task SiteRules_AddNotes_ToLinesAndCrashes()
    {
        const string log = "nic0: firmware hang\nKernel panic - not syncing: nic\n";
        var rules = Rules(
            """{"name": "nic", "pattern": "firmware hang$", "severity": "error", "note": "Update it"}, // comment"""
        );
        ShouldHave(
            (await JsonAsync(log, "--rules", rules))[0],
            JsonNode.Parse("""{"kind":"site","rule":"nic","severity":"error","note":"Update it"}""")!
        );
        (await Run.OfAsync("classify", "--rules", rules, Save("log", log))).Out.ShouldContain(
            "Known issue nic: Update it"
        );
        var crash = (await JsonAsync(log, "--crashes", "--rules", rules)).Single();
        $"{crash["note"]}".ShouldBe("Update it");
        rules = Rules($$"""{"name": "exact", "signature": "{{crash["signature"]}}", "note": "Ticket 7"}""");
        (await Run.OfAsync("classify", "--crashes", "--rules", rules, Save("log", log))).Out.ShouldContain(
            "Known issue: Ticket 7"
        );
    }

    [Theory]
    [InlineData("""{"name": "a", "note": "n", "pattern": "(a"}""", "pattern is not usable")]
    [InlineData("""{"name": "a", "note": "n", "pattern": "a(?=b)"}""", "pattern is not usable")]
    [InlineData("""{"name": "a", "note": "n", "pattern": "a|"}""", "matches an empty line")]
    [InlineData("""{"name": "a", "note": "n", "signature": "abc"}""", "16 hex digits")]
    [InlineData("""{"name": "a", "note": "n"}""", "both or neither")]
    public async Task BadRules_AreRefusedWithTheirLine(string rule, string error)
    {
        var run = await Run.OfAsync("classify", "--rules", Rules(rule), Save("log", ""));
        run.ExitCode.ShouldBe(2);
        run.Error.ShouldMatch($"rules.json:2:.*{error}");
        foreach (var file in new[] { Rules(rule), NodeFile("\"kernel_log_rules\": \"rules.json\"") })
        {
            (await Run.OfAsync("config", "check", "--json", file)).Out.ShouldContain(error);
        }
    }

    [Theory]
    [InlineData("\"netconsole_send\": true", "is set without a receiver")]
    [InlineData("\"netconsole_receivers\": [\"n1:70000\"]", "optional :PORT")]
    [InlineData("\"netconsole_addresses\": [\"n1=10.1\"]", "NODE=ADDRESS")]
    public async Task BadNetconsoleOptions_AreRefused(string member, string error) =>
        (await Run.OfAsync("config", "check", "--json", NodeFile(member))).Out.ShouldContain(error);

    [Theory]
    [InlineData("missing", "no such file")]
    [InlineData("", "it is a directory")]
    [InlineData("log.gz", "is compressed")]
    public async Task UnreadableInput_IsAUsageError(string name, string error)
    {
        await File.WriteAllBytesAsync($"{directory}/log.gz", [0x1f, 0x8b, 8, 0]);
        var run = await Run.OfAsync("classify", $"{directory}/{name}");
        (run.ExitCode, run.Out).ShouldBe((2, ""));
        run.Error.ShouldContain(error);
    }

    private static void ShouldHave(JsonNode actual, JsonNode expected)
    {
        foreach (var (name, value) in expected.AsObject())
        {
            JsonNode.DeepEquals(actual[name], value).ShouldBeTrue($"{name} should be {value} in {actual}");
        }
    }

    private async Task<JsonNode[]> JsonAsync(string log, params string[] options)
    {
        var run = await Run.OfAsync(["classify", "--json", Save("log", log), .. options]);
        (run.ExitCode, run.Error).ShouldBe((0, ""));
        return [.. run.Out.Split('\n')[..^1].Select(line => JsonNode.Parse(line)!)];
    }

    private string Rules(string rule) => Save("rules.json", $"\uFEFF{{\"version\": 1, \"rules\": [\r\n{rule}\r\n]}}");

    private string NodeFile(string member) =>
        Save("rasd.json", $$"""{"version": 1, "topology": "t.json", "data": "d", {{member}}}""");

    private string Save(string name, string text)
    {
        File.WriteAllText($"{directory}/{name}", text);
        return $"{directory}/{name}";
    }
}
