using ClusterRas.Ctl.Doctor;
using ClusterRas.Evidence.Doctor;

namespace ClusterRas.Ctl.Tests;

/// <summary><c>rasctl doctor self-test</c>. The scenario self-test-now of the panic suite runs it on the real module.</summary>
public sealed class SelfTestTests
{
    [Theory]
    [InlineData("0 Ready Passed, 0 Ready Unanswered, 1 Ready Passed", 0, "no answer")]
    [InlineData("0 Ready Passed, 1 NoNetpoll None", 0, "not used")]
    [InlineData("0 Ready Passed, 1 Ready NotPolled", 1, "answered on eth7")]
    [InlineData("0 Ready Passed, 1 Down Passed", 1, "is down")]
    [InlineData("0 SendOnly None", 1, "cannot receive")]
    [InlineData("0 NoNetpoll None", 1, "Failed")]
    public void EachInterfaceWithNetpoll_NeedsOnePeerThatPasses(string targets, int exitCode, string text)
    {
        using var output = new StringWriter();

        SelfTestCommand.Write(Status(targets), nic => $"eth{nic}", On(output), isJson: false).ShouldBe(exitCode);

        output.ToString().ShouldMatch(@"n0 +eth0 ");
        output.ToString().ShouldContain(text);
    }

    [Fact]
    public async Task OnlyATestThatItStarted_OfTheCurrentConfiguration_Counts()
    {
        var before = Status("0 Down None, 1 Ready Passed");
        var changed = Status("1 Ready Passed") with { Cookie = 2 };
        var after = Status("1 Ready Unanswered") with { Cookie = 2 };
        Queue<ModuleStatus> reads = new([before with { IsTesting = true }, before, before, changed, after]);
        List<uint> starts = [];

        // The first start loses against one of rasd's.
        var run = new SelfTestRun(reads.Dequeue, targets =>
        {
            starts.Add(targets);
            return starts.Count > 1;
        });

        (await run.RunAsync(TestContext.Current.CancellationToken)).ShouldBeSameAs(after);
        starts.ShouldBe([0b10u, 0b10u, 0b1u]);
    }

    [Fact]
    public async Task AnotherNode_IsRefused_InsteadOfTestingThisOne()
    {
        using var output = new StringWriter();
        string[] args = ["doctor", "self-test", "--node", "n2"];

        (await Rasctl.RunAsync(args, On(output), TestContext.Current.CancellationToken)).ShouldBe(ExitCode.Usage);

        output.ToString().ShouldContain("on the node itself");
    }

    private static Surroundings On(StringWriter output) =>
        new(output, output, HasColour: false, 120, "n1", null, TimeProvider.System);

    /// <param name="targets">For each, its interface, link state and outcome.</param>
    private static ModuleStatus Status(string targets)
    {
        var words = targets.Split(", ").Select(target => target.Split(' ')).ToList();
        return new(
            Cookie: 1,
            [.. words.Select(word => Enum.Parse<ModuleLinkState>(word[1]))],
            [.. words.Select(word => new SelfTest(Enum.Parse<SelfTestOutcome>(word[2]), 7, TimeSpan.Zero))],
            IsTesting: false,
            SelfTestUnixMs: 0
        )
        {
            Labels = [.. words.Select((word, index) => new ModuleLabel(word[0][0] - '0', $"n{index}"))],
        };
    }
}
