using ClusterRas.Fabric;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>One page for one outage.</summary>
public sealed class OutagePagingTests
{
    private static readonly Condition Gpu = new(
        "gpu-failed",
        "gpu0",
        ConditionSeverity.Critical,
        "Xid 79",
        ConditionClearing.Operator
    );
    private static readonly ChannelPolicy Pager = new() { MinSeverity = ConditionSeverity.Critical };
    private static readonly ChannelPolicy Chat = new() { SendsUpdates = true };

    [Fact]
    public void Repair_WithAQuarantineAnUnpluggedNodeAndAFailover_PagesOnce()
    {
        var pager = new NotificationFixture(Pager);
        Repair(pager);

        Opened(pager).ShouldBe([("n02 of test: critical condition gpu-failed", "critical", "")]);
    }

    [Fact]
    public void FurtherFaults_AreWarningsForAChannelThatTakesUpdates()
    {
        var chat = new NotificationFixture(Chat);
        Repair(chat);

        Opened(chat)
            .Select(one => (one.Severity, one.Update))
            .ShouldBe([("critical", ""), ("warning", "fault"), ("warning", "fault")]);
        Opened(chat).Last().Summary.ShouldBe("n02 of test: kernel panic, already out of service");
    }

    [Fact]
    public void FurtherFault_PagesWithoutAnOwner_AlsoOnceTheOwnerHasLeft()
    {
        var pager = new NotificationFixture(Pager);
        var first = pager.Set(2, Gpu);
        pager.Set(3, Gpu);
        Note(pager, first, new(NoteKind.Take, ""));
        pager.Run(5);
        pager.Open(2, EventKind.Panic);
        pager.Open(3, EventKind.Panic);
        pager.Run(5);
        pager.Summaries.Skip(2).ShouldBe(["n03 of test: kernel panic"]);

        Note(pager, first, new(NoteKind.Untake, ""));
        pager.Run(5);
        pager.Summaries.Skip(3).ShouldBe(["n02 of test: kernel panic"]);
    }

    [Fact]
    public void ConditionThatWasAnUpdate_PagesOnce_WhenItsOutageLosesItsOwner()
    {
        var chat = new NotificationFixture(Chat);
        var hold = Quarantine(chat);
        chat.Set(2, Gpu);
        chat.Run(5);
        Clear(chat, hold);
        chat.Run(5);
        chat.FailOver();
        chat.Run(5);

        chat.Sent.Select(one => (one.Message.UpdateWord, one.Message.Severity))
            .ShouldBe([("fault", "warning"), ("escalated", "critical")]);
    }

    [Fact]
    public void TakingAnOutage_IsNoSecondPage()
    {
        var chat = new NotificationFixture(Chat);
        var fault = chat.Set(2, Gpu);
        chat.Run(5);
        Note(chat, fault, new(NoteKind.Take, ""));
        chat.Run(5);

        chat.Sent.Select(one => (one.Message.UpdateWord, one.Message.Severity))
            .ShouldBe([("", "critical"), ("annotated", "warning")]);
    }

    [Fact]
    public void MissedDueDate_RemindsOnce_AndAgainForANewDate_ButNotAfterTheReturn()
    {
        var pager = new NotificationFixture(Pager);
        var hold = Quarantine(pager);
        Note(pager, hold, OutageNote.Due(20_000));
        Note(pager, hold, new(NoteKind.Ticket, "RMA-1"));
        pager.Run(30);
        pager.FailOver();
        Note(pager, hold, new(NoteKind.Note, "waiting for the part"));
        pager.Run(10);
        Note(pager, hold, OutageNote.Due(50_000));
        pager.Run(20);
        Note(pager, hold, OutageNote.Due(70_000));
        Clear(pager, hold);
        pager.Run(20);

        pager
            .Sent.Select(one => (one.At.TotalSeconds, one.Message.UpdateWord, one.Message.Ticket))
            .ShouldBe([(20, "reminder", "RMA-1"), (50, "reminder", "RMA-1")]);
        pager.Sent.Select(one => one.Message.Key).ShouldBeUnique();
    }

    [Theory]
    [InlineData(EventKind.Panic, true, "n02 of test: kernel panic, during maintenance")]
    [InlineData(EventKind.Panic, false, null)]
    [InlineData(EventKind.KernelReboot, true, null)]
    [InlineData(EventKind.Silent, true, null)]
    public void InMaintenance_OnlyAPanicIsReported_AsAWarning(EventKind kind, bool isMaintenance, string? summary)
    {
        NotificationFixture[] channels = [new(new()), new(Pager)];
        foreach (var channel in channels)
        {
            channel.Known.Log(new EntryPayload.Muted(Known.Node(2), [], 1_000_000, isMaintenance, new("ana", "", 0)));
            channel.Open(2, kind, kind == EventKind.Panic ? "Fatal exception" : "");
            channel.Run(5);
        }

        Opened(channels[0]).ShouldBe(summary is null ? [] : [(summary, "warning", "")]);
        channels[1].Sent.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(ConditionSeverity.Info)]
    [InlineData(ConditionSeverity.Critical)]
    public void PanicInMaintenance_PagesIfTheNodeIsStillDownAfterTheWindow(ConditionSeverity least)
    {
        var channel = new NotificationFixture(new() { MinSeverity = least, RebootTimeout = TimeSpan.FromSeconds(30) });
        channel.Known.Log(new EntryPayload.Muted(Known.Node(2), [], 60_000, true, new("ana", "", 0)));
        channel.Known.Health[2] = NodeHealth.Unheard;
        channel.Open(2, EventKind.Panic, "Fatal exception");
        channel.Run(90);

        channel
            .Sent.Where(one => one.Message.Severity == "critical")
            .ShouldHaveSingleItem()
            .At.TotalSeconds.ShouldBe(60);
    }

    private static void Repair(NotificationFixture channel)
    {
        var fault = channel.Set(2, Gpu);
        channel.Run(5);
        var hold = Quarantine(channel);
        channel.Run(5);
        var unplugged = channel.Open(2, EventKind.Silent);
        channel.Run(30);
        channel.FailOver();
        channel.Close(unplugged);
        Clear(channel, fault);
        var panic = channel.Open(2, EventKind.Panic);
        channel.Run(5);
        channel.Close(panic);
        Clear(channel, hold);
        channel.FailOver();
        channel.Run(120);
    }

    private static IEnumerable<(string Summary, string Severity, string Update)> Opened(NotificationFixture channel) =>
        channel
            .Sent.Select(one => one.Message)
            .Where(one => one.Moment == NotificationMoment.Opened)
            .Select(one => (one.Summary.Split(" (")[0], one.Severity, one.UpdateWord));

    private static IncidentId Quarantine(NotificationFixture channel) =>
        new(
            new LogIndex(
                channel.Known.Log(
                    new EntryPayload.Opened(Known.Node(2), Known.BootOf(2), 0, EventKind.Condition, null, 0, null, [])
                    {
                        Condition = Condition.OfQuarantine("by ana: GPU"),
                        Order = new(1),
                    }
                )
            )
        );

    private static void Clear(NotificationFixture channel, IncidentId id) =>
        channel.Known.Log(
            new EntryPayload.ConditionChanged(
                id,
                channel.Known.Status().State.Incidents[id].Condition!.Condition,
                IsCleared: true,
                "ana"
            )
        );

    private static void Note(NotificationFixture channel, IncidentId id, OutageNote note) =>
        channel.Known.Log(new EntryPayload.Noted(id, note, "ana", channel.Known.Status().CommitIndex));
}
