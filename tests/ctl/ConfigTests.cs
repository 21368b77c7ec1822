namespace ClusterRas.Ctl.Tests;

/// <summary>Files of nodes beside maps: what is wrong between them is told, and never passed over.</summary>
public sealed class ConfigTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("config").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Check_OfAFileWhoseTopologyIsWrong_IsNotClean()
    {
        Write("map.json", File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "maps", "copied.json")));
        var run = await Run.OfAsync("config", "check", Write("rasd.json", Naming("map.json")));

        run.ExitCode.ShouldBe(1);
        run.Out.ShouldContain(
            "rasd.json:1:29: error: topology \"map.json\": 1 error, the first: node \"n03\" die1: eid "
        );
        run.Out.ShouldContain($"for details run: rasctl topology check {Path.Combine(folder, "map.json")}");
    }

    [Theory]
    [InlineData("schedulers.json", "{}", 0, "scheduler settings")]
    [InlineData("next.json", """{ "mark": ["silent"], "drain_max_percent": 5 }""", 0, "scheduler settings")]
    [InlineData("schedulers.json", """{ "check_timeout_ms": -1 }""", 1, "schedulers.json:1:23: error")]
    [InlineData("schedulers.json", """{ "drain": 1 }""", 1, "why: rasd keeps its last valid scheduler settings")]
    [InlineData("schedulers.json", """{ "drian": false }""", 1, "\"drain\"")]
    public async Task Check_ReadsSchedulerSettings(string name, string text, int exitCode, string said)
    {
        var run = await Run.OfAsync("config", "check", Write(name, text));

        run.Out.ShouldContain(said);
        run.ExitCode.ShouldBe(exitCode);
    }

    [Fact]
    public async Task Check_OfANodeFile_ReadsTheSchedulerSettingsThatItNames()
    {
        var settings = Write("next.json", """{ "drain_max_percent": 0 }""");
        var node =
            $$"""{ "version": 1, "topology": "/nowhere/map.json", "scheduler": "slurm", "scheduler_config": "{{settings}}" }""";
        var run = await Run.OfAsync("config", "check", Write("rasd.json", node));

        run.Out.ShouldContain("next.json:1:24: error");
        run.ExitCode.ShouldBe(1);
    }

    [Fact]
    public async Task Check_OfAFileWhoseTopologyIsAFolder_IsUnusable()
    {
        Directory.CreateDirectory(Path.Combine(folder, "map"));
        var run = await Run.OfAsync("config", "check", Write("rasd.json", Naming("map")));

        run.ExitCode.ShouldBe(2);
        run.Out.ShouldContain("the file cannot be read: it is a directory");
    }

    [Fact]
    public async Task Check_OfAFileWhoseTopologyIsNotHere_SaysSo()
    {
        var run = await Run.OfAsync("config", "check", Write("rasd.json", Naming("/nowhere/map.json")));

        run.ExitCode.ShouldBe(0);
        run.Out.ShouldContain("not checked against a topology: /nowhere/map.json not found");
    }

    [Fact]
    public async Task Check_OfAPathWithNul_IsAnError()
    {
        var run = await Run.OfAsync("config", "check", Write("rasd.json", Naming("a\\u0000b")));

        run.ExitCode.ShouldBe(1);
        run.Out.ShouldContain("rasd.json:1:29: error: file: topology \"a\\u0000b\" has a NUL in it");
    }

    [Theory]
    [InlineData("'data': 'd', 'verbose': 'true'", "; write true [")]
    [InlineData("'data': 'd', 'verbose': 'on'", "; for example, write false [")]
    [InlineData("'data': 'd', 'dump_keep': '5'", "; write 5 [")]
    [InlineData("'data': 'd', 'dump_keep': 0", "; for example, write 3 [")]
    [InlineData("'data': 'd', 'sources': 'kmsg'", "; write ['kmsg'] [")]
    [InlineData("'data': 'd', 'sources': 'kmsg,logind'", "; for example, write [")]
    [InlineData("'data': 'd', 'checks': [{ 'name': 'a', 'interval': 60 }]", "did you mean 'interval_seconds'?")]
    [InlineData("'data': 'd', 'checks': [{ 'name': 'a', 'interval_ms': 60 }]", "did you mean 'interval_seconds'?")]
    [InlineData("'rules': [{ 'name': 'a', 'pattern': 'x', 'condition': { 'count': '5' } }]", "; write 5 [")]
    [InlineData("'channels': [{ 'name': 'a', 'tls_config': { 'ca': 'x' } }]", "did you mean 'ca_file'?")]
    public async Task Check_AdvisesTheWrittenValue_OrMarksAnExample(string members, string advice)
    {
        var file = Write("file.json", $"{{ 'version': 1, {members} }}".Replace('\'', '"'));

        (await Run.OfAsync("config", "check", file)).Out.ShouldContain(advice.Replace('\'', '"'));
    }

    [Fact]
    public async Task Check_OfAPipe_ReadsItOnce()
    {
        var pipe = Path.Combine(folder, "pipe");
        using (var made = System.Diagnostics.Process.Start("mkfifo", pipe))
        {
            await made.WaitForExitAsync(TestContext.Current.CancellationToken);
        }

        var topology = await File.ReadAllTextAsync(
            Path.Combine(AppContext.BaseDirectory, "maps", "lab.json"),
            TestContext.Current.CancellationToken
        );
        var written = Task.Run(() => File.WriteAllText(pipe, topology), TestContext.Current.CancellationToken);
        var run = await Run.OfAsync("config", "check", pipe)
            .WaitAsync(Run.Within, TestContext.Current.CancellationToken);
        await written;

        run.ExitCode.ShouldBe(0);
        run.Out.ShouldContain(": clean (topology lab");
    }

    [Theory]
    [InlineData("localhost", "'data': 'd', 'node': 'N1.lab.'", 0, null)]
    [InlineData("localhost", "'node': 'n1'", 1, "data is missing")]
    [InlineData("localhost", "'dta': 'd'", 1, "did you mean")]
    [InlineData("10.0.0.1", "'data': 'd'", 1, "without TLS")]
    [InlineData("10.0.0.1", "'data': 'd', 'insecure': true", 0, null)]
    [InlineData("10.0.0.1", "'data': 'd', 'listen': [{ 'die': 0, 'address': '127.0.0.1:1' }]", 0, null)]
    [InlineData("fe80::1", "'data': 'd'", 1, "link-local")]
    [InlineData("n1.lab", "'data': 'd', 'insecure': true", 0, "resolves to the node itself")]
    [InlineData("::1", "'data': 'd', 'wires': ['urma', 'grpc']", 1, "no jetty")]
    [InlineData("::1", "'data': 'd', 'wires': ['uvb', 'grpc']", 1, "n1 has no CNA")]
    [InlineData("::1", "'data': 'd', 'cluster_key': 'k'", 0, "there is no such file")]
    [InlineData("::1", "'data': 'd', 'notifications': 'channels.json'", 1, "channels.json:1:1: error")]
    public async Task Check_PredictsWhetherRasdStarts(string address, string members, int exitCode, string? cause)
    {
        Write("channels.json", """{ "channels": [] }""");
        Write(
            "t.json",
            $$"""{ "version": 1, "cluster": "c", "nodes": [{ "name": "n1", "addresses": ["{{address}}"] }] }"""
        );
        var run = await Run.OfAsync(
            "config",
            "check",
            Write("rasd.json", $"{{ 'version': 1, 'topology': 't.json', {members} }}".Replace('\'', '"'))
        );

        run.ExitCode.ShouldBe(exitCode, run.Out);
        run.Out.Split("why: ").Length.ShouldBe(cause is null ? 1 : 2, run.Out);
        run.Out.ShouldContain(cause ?? ": clean (");
    }

    // OptionCaseTests gives the same cases to rasd --check.
    [Fact]
    public async Task Check_RefusesWhatRasdRefusesOnEveryMachine()
    {
        OptionCase.Prepare(folder);
        List<string> wrong = [];
        foreach (var one in OptionCase.All.Where(one => one.Flags == ""))
        {
            var run = await Run.OfAsync("config", "check", one.Write(folder));
            if (run.ExitCode != (one.Verdict == "bad" ? 1 : 0) || run.Out.Contains("secret", StringComparison.Ordinal))
            {
                wrong.Add($"{one.Line}: {run.Out}");
            }
        }

        wrong.ShouldBeEmpty();
    }

    private static string Naming(string topology) =>
        $$"""{ "version": 1, "topology": "{{topology}}", "node": "n01", "data": "/var/lib/clusterras" }""";

    private string Write(string name, string text)
    {
        var path = Path.Combine(folder, name);
        File.WriteAllText(path, text);
        return path;
    }
}
