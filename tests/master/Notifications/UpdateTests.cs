using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>What a message says, and the messages that follow it: escalations, diagnoses and overdue reboots.</summary>
public sealed class UpdateTests
{
    private static readonly ChannelPolicy Updates = new()
    {
        SendsUpdates = true,
        ConsoleUrl = "https://ras.test",
        RebootTimeout = TimeSpan.FromSeconds(60),
    };

    private readonly NotificationFixture chat = new(Updates);

    [Fact]
    public void Message_AnswersTheFirstQuestions()
    {
        chat.AttachTrace(chat.Open(3, EventKind.Panic));
        chat.AttachTrace(chat.Open(3, EventKind.Panic));
        chat.AttachTrace(chat.Open(4, EventKind.Panic, origin: ReportOrigin.Drill));
        chat.Known.Log(
            new EntryPayload.BootDescribed(Known.Node(2), Known.BootOf(2).Id, new("6.1.0\nx", 0, "", ""), 0)
        );
        var id = chat.Open(2, EventKind.Panic, "Fatal exception");
        chat.AttachTrace(id);
        chat.AttachDump(id, AttachmentStates.Complete);
        chat.Run(10);

        MessageLines
            .Of(chat.Sent.Single(one => one.Message.Incident == id).Message)
            .ShouldBe([
                "> Fatal exception",
                "cause: Oops in nic_poll",
                "kernel: 6.1.0 x",
                "known issue: OPS-112",
                "seen: 3 times, on 2 nodes (signature 5ig)",
                "dump: /crash/vmcore on n01 (complete)",
                $"https://ras.test/#/incidents/{id}",
                "reported by n01; master n01",
            ]);
    }

    [Theory]
    [InlineData(EventKind.Silent)]
    [InlineData(EventKind.KernelReboot)]
    public void EscalationToPanic_IsSentOnce_UnderAKeyOfItsOwn(EventKind first)
    {
        var plain = new NotificationFixture(new());
        var id = plain.Open(2, first);
        plain.Run(1);
        plain.Report(id, EventKind.KernelReboot);
        plain.Run(1);
        plain.Report(id, EventKind.Panic);
        plain.AttachTrace(id);
        plain.Close(id);
        plain.Run(5);
        plain.FailOver();
        plain.Run(5);

        plain
            .Sent.Select(one => (one.Message.MomentWord, one.Message.UpdateWord, one.Message.Kind))
            .ShouldBe([
                ("opened", "", first),
                ("opened", "escalated", EventKind.Panic),
                ("closed", "", EventKind.Panic),
            ]);
        plain.Sent.Select(one => one.Message.Key).ShouldBeUnique();
    }

    [Fact]
    public void Escalation_IsSent_IfTheReceiverMayHaveDroppedTheRepeatThatCarriedIt()
    {
        chat.Hangs = true;
        var id = chat.Open(2, EventKind.KernelReboot);
        chat.Run(1);
        chat.Report(id, EventKind.Panic);
        chat.FailOver();
        chat.Run(1);

        chat.Sent.Select(one => one.Message.Moment)
            .ShouldBe([NotificationMoment.Opened, NotificationMoment.Opened, NotificationMoment.Escalated]);
    }

    [Fact]
    public void Diagnosis_IsOneUpdate_ThatWaitsForADumpInProgress()
    {
        var id = chat.Open(2, EventKind.Panic);
        chat.Run(1);
        chat.AttachDump(id, AttachmentStates.Incomplete);
        chat.AttachTrace(id);
        chat.Run(10);
        chat.Sent.Count.ShouldBe(1);

        chat.AttachDump(id, AttachmentStates.Complete);
        chat.Run(1);
        chat.AttachTrace(id, "better");
        chat.FailOver();
        chat.Run(40);

        chat.Summaries.ShouldBe(["n02 of test: kernel panic", "n02 of test: kernel panic, diagnosis available"]);
        chat.Sent[1].Message.Details.DumpState.ShouldBe("complete");
    }

