using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class SelfTestTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    [Theory]
    [InlineData("Passed", "Unanswered Passed", PanicReportingState.Armed, "")]
    [InlineData("Passed", "None", PanicReportingState.Unverified, "rail 1: the self-test is running")]
    [InlineData("None", "Unanswered None", PanicReportingState.Unverified, "the self-test is running")]
    [InlineData("Passed", "NotPolled", PanicReportingState.Degraded, "rail 1: the ack from n2 would arrive on eth7")]
    [InlineData("None", "Unanswered", PanicReportingState.Degraded, "rail 1: no answer from n2")]
    [InlineData("NotPolled", "Unanswered", PanicReportingState.SelfTestFailed, "rail 0: the ack")]
    public void Armed_NeedsAPassedTestOnEveryRail(string rail0, string rail1, PanicReportingState state, string detail)
    {
        string[] rails = [rail0, rail1];

        var result = ArmingResult.Of(
            from rail in rails.Index()
            from peer in rail.Item.Split(' ')
            select RailResult.Of(new Die(rail.Index), "eth0", ModuleLinkState.Ready, null, Verdict(peer))
        );

        result.State.ShouldBe(state);
        result
            .With("", waits: false)
            .State.ShouldBe(state == PanicReportingState.SelfTestFailed ? state : PanicReportingState.SendOnly);
        result.Detail.ShouldContain(detail);

        static SelfTestVerdict Verdict(string word)
        {
            var test = new SelfTest(Enum.Parse<SelfTestOutcome>(word), 7, TimeSpan.Zero);
            return SelfTestVerdict.Of(test, "n2", nic => $"eth{nic}", isScheduled: true);
        }
    }

    [Theory]
    [InlineData(SelfTestOutcome.None, false, PanicReportingState.Unverified)]
    [InlineData(SelfTestOutcome.Passed, false, PanicReportingState.Armed)]
    [InlineData(SelfTestOutcome.Passed, true, PanicReportingState.Unverified)]
    [InlineData(SelfTestOutcome.Unanswered, false, PanicReportingState.Degraded)]
    public void WithTheTestOff_AResultHoldsUntilANicChanges(
        SelfTestOutcome outcome,
        bool hasChanged,
        PanicReportingState state
    )
    {
        var test = Test(outcome, hasChanged ? SelfTest.Outdated : 100 * Interval);

        var verdict = SelfTestVerdict.Of(test, "n2", _ => "", isScheduled: false);

        verdict.State.ShouldBe(state);
        (verdict.Reason == "panic_self_test is off").ShouldBe(state == PanicReportingState.Unverified);
    }

    [Fact]
    public void Labels_AreRead_AndAStatusWithoutThemIsUnsupported()
    {
        var bytes = new byte[ModuleStatus.Length];
        (bytes[0], bytes[4], bytes[240 + 68]) = (1, 2, 7);
        "n2"u8.CopyTo(bytes.AsSpan(240 + 68 + 4));

        ModuleStatus.Parse(bytes)!.Labels.ShouldBe([new(0, ""), new(7, "n2")]);
        ModuleStatus.Parse(bytes[..240]).ShouldBeNull();
    }

    [Fact]
    public void NewTarget_IsTestedAtOnce_AndAPassedOneOnlyWhenItsResultIsOld()
    {
        var schedule = new SelfTestSchedule(Interval);
        var (fresh, old) = (Test(SelfTestOutcome.Passed, TimeSpan.Zero), Test(SelfTestOutcome.Passed, Interval));

        schedule.Next([(0, fresh), (3, default)], At(0)).ShouldBe(0b1000u);
        schedule.Next([(0, fresh), (3, fresh)], At(3000)).ShouldBe(0u);
        schedule.Next([(0, old), (3, fresh)], At(3600)).ShouldBe(0b1u);
    }

    [Fact]
    public void ResultOfAnEarlierProcess_IsTestedAgain()
    {
        var schedule = new SelfTestSchedule(Interval);

        schedule.Next([(0, Test(SelfTestOutcome.Passed, TimeSpan.FromSeconds(60)))], At(100)).ShouldBe(1u);
        schedule.Next([(0, Test(SelfTestOutcome.Passed, TimeSpan.FromSeconds(61)))], At(160)).ShouldBe(0u);
    }

    [Theory]
    [InlineData("Passed", 9999, new[] { 0, 10, 20, 30 })]
    [InlineData("Unanswered", 0, new[] { 0, 6, 18, 42, 90, 150, 210 })]
    public void FlappingNicOrFailingTarget_IsTestedAtALimitedRate(string outcome, int ageSeconds, int[] expected)
    {
        var schedule = new SelfTestSchedule(Interval);
        var last = Test(Enum.Parse<SelfTestOutcome>(outcome), TimeSpan.FromSeconds(ageSeconds));

        var starts = Enumerable.Range(0, expected[^1] + 1).Where(second => schedule.Next([(0, last)], At(second)) != 0);

        starts.ToArray().ShouldBe(expected);
    }

    [Theory]
    [InlineData(32, false)]
    [InlineData(40, false)]
    [InlineData(240, false)]
    [InlineData(ModuleStatus.Length, true)]
    public void TheShorterStatusOfAnOlderModule_IsRefused(int length, bool isRead)
    {
        var bytes = new byte[length];
        (bytes[0], bytes[4], bytes[16]) = (1, 1, 1);

        (ModuleStatus.Parse(bytes)?.Links).ShouldBe(isRead ? [ModuleLinkState.Ready] : null);
    }

    private static SelfTest Test(SelfTestOutcome outcome, TimeSpan age) => new(outcome, 2, age);

    private static Instant At(int seconds) => new Instant(0) + TimeSpan.FromSeconds(seconds);
}
