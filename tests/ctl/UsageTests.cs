namespace ClusterRas.Ctl.Tests;

public sealed class UsageTests
{
    [Theory]
    [InlineData("", "Required command was not provided.\n  try: rasctl --help")]
    [InlineData("mute", "Required command was not provided.\n  try: rasctl mute --help")]
    [InlineData("statu", "'statu'")]
    [InlineData("status --foo", "Unrecognized command or argument '--foo'.\n  try: rasctl status --help")]
    [InlineData("status --timeout 0", "from 1ms to 1h, not \"0\".")]
    [InlineData("drill panic n01 --window 35", "--window takes a duration with a unit")]
    [InlineData("events show x1", "ID takes a whole number from 1, not \"x1\".\n  try: rasctl events show --help")]
    [InlineData("events show", "Required argument 'ID' missing")]
    [InlineData("events list --open --closed", "--open and --closed exclude each other")]
    [InlineData("drill panic", "Required argument 'VICTIM' missing")]
    [InlineData("drill panic n01 --window-ms 3600001", "from 1ms to 1h, not \"3600001\".")]
    [InlineData("transfer --to", "Required argument missing for option: '--to'")]
    [InlineData("drain", "Required argument 'NODE' missing for command: 'drain'")]
    [InlineData("audit --count 100001", "--count takes 1 to 100000, not \"100001\".")]
    [InlineData("status --address nowhere", "not \"nowhere\"")]
    [InlineData("status --address a:1 --node n01", "--address cannot be combined")]
    [InlineData("status --topology /nowhere/map.json", "unusable: the file cannot be read: there is no such file")]
    public async Task CommandLine_ThatIsWrong_EndsWithTwoAndSaysWhat(string line, string says)
    {
        var run = await Run.OfAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        run.ExitCode.ShouldBe(2);
        run.Out.ShouldBe("");
        run.Error.ShouldStartWith("rasctl: ");
        run.Error.ShouldContain(says);
        run.Error.ShouldNotContain("   at ");
    }

    [Fact]
    public async Task CommandLine_WithTwoMistakes_ReportedAtOnce()
    {
        var run = await Run.OfAsync("status", "--timeout", "x", "--foo");

        run.Error.ShouldBe(
            """
            rasctl: Unrecognized command or argument '--foo'.
              --timeout takes a duration with a unit (ms, s, m, h, d or w), from 1ms to 1h, not "x".
              try: rasctl status --help

            """
        );
    }

    [Fact]
    public async Task TopologyFile_ThatIsWrong_IsReportedWithAllItsProblems()
    {
        using var topology = TestTopology.Of("""{ "version": 2, "cluster": "Demo", "nodes": [] }""");

        var run = await Run.OfAsync("status", "--topology", topology.Path);

        run.ExitCode.ShouldBe(2);
        run.Error.ShouldStartWith("rasctl: the topology is invalid:\n");
        run.Error.Split('\n')
            .Count(line => line.StartsWith($"  {topology.Path}:1:", StringComparison.Ordinal))
            .ShouldBe(3);
    }

    [Fact]
    public async Task NodeOption_ThatTheTopologyDoesNotHave_NamesThoseThatItHas()
    {
        using var topology = TestTopology.Of(TestTopology.Nobody(1), TestTopology.Nobody(2));

        var run = await Run.OfAsync("status", "--topology", topology.Path, "--node", "n3");

        run.ShouldBe(new Run(2, "", $"rasctl: --node: {topology.Path} has no node \"n3\"; it has n01, n02.\n"));
    }

    [Theory]
    [InlineData("--help", "Exit codes:")]
    [InlineData("status --help", "rasctl status --json | jq -r .master")]
    [InlineData("events --help", "Examples:")]
    [InlineData("events list --help", "rasctl events list --open")]
    [InlineData("events show --help", "rasctl events show 17")]
    [InlineData("events watch --help", "until Ctrl-C")]
    [InlineData("events close --help", "--by alice")]
    [InlineData("transfer --help", "(SIGTERM)")]
    [InlineData("drain --help", "A drained node still reports events")]
    [InlineData("handlers drop --help", "until it is dropped")]
    [InlineData("recover --help", "Fence the lost nodes first")]
    [InlineData("audit --help", "TIME is the wall clock")]
    [InlineData("drill panic --help", "HANDLERS ARE STARTED")]
    [InlineData("topology --help", "rasctl topology probe")]
    [InlineData("topology check --help", "--limit 32")]
    [InlineData("topology import --help", "copies of /proc/sentry_*")]
    [InlineData("topology export --help", "--output-dir")]
    [InlineData("topology plan --help", "cluster=lab jetty=100")]
    [InlineData("topology diff --help", "which links go down")]
    [InlineData("topology show --help", "--svg topo.svg")]
    [InlineData("topology probe --help", "Exit codes: 0 the cluster matches the file, 1 it does not.")]
    public async Task Help_OfEachCommand_HasExamples(string line, string says)
    {
        var run = await Run.OfAsync(line.Split(' '));

        run.ExitCode.ShouldBe(0);
        run.Out.ShouldContain("Usage:");
        run.Out.ShouldContain(says);
        run.Out.Split('\n').ShouldAllBe(text => text.Length <= 120);
    }

    [Fact]
    public async Task Version_Asked_IsOneLine()
    {
        var run = await Run.OfAsync("--version");

        run.ExitCode.ShouldBe(0);
        run.Out.ShouldMatch(@"\Arasctl \d+\.\d+\.\d+\S*\n\z");
    }
}