    [Fact]
    public void Diagnosis_AfterTheEnd_DoesNotReopenTheIncident_AndIsNotSentIfTheEndHadIt()
    {
        var (late, early) = (chat.Open(2, EventKind.Panic), chat.Open(3, EventKind.Panic));
        chat.Run(1);
        chat.AttachTrace(early);
        chat.Close(early);
        chat.Close(late);
        chat.Run(1);
        chat.AttachTrace(late);
        chat.Run(5);

        var update = chat.Sent.Single(one => one.Message.Moment == NotificationMoment.Diagnosed).Message;
        (update.Incident, update.MomentWord).ShouldBe((late, "closed"));
    }

    [Fact]
    public void PanicFromTheModule_WaitsForItsTrace_ButOnlyASecond()
    {
        var id = chat.Open(2, EventKind.Panic, origin: ReportOrigin.KernelModule);
        chat.Open(3, EventKind.Panic, origin: ReportOrigin.KernelModule);
        chat.Run(0.25);
        chat.AttachTrace(id);
        chat.Run(5);

        chat.Sent.Select(one => (one.At.TotalSeconds, one.Message.Details.Signature))
            .ShouldBe([(0.25, "5ig"), (1, "")]);
    }

    [Fact]
    public void WithAScheduler_ItWaitsForTheLostJobsToo()
    {
        chat.AwaitsCasualties = true;
        var id = chat.Open(2, EventKind.Panic, origin: ReportOrigin.KernelModule);
        chat.AttachTrace(id);
        chat.AttachTrace(chat.Open(3, EventKind.Panic, origin: ReportOrigin.KernelModule));
        chat.Run(0.5);
        var mark = new Attachment(AttachmentTypes.Action, AttachmentSources.Policy, 0, "");
        chat.Attach(id, mark with { Name = ActionNames.SchedulerMark, Casualties = new(1, 1, [new("job", "7")]) });
        chat.Run(5);

        chat.Sent.Select(one => (one.At.TotalSeconds, one.Message.Details.Lost)).ShouldBe([(0.5, "job 7"), (1, "")]);
    }

    [Fact]
    public void ANewOption_DoesNotReplayHistory()
    {
        var old = new NotificationFixture(Updates with { SendsUpdates = false });
        var id = old.Open(2, EventKind.Silent);
        old.Run(1);
        old.Report(id, EventKind.Panic);
        old.Run(1);
        old.AttachTrace(id);
        old.Run(5);
        old.Channel = old.Channel with { Policy = Updates };
        old.FailOver();
        old.Run(5);

        old.Sent.Count.ShouldBe(2);
    }

    [Theory]
    [InlineData("systemd: reboot", "", "kernel reboot", "not back after a reboot")]
    [InlineData("systemd: shutdown", "", "shutting down", "not back after a shutdown")]
    [InlineData("systemd: shutdown", "kernel: poweroff", "shutting down", null)]
    [InlineData("systemd: poweroff", "", "powering off", null)]
    [InlineData("kernel: halt", "", "halting", null)]
    public void Shutdown_IsNamed_AndOverdueUnlessItWasMeantToLast(
        string text,
        string later,
        string named,
        string? overdue
    )
    {
        var id = chat.Open(2, EventKind.KernelReboot, text);
        chat.Known.Health[2] = NodeHealth.Unheard;
        chat.Run(50);
        chat.Report(id, EventKind.KernelReboot, later);
        chat.Summaries.ShouldBe([$"n02 of test: {named}"]);

        chat.Run(100);

        chat.Summaries.Skip(1).ShouldBe(overdue is null ? [] : [$"n02 of test: {overdue}"]);
    }

    [Fact]
    public void OverdueReboot_ReachesTheCriticalChannel_AfterMaintenance_AndNeverForALiveNode()
    {
        chat.Channel = chat.Channel with { Kinds = [EventKind.Panic, EventKind.Silent] };
        chat.Known.Log(new EntryPayload.Muted(Known.Node(2), [], 100_000, true, new AuditDetails("ann", "", 0)));
        var id = chat.Open(2, EventKind.KernelReboot);
        chat.Open(3, EventKind.KernelReboot);
        chat.Known.Health[2] = NodeHealth.AgentDown;
        chat.Run(120);
        chat.Close(id);
        chat.Run(1);

        chat.Summaries.ShouldBe(["n02 of test: not back after a reboot", "n02 of test: resolved, back after a reboot"]);
        (chat.Sent[0].At.TotalSeconds, chat.Sent[0].Message.Severity).ShouldBe((100, "critical"));
    }
}
