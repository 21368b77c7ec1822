using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

/// <summary>Ana applies her file to a cluster of n1 to n3, whose topology Bob changes too.</summary>
public sealed class StaleTopologyTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("rasctl-stale-").FullName;
    private FakeNode node = null!;

    private string Ana => Path.Combine(folder, "ana.json");

    public async ValueTask InitializeAsync()
    {
        node = await FakeNode.StartAsync(Samples.Status("n01"));
        node.Status.MapVersion = 0;
        node.Topology = Text();
        node.OnApply = request =>
        {
            request.ParentDigest.ShouldBe(Digest(node.Topology));
            Activate(request.Text, request.By);
            return new ApplyTopologyReply { MapVersion = node.Status.MapVersion };
        };
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(folder, recursive: true);
        return node.DisposeAsync();
    }

    [Fact]
    public async Task FetchedFile_AfterAnotherChange_IsRefused_UntilOntoIsGiven()
    {
        await RunAsync("get", "-o", Ana);
        Activate(Text(nodes: 4));
        var onto = Digest(node.Topology!)[..12];

        var run = await ApplyAsync(Text(panicMs: 60_000));

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldBe(
            $"""
            rasctl: {Ana} was made from version 0, but version 1 is active, so it would undo a later change; nothing was changed.
              version 1 was applied by bob
              changed since version 0: n4 added
              run rasctl topology get -o FILE, then repeat your edit there, or rasctl init --add with --topology FILE
              or, to apply it anyway: rasctl topology apply {Ana} --onto {onto}

            """
        );
        var dryRun = await RunAsync("apply", Ana, "--dry-run");
        dryRun.Error.ShouldContain("it is refused without --onto");
        node.Status.MapVersion.ShouldBe(1u);

        (await RunAsync("apply", Ana, "--onto", onto)).ExitCode.ShouldBe(0);
        node.Status.MapVersion.ShouldBe(2u);
    }

    [Fact]
    public async Task ServerThatMayBeBehind_DoesNotCallATopologyActive()
    {
        (await ApplyAsync(Text())).Out.ShouldContain("already active");
        node.IsBehind = true;

        var run = await ApplyAsync(Text());

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain("cannot confirm with a master that version 0 is still active");
    }

    [Fact]
    public async Task FetchedFile_ThatEditsTheSettingThatHasChanged_IsRefused()
    {
        await RunAsync("get", "-o", Ana);
        Activate(Text(panicMs: 50_000));

        (await ApplyAsync(Text(panicMs: 60_000))).Error.ShouldContain("was made from version 0");
    }

    [Fact]
    public async Task FetchedFile_ThatIsCurrent_MayUndoAChange_AndBeEditedAgain()
    {
        Activate(Text(nodes: 4));
        await RunAsync("get", "-o", Ana);

        (await ApplyAsync(Text())).ExitCode.ShouldBe(0);
        (await ApplyAsync(Text(panicMs: 60_000))).ExitCode.ShouldBe(0);
    }

    [Fact]
    public async Task FileInGit_EditedRepeatedly_IsAppliedUntilItMissesAChange()
    {
        foreach (var text in new[] { Text(panicMs: 40_000), Text(panicMs: 50_000), Text(4, 50_000) })
        {
            (await ApplyAsync(text)).ExitCode.ShouldBe(0);
        }

        Activate(Text(4, 55_000));
        var run = await ApplyAsync(Text(5, 50_000));

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain(
            "since version 3; nothing was changed.\n  version 4 was applied by bob\n"
                + "  changed since version 3: panic_ms from 50000 to 55000\n"
        );
    }

    [Fact]
    public async Task Copy_FromBeforeARemoval_IsRefused()
    {
        Activate(Text(nodes: 4));
        Activate(Text(panicMs: 50_000));

        (await ApplyAsync(Text(nodes: 5))).Error.ShouldContain("would undo every change since version 0");
    }

    [Fact]
    public async Task Copy_FromBeforeEveryNodeMoved_IsRefused()
    {
        Activate(Text(nodes: 32));
        Activate(Text(nodes: 32, network: 1));

        (await ApplyAsync(Text(32, 60_000))).Error.ShouldContain("would undo every change since version 1");
    }

    [Fact]
    public async Task Copy_ThatMatchesNoVersion_StillRemovesNoMember()
    {
        Activate(Text(4, 50_000));

        (await ApplyAsync(Text(3, 60_000))).Error.ShouldContain("would remove n4");
        node.Status.MapVersion.ShouldBe(1u);
    }

    [Fact]
    public async Task DamagedBase_IsAnError()
    {
        File.WriteAllText(Ana + ".base", "<<<<<<< HEAD\n");

        var run = await ApplyAsync(Text(panicMs: 60_000));

        run.ExitCode.ShouldBe(2);
        run.Error.ShouldContain("ana.json.base is not a list of topology digests");
    }

    private static string Text(int nodes = 3, int? panicMs = null, int network = 0)
    {
        var timeouts = panicMs is null ? "" : $$""" "timeouts": { "panic_ms": {{panicMs}} }, """;
        var list = Enumerable
            .Range(1, nodes)
            .Select(n => $$"""{ "name": "n{{n}}", "addresses": ["127.0.{{network}}.{{n}}"] }""");
        return $$"""{ "version": 1, "cluster": "lab", "control": ["n1"], {{timeouts}} "nodes": [{{string.Join(',', list)}}] }""";
    }

    private static string Digest(string text) =>
        TopologyFile
            .Read(text, "test", new TopologyReadOptions { NodeCountMax = Limits.NodeCountMax })
            .ShouldBeOfType<TopologyReading.Accepted>()
            .Topology.Digest.ToString();

    private void Activate(string text, string by = "bob")
    {
        node.EarlierDigests.Add(Digest(node.Topology!));
        node.Topology = text;
        node.Acts.Add(
            new Act
            {
                Kind = ActKind.Map,
                By = by,
                MapVersion = ++node.Status.MapVersion,
            }
        );
    }

    private Task<Run> ApplyAsync(string text)
    {
        File.WriteAllText(Ana, text);
        return RunAsync("apply", Ana, "--by", "ana");
    }

    private Task<Run> RunAsync(params string[] words) =>
        Run.OfAsync(["topology", .. words, "--address", $"{node.Address}"]);
}
