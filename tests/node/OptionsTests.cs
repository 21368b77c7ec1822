using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>What rasd makes of the map, of its file and of its command line.</summary>
public sealed class OptionsTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("options").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Tuning_WithoutAWord_IsTheCoresOwn() => TunedProtocol.Of(Tuning.Default).ShouldBe(new ProtocolOptions());

    [Fact]
    public void Help_HasEachFlagOnOneLine_InGroups()
    {
        var (root, output) = (new System.CommandLine.RootCommand(), new StringWriter());
        _ = new NodeCommandLine(root);
        root.Options.OfType<System.CommandLine.Help.HelpOption>().Single().Action = new GroupedHelp();

        root.Parse(["--help"]).Invoke(new() { Output = output }).ShouldBe(0);

        var page = output.ToString();
        page.ShouldMatch(
            "(?s)\nBasics:\n.*  --data .*\netcd:\n  --etcd .*\nTesting and troubleshooting:\n.*  --record "
        );
        Assert.All(NodeOption.All, option => page.ShouldMatch($"(?m)^  (-\\S+, )*{option.Flag}( <\\S+>)?  +\\S"));
    }

    [Fact]
    public void Tuning_OfEachOption_ReachesTheCore()
    {
        // The master reads these from the topology in force, without a restart; ActionBudgetTests, AgentRegistryTests and ConditionTests cover them.
        foreach (
            var option in ClusterOption.All.Except([
                ClusterOption.SilentNodesMax,
                ClusterOption.HandlerCallsMax,
                ClusterOption.AgentPort,
                ClusterOption.QuarantineFailures,
                ClusterOption.QuarantineBoots,
                ClusterOption.QuarantineHours,
                ClusterOption.NodesMaySleep,
                ClusterOption.QuarantineMaxPercent,
            ])
        )
        {
            var tuned = TunedProtocol.Of(new Tuning([KeyValuePair.Create(option, option.Default + 1)]));
            tuned.ShouldNotBe(new ProtocolOptions(), option.Name);
        }
    }

    [Fact]
    public void EventWords_AreThoseOfTheFile() =>
        EventKindNames.All.Select(known => known.Word).ShouldBe(NodeOption.EventWords);

    [Theory]
    [InlineData("", "urma,grpc", "the topology has no jetty")]
    [InlineData("\"jetty\": 20, ", "urma", "that ends with grpc")]
    [InlineData("\"jetty\": 20, ", "grpc,uvb", "that ends with grpc")]
    [InlineData("\"jetty\": 20, ", "urma,urma,grpc", "that ends with grpc")]
    [InlineData("\"jetty\": 20, ", "tcp,grpc", "that ends with grpc")]
    [InlineData("\"jetty\": 20, ", "uvb,grpc", "n2 has no CNA")]
    public void Wires_ThatCannotBe_AreOneProblem(string text, string transports, string problem)
    {
        var topology = Written("map.json", Topology(text));

        var (_, problems) = NodeOptionsReader.Read(
            Raw(("--topology", topology), ("--data", folder), ("--node", "n2"), ("--wires", transports))
        );

        problems.ShouldHaveSingleItem().ShouldContain(problem);
    }

    [Theory]
    [InlineData(null, new[] { TransportKind.Grpc })]
    [InlineData("grpc", new[] { TransportKind.Grpc })]
    [InlineData("urma,grpc", new[] { TransportKind.Urma, TransportKind.Grpc })]
    [InlineData("uvb,grpc", new[] { TransportKind.Uvb, TransportKind.Grpc })]
    [InlineData("urma,uvb,grpc", new[] { TransportKind.Urma, TransportKind.Uvb, TransportKind.Grpc })]
    public void Wires_AreThoseThatAreSaid(string? transports, TransportKind[] expected)
    {
        var withCna = Topology("\"jetty\": 20, ").Replace("\"n2\", ", "\"n2\", \"cna\": 7, ", StringComparison.Ordinal);
        var topology = Written("map.json", withCna);

        var (options, problems) = NodeOptionsReader.Read(
            Raw(("--topology", topology), ("--data", folder), ("--node", "n2"), ("--wires", transports))
        );

        problems.ShouldBeEmpty();
        options.ShouldNotBeNull().Transports.ShouldBe(expected);
    }

    // No node can read an entry with more kinds than there are.
    [Fact]
    public void Handler_WithAKindSaidAgain_HasItOnce()
    {
        var (options, _) = NodeOptionsReader.Read(
            Raw(
                ("--topology", Written("map.json", Topology(""))),
                ("--data", folder),
                ("--node", "n2"),
                ("--handler", $"x:{string.Join('+', Enumerable.Repeat("panic", 8))}:5000=/bin/true")
            )
        );

        options.ShouldNotBeNull().Handlers.ShouldHaveSingleItem().Declaration.Kinds.ShouldBe([EventKind.Panic]);
    }

    [Fact]
    public void Channel_OfAnUnknownFormat_IsReportedAndNeverThrows()
    {
        var file = Written(
            "channels.json",
            """{ "version": 1, "channels": [ { "name": "c", "webhook": "http://127.0.0.1/", "format": "slak" } ] }"""
        );

        var (_, problems) = NodeOptionsReader.Read(
            Raw(
                ("--topology", Written("map.json", Topology(""))),
                ("--data", folder),
                ("--node", "n2"),
                ("--notifications", file)
            )
        );

        problems.ShouldHaveSingleItem().ShouldContain("did you mean \"slack\"?");
    }

    [Fact]
    public void File_SaysWhatTheCommandLineDoesNot()
    {
        var topology = Written("map.json", Topology("\"timing\": { \"beat_ms\": 80 }, "));
        var file = Written(
            "rasd.json",
            $$"""
            { "version": 1, "topology": {{Quoted(topology)}}, "node": "n2", "data": {{Quoted(
                folder
            )}}, "events": ["panic"], "verbose": true,
              "listen": [ { "die": 0, "address": "127.0.0.9:7401" } ], "devices": ["/nowhere/a"],
              "handlers": [ { "name": "f", "events": ["panic"], "deadline_ms": 7, "silence": true, "command": ["/bin/sh", "a b"] } ] }
            """
        );

        var (options, problems) = NodeOptionsReader.Read(Raw(("--config", file), ("--events", "link")));

        problems.ShouldBeEmpty();
        options.ShouldNotBeNull();
        options.Node.Name.ShouldBe("n2");
        options.EventsOn.ShouldBe([EventKind.LinkChange]);
        options.IsVerbose.ShouldBeTrue();
        options.Devices.ShouldBe(["/nowhere/a"]);
        options.Listen[0].ToString().ShouldBe("127.0.0.9:7401");
        options.Protocol.BeatEvery.ShouldBe(TimeSpan.FromMilliseconds(80));
        var handler = options.Handlers.ShouldHaveSingleItem();
        handler.Command.ShouldBe(["/bin/sh", "a b"]);
        handler.Declaration.NeedsSilence.ShouldBeTrue();
        handler.Declaration.Required.ShouldBeFalse();
    }

    [Fact]
    public void File_WithRelativePaths_MeansItsOwnFolder()
    {
        Written("map.json", Topology(""));
        var file = Written(
            "rasd.json",
            """{ "version": 1, "topology": "map.json", "node": "n2", "data": "d", "devices": ["fifo"] }"""
        );

        var (options, problems) = NodeOptionsReader.Read(Raw(("--config", file)));

        problems.ShouldBeEmpty();
        options!.Devices.ShouldBe([Path.Combine(folder, "fifo")]);
        options.DataFolder.ShouldBe(Path.Combine(folder, "d"));
    }

    [Fact]
    public void Paths_ThatAreNone_AreReportedAndNeverThrow()
    {
        var file = Written("rasd.json", """{ "version": 1, "topology": "a\u0000b", "data": "x\u0000" }""");

        NodeOptionsReader
            .Read(Raw(("--config", "")))
            .Problems.ShouldBe(["--config \"\" cannot be read: its name is empty; expected a node configuration file"]);
        NodeOptionsReader
            .Read(Raw(("--topology", "")))
            .Problems.ShouldContain(problem =>
                problem.Contains("its name is empty; expected the cluster's topology file")
            );
        NodeOptionsReader
            .Read(Raw(("--topology", folder), ("--boot-id-file", "/dev/zero"), ("--data", folder)))
            .Problems.Count(problem => problem.Contains("cannot be read: it ", StringComparison.Ordinal))
            .ShouldBe(2);
        NodeOptionsReader
            .Read(Raw(("--config", file)))
            .Problems.Count(problem => problem.Contains(" has a NUL in it", StringComparison.Ordinal))
            .ShouldBe(2);
    }

    [Fact]
    public void File_WithMistakes_IsReportedBesideThoseOfTheCommandLine()
    {
        var topology = Written("map.json", Topology(""));
        var file = Written(
            "rasd.json",
            $$"""
            { "version": 1, "topology": {{Quoted(topology)}}, "node": "n7", "colour": 1,
              "handlers": [ { "name": "f", "events": ["panic"], "deadline_ms": 7, "command": ["/no/such/program"] } ] }
            """
        );

        var (options, problems) = NodeOptionsReader.Read(Raw(("--config", file), ("--record", topology)));

        options.ShouldBeNull();
        problems.Count(problem => problem.StartsWith($"{file}:1:", StringComparison.Ordinal)).ShouldBe(2);
        problems.ShouldContain(problem => problem.Contains("node \"n7\" is not in"));
        problems.ShouldContain(
            $"{file}:2: handler f: no program /no/such/program; expected the path of an executable file"
        );
        problems.ShouldContain(problem => problem.StartsWith($"--record \"{topology}\"", StringComparison.Ordinal));
    }

    [Fact]
    public void Topology_ThatIsWrong_IsRefusedWithHowBadEachProblemIsAndItsRule()
    {
        var topology = Written("map.json", Topology("\"jetty\": 2, "));

        var (_, problems) = NodeOptionsReader.Read(Raw(("--topology", topology), ("--data", folder)));

        var problem = problems.ShouldHaveSingleItem();
        problem.ShouldStartWith($"{topology}:1:");
        problem.ShouldContain(": error: ");
        problem.ShouldEndWith("[jetty-range]");
    }

    [Theory]
    [InlineData("rasd", """ "tls": "tls" """, "module kdump logind kmsg pstore")]
    [InlineData("rasd", """ "tls": "tls", "sentry": true """, "kdump logind kmsg pstore")]
    [InlineData("rasd", """ "tls": "tls", "sources": [] """, "")]
    [InlineData("rasd", """ "sources": ["kmsg"] """, "kmsg")]
    [InlineData("rasd", "", "logind kmsg pstore")]
    [InlineData("agent", "", "module kdump logind kmsg pstore")]
    [InlineData("second", """ "tls": "tls" """, "")]
    public void HostSources_OfTheInstalledService_AreAllThatCanWork(string file, string members, string expected)
    {
        var input = new OptionInput(file == "agent", $"/etc/clusterras/{file}.json")
        {
            Content = System.Text.Encoding.UTF8.GetBytes($$"""{ "version": 1, {{members}} }"""),
            ReadFile = (string _, out byte[] bytes) =>
            {
                bytes = [];
                return "there is no such file";
            },
        };

        string.Join(' ', RasdSettings.Read(input).Sources).ShouldBe(expected);
    }

    [Fact]
    public void HostSources_AreOffElsewhere_AndReportAllKindsUnlessEventsAreGiven()
    {
        var plain = Read("").Options.ShouldNotBeNull();
        plain.Sources.ShouldBeEmpty();
        plain.EventsOn.ShouldBeEmpty();
        plain.HostEvents.Count.ShouldBe(EventKindNames.All.Length);

        var chosen = Read(""" "sources": ["logind"], "events": ["oom"] """, ("--sources", "kmsg")).Options!;
        chosen.Sources.ShouldBe([HostSource.Kmsg]);
        chosen.HostEvents.ShouldBe([EventKind.OutOfMemory]);
        Read(""" "events": [] """).Options!.HostEvents.ShouldBeEmpty();
    }

    [Fact]
    public void ModuleOptions_HaveDefaults_AndRefuseOtherValues()
    {
        var plain = Read("").Options!;
        var chosen = Read(""" "panic_wait": "never", "panic_log_kib": 0 """).Options!;

        $"{plain.PanicWait} {plain.PanicLogKib}, {chosen.PanicWait} {chosen.PanicLogKib}".ShouldBe("Auto 32, Never 0");
        plain.SchedulesSelfTests.ShouldBeTrue();
        Read(""" "panic_self_test": "off" """).Options!.SchedulesSelfTests.ShouldBeFalse();
        Read(""" "panic_wait": "yes" """).Problems.ShouldHaveSingleItem().ShouldContain("auto, always or never");
        Read("", ("--panic-wait", "1")).Problems.ShouldHaveSingleItem().ShouldContain("auto, always or never");
        Read("", ("--panic-log-kib", "65")).Problems.ShouldHaveSingleItem().ShouldContain("0 to 64");
    }

    [Theory]
    [InlineData("module", "module needs a cluster key")]
    [InlineData("kmsg,dmesg", "has \"dmesg\"; expected all, or some of module,kdump,logind,kmsg,pstore")]
    public void HostSources_ThatCannotWork_AreRefused(string sources, string error) =>
        Read("", ("--sources", sources)).Problems.ShouldHaveSingleItem().ShouldContain(error);

    [Fact]
    public void KeyFile_WithBomCrlfAndComments_GivesBothKeysInOrder()
    {
        WriteKey($"\uFEFF# new\r\n{new string('A', 64)} \r\n\r\n{new string('1', 64)} # old", "600");

        var options = Read(""" "sources": ["all"], "cluster_key": "key" """).Options.ShouldNotBeNull();

        options.Sources.ShouldBe(Enum.GetValues<HostSource>(), ignoreOrder: true);
        options
            .ClusterKeys.Select(key => Convert.ToHexString(key.AsSpan()))
            .ShouldBe([new string('A', 64), new string('1', 64)]);
    }

    [Theory]
    [InlineData("KEY", "604", "chmod 600")]
    [InlineData("KEY", "640", "chmod 600")]
    [InlineData("KEY\nKEY0", "600", "key:2: not a key")]
    [InlineData("KEY\nKEY\nKEY", "400", "key:3: more than 2 keys")]
    [InlineData("# KEY", "600", "contains no key")]
    public void KeyFile_ThatIsWrong_IsRefusedWithoutShowingTheKey(string text, string mode, string error)
    {
        WriteKey(text.Replace("KEY", new string('a', 64), StringComparison.Ordinal), mode);

        var problem = Read(""" "cluster_key": "key" """).Problems.ShouldHaveSingleItem();

        problem.ShouldContain(error);
        problem.ShouldNotContain("aaaaaaaa");
    }

    [Fact]
    public void Transports_ComeFromTheFile_OrFromTheAlias()
    {
        const string members = """ "wires": ["urma", "grpc"], "urma_library": "a.so", "uvb_library": "/b.so" """;

        var options = Read(members).Options.ShouldNotBeNull();

        options.Transports.ShouldBe([TransportKind.Urma, TransportKind.Grpc]);
        (options.UrmaLibrary, options.UvbLibrary).ShouldBe((Path.Combine(folder, "a.so"), "/b.so"));
        Read(members, ("--transports", "grpc")).Options!.Transports.ShouldBe([TransportKind.Grpc]);
        Read(""" "wires": ["urma"] """).Problems.ShouldHaveSingleItem().ShouldContain("does not end with grpc");
        Read(""" "wires": [] """).Problems.ShouldHaveSingleItem().ShouldContain("wires is empty");
    }

    [Fact]
    public void EveryOption_IsReadFromTheFile_AndOverriddenByItsFlag()
    {
        foreach (var option in NodeOption.All)
        {
            var file = Written("rasd.json", $$"""{ "version": 1, "{{option.Name}}": {{option.Example}} }""");
            var fromFile = new OptionValues([option], Raw(("--config", file)));
            var overridden = new OptionValues([option], Raw(("--config", file), (option.Flag, "True")));

            fromFile.Problems.ShouldBeEmpty();
            fromFile.TextOf(option).ShouldNotBeNull(option.Name).At.Text.Path.ShouldBe(file);
            overridden.TextOf(option).ShouldNotBeNull(option.Name).Value.ShouldBe("True");
        }
    }

    private void WriteKey(string text, string mode)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Written("key", text), (UnixFileMode)Convert.ToInt32(mode, 8));
        }
    }

    private (NodeOptions? Options, IReadOnlyList<string> Problems) Read(
        string members,
        params (string, string?)[] flags
    )
    {
        Written("map.json", Topology("\"jetty\": 20, "));
        var file = Written(
            "rasd.json",
            $$"""{ "version": 1, "topology": "map.json", "node": "n2", "data": "d", {{members}} }"""
        );
        return NodeOptionsReader.Read(Raw([("--config", file), .. flags]));
    }

    private static OptionInput Raw(params (string Name, string? Value)[] flags)
    {
        var root = new System.CommandLine.RootCommand();
        var commandLine = new NodeCommandLine(root);
        var parsed = root.Parse([
            .. flags.SelectMany(flag => flag.Value is null ? [] : new[] { flag.Name, flag.Value }),
        ]);
        parsed.Errors.ShouldBeEmpty();
        return commandLine.Read(parsed);
    }

    private static string Topology(string more) =>
        $$"""
            { "version": 1, "cluster": "c", {{more}}"nodes": [
              { "id": 0, "name": "n1", "dies": [ { "eid": "fd00:0000:0000:0000:0000:0000:0000:0001", "grpc": "127.0.0.1:7400" } ] },
              { "id": 1, "name": "n2", "dies": [ { "eid": "fd00:0000:0000:0000:0000:0000:0000:0002", "grpc": "127.0.0.2:7400" } ] } ] }
            """;

    private static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    private string Written(string name, string text)
    {
        var path = Path.Combine(folder, name);
        File.WriteAllText(path, text);
        return path;
    }
}
