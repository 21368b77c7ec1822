using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>Which incidents a channel gets, by default and after its settings have changed.</summary>
public sealed class CoverageTests
{
    private static readonly ChannelPolicy Default = new()
    {
        SendsOrderlyReboots = false,
        MinConditionSeverity = ConditionSeverity.Critical,
        RebootTimeout = TimeSpan.FromSeconds(60),
    };

    private readonly NotificationFixture chat = new(Default);

    private IEnumerable<string> Nodes => chat.Sent.Select(one => one.Message.Node);

    [Fact]
    public void ByDefault_CriticalConditionsAndQuarantinesAreSent_ButNoWarning()
    {
        chat.Set(2, Fault(ConditionSeverity.Warning));
        chat.Set(3, Fault(ConditionSeverity.Critical));
        chat.Set(4, Condition.OfQuarantine("by ann"));
        chat.Run(1);

        chat.Summaries.ShouldBe(["n03 of test: critical condition disk-error", "n04 of test: quarantined"]);
    }

    [Fact]
    public void ByDefault_ARebootIsSentOnlyIfItGoesWrong_OrIsADrill()
    {
        var (orderly, panics, crashed) = (Reboot(2), Reboot(3), Reboot(4));
        Reboot(5);
        chat.Known.Health[5] = NodeHealth.Unheard;
        chat.Run(5);
        chat.Close(orderly);
        chat.Close(crashed);
        chat.Run(5);
        chat.Sent.ShouldBeEmpty();

        chat.Report(panics, EventKind.Panic);
        chat.AttachDump(crashed, AttachmentStates.Complete);
        chat.Open(6, EventKind.KernelReboot, origin: ReportOrigin.Drill);
        chat.Run(100);

        chat.Summaries.ShouldBe([
            "n03 of test: kernel panic",
            "n04 of test: kernel reboot",
            "[drill] n06 of test: kernel reboot",
            "n04 of test: resolved, back after a reboot",
            "n05 of test: not back after a reboot",
        ]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Widening_SendsNothingOfThePast_ButAllThatFollows(bool wasRecorded)
    {
        var wide = chat.Channel with { Policy = new() };
        chat.RecordsTopics = wasRecorded;
        chat.Channel = wide with { Kinds = [EventKind.Silent], TellsEnd = false };
        var (silent, escalated) = (chat.Open(2, EventKind.Silent), chat.Open(3, EventKind.Silent));
        chat.Run(1);
        chat.Close(silent);
        chat.Close(chat.Open(4, EventKind.Panic));
        chat.Open(5, EventKind.OutOfMemory);
        chat.Set(6, Fault(ConditionSeverity.Critical));
        chat.Close(Reboot(7));
        chat.Run(1);
        chat.Sent.Clear();

        Reconfigure(wide);
        Reconfigure(wide);
        chat.Sent.ShouldBeEmpty();

        chat.Set(8, Fault(ConditionSeverity.Info));
        chat.Report(escalated, EventKind.Panic);
        chat.Close(escalated);
        chat.Run(1);
        chat.Summaries.ShouldBe([
            "n03 of test: escalated to kernel panic",
            "n03 of test: resolved, back after a reboot",
            "n08 of test: info condition disk-error",
        ]);
    }

    [Fact]
    public void NarrowingAndWideningAgain_SendsOnlyTheNodesThatAreStillDown()
    {
        var wide = chat.Channel;
        chat.Open(2, EventKind.OutOfMemory);
        chat.Run(1);
        Reconfigure(wide with { Kinds = [EventKind.LinkChange] });
        chat.Open(3, EventKind.OutOfMemory);
        chat.Close(chat.Open(4, EventKind.Panic));
        chat.Open(5, EventKind.Panic);
        chat.Run(1);

        Reconfigure(wide);

        Nodes.ShouldBe(["n02", "n05"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Backlog_SurvivesAFailover(bool wasRecorded)
    {
        chat.RecordsTopics = wasRecorded;
        chat.Open(2, EventKind.OutOfMemory);
        chat.Run(1);
        chat.Open(3, EventKind.OutOfMemory);

        Reconfigure(chat.Channel);

        Nodes.ShouldBe(["n02", "n03"]);
    }

    private static Condition Fault(ConditionSeverity severity) =>
        new("disk-error", "sda", severity, "I/O error", ConditionClearing.Reboot);

    private IncidentId Reboot(int node) => chat.Open(node, EventKind.KernelReboot, "systemd: reboot");

    private void Reconfigure(NotificationChannel channel)
    {
        (chat.Channel, chat.RecordsTopics) = (channel, true);
        chat.FailOver();
        chat.Run(5);
    }
}
