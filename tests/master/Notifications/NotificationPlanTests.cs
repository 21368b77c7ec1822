using ClusterRas.Fabric;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>What the master does next about one notice, out of the ledger and two clocks.</summary>
public sealed class NotificationPlanTests
{
    private const int Victim = 2;
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);
    private static readonly NotificationChannel Pager = new(
        "pager",
        [EventKind.Panic, EventKind.Silent, EventKind.LinkChange],
        true,
        new NoDelivery()
    );

    private readonly Known known = new();

    public NotificationPlanTests() => known.Join(Victim);

    [Fact]
    public void New_IsSent()
    {
        var id = Open(EventKind.Panic);

        Next(id).ShouldBe(new NotificationStep.Send(1));
        Next(id, NotificationMoment.Closed).ShouldBe(new NotificationStep.Wait(null));
    }

    [Fact]
    public void KindThatIsNotWanted_MayGrowIntoOneThatIs()
    {
        var id = Open(EventKind.Silent);
        var panics = Pager with { Kinds = [EventKind.Panic] };
        Next(id, channel: panics).ShouldBe(new NotificationStep.Wait(null));

        known.Log(new EntryPayload.Reported(Id(id), Known.Report(3, Victim, EventKind.Panic), 0, null));
        Next(id, channel: panics).ShouldBe(new NotificationStep.Send(1));
    }

    [Fact]
    public void BelowTheChannelsSeverity_IsNotSent_UntilItEscalates()
    {
        var critical = Pager with
        {
            Kinds = [EventKind.Panic, EventKind.KernelReboot, EventKind.Condition],
            Policy = new() { MinSeverity = ConditionSeverity.Critical },
        };
        Next(Set(ConditionSeverity.Warning), channel: critical).ShouldBeOfType<NotificationStep.Over>();
        Next(Set(ConditionSeverity.Critical), channel: critical).ShouldBe(new NotificationStep.Send(1));

        var id = Open(EventKind.KernelReboot);
        Next(id, channel: critical).ShouldBe(new NotificationStep.Wait(null));
        known.Log(new EntryPayload.Reported(Id(id), Known.Report(3, Victim, EventKind.Panic), 0, null));
        Next(id, channel: critical).ShouldBe(new NotificationStep.Send(1));

        long Set(ConditionSeverity severity) =>
            known.Log(
                new EntryPayload.Opened(
                    Known.Node(Victim),
                    Known.BootOf(Victim),
                    0,
                    EventKind.Condition,
                    null,
                    0,
                    null,
                    []
                )
                {
                    Condition = new("disk-error", $"{severity}", severity, "I/O error", ConditionClearing.Reboot),
                }
            );
    }

    [Fact]
    public void KindThatIsNotWanted_IsOverOnceItsIncidentIs()
    {
        var id = Open(EventKind.Silent);
        Close(id);

        Next(id, channel: Pager with { Kinds = [EventKind.Panic] }).ShouldBeOfType<NotificationStep.Over>();
    }

    [Fact]
    public void KindThatHasGrownOutOfTheList_HasItsEndToldToWhomItsBeginningWas()
    {
        var id = Open(EventKind.Silent);
        var silences = Pager with { Kinds = [EventKind.Silent] };
        Notification(id, NotificationStage.Sent, 1, by: 1);
        known.Log(new EntryPayload.Reported(Id(id), Known.Report(3, Victim, EventKind.KernelReboot), 0, null));
        Close(id);

        Next(id, channel: silences).ShouldBeOfType<NotificationStep.Over>();
        Next(id, NotificationMoment.Closed, channel: silences).ShouldBe(new NotificationStep.Send(1));
    }

    [Fact]
    public void PowerOffThatWasRefused_HasAnEnd_AndAMemoryFaultHasNone()
    {
        var off = Open(EventKind.PowerOff);
        Notification(off, NotificationStage.Sent, 1, by: 1);
        known.Log(new EntryPayload.Closed(Id(off), CloseReason.Noted, ""));
        var fault = Open(EventKind.MemoryFault);
        Notification(fault, NotificationStage.Sent, 1, by: 1);

        Next(off, NotificationMoment.Closed).ShouldBe(new NotificationStep.Send(1));
        Next(fault, NotificationMoment.Closed).ShouldBeOfType<NotificationStep.Over>();
    }

    [Fact]
    public void StartedByAnEarlierMasterThatLives_IsWaitedFor_AndThenSentAgain()
    {
        var id = Open(EventKind.Panic);
        Notification(id, NotificationStage.Started, 1, by: 3);

        Next(id, masterFor: TimeSpan.FromSeconds(1)).ShouldBe(new NotificationStep.Wait(TimeSpan.FromSeconds(5)));
        Next(id, masterFor: TimeSpan.FromSeconds(6)).ShouldBe(new NotificationStep.Send(2));
    }

    [Theory]
    [InlineData(NodeHealth.Unheard)]
    [InlineData(NodeHealth.AgentDown)]
    [InlineData(NodeHealth.Unknown)]
    public void StartedByAMasterThatIsGone_IsSentAgainAtOnce(NodeHealth health)
    {
        var id = Open(EventKind.Panic);
        Notification(id, NotificationStage.Started, 1, by: 3);
        known.Health[3] = health;

        Next(id, masterFor: TimeSpan.Zero).ShouldBe(new NotificationStep.Send(2));
    }

    [Fact]
    public void StartedByAMasterThatHasSaidItsFailureReports_IsSentAgainAtOnce()
    {
        var id = Open(EventKind.Panic);
        Notification(id, NotificationStage.Started, 1, by: Victim);

        Next(id, masterFor: TimeSpan.Zero).ShouldBe(new NotificationStep.Send(2));
    }

    [Theory]
    [InlineData(NotificationStage.Sent, true)]
    [InlineData(NotificationStage.Failed, false)]
    [InlineData(NotificationStage.Unknown, false)]
    [InlineData(NotificationStage.Muted, false)]
    [InlineData(NotificationStage.Inhibited, false)]
    public void End_IsToldToWhomTheBeginningWasNotified(NotificationStage beginning, bool isNotified)
    {
        var id = Open(EventKind.Panic);
        Notification(id, beginning, 1, by: 1);
        Close(id);

        Next(id).ShouldBeOfType<NotificationStep.Over>();
        if (isNotified)
        {
            Next(id, NotificationMoment.Closed).ShouldBe(new NotificationStep.Send(1));
        }
        else
        {
            Next(id, NotificationMoment.Closed).ShouldBeOfType<NotificationStep.Over>();
        }

        Next(id, NotificationMoment.Closed, channel: Pager with { TellsEnd = false })
            .ShouldBeOfType<NotificationStep.Over>();
    }

    [Fact]
    public void Mute_OfAnOpenIncident_IsWaitedOut_AndOfAnEndedOneRecorded()
    {
        var id = Open(EventKind.Panic);
        known.Log(new EntryPayload.Muted(Known.Node(Victim), [], 5000, false, new AuditDetails("anna", "", 0)));

        Next(id, nowUnixMs: 3000).ShouldBe(new NotificationStep.Wait(TimeSpan.FromSeconds(2)));
        Next(id, nowUnixMs: 5000).ShouldBe(new NotificationStep.Send(1));
        Close(id);
        Next(id, nowUnixMs: 3000)
            .ShouldBe(new NotificationStep.Record(NotificationStage.Muted, $"mute {id + 1}, by anna"));
    }

    [Fact]
    public void Port_WaitsForItsNode_AndIsHiddenByItsDeath()
    {
        var id = Open(EventKind.LinkChange);

        Next(id, age: TimeSpan.FromSeconds(1)).ShouldBe(new NotificationStep.Wait(TimeSpan.FromSeconds(2)));
        Next(id, age: TimeSpan.FromSeconds(3)).ShouldBe(new NotificationStep.Send(1));
        var graver = Open(EventKind.Silent);
        Next(id, age: TimeSpan.FromSeconds(1))
            .ShouldBe(new NotificationStep.Record(NotificationStage.Inhibited, $"incident {graver} of the same node"));
    }

    private static IncidentId Id(long id) => new(new LogIndex(id));

    private long Open(EventKind kind) =>
        known.Open(Victim, kind, kind == EventKind.Silent ? null : Known.Report(3, Victim, kind, (ulong)kind));

    private void Close(long id) => known.Log(new EntryPayload.Closed(Id(id), CloseReason.Operator, "anna"));

    private void Notification(long id, NotificationStage stage, int attempt, int by) =>
        known.Log(
            new EntryPayload.Notified(Id(id), "pager", NotificationMoment.Opened, stage, attempt, Known.Node(by), 7, "")
        );

    private NotificationStep Next(
        long id,
        NotificationMoment moment = NotificationMoment.Opened,
        NotificationChannel? channel = null,
        TimeSpan? masterFor = null,
        TimeSpan? age = null,
        long nowUnixMs = 0
    )
    {
        var status = known.Status();
        channel ??= Pager;
        var plan = new NotificationPlan(status, nowUnixMs, masterFor ?? Long)
        {
            Coverage = new Dictionary<string, ChannelCoverage>
            {
                [channel.Name] = new(channel, ClusterState.Empty, default),
            },
        };
        return plan.Of(status.State.Incidents[Id(id)], channel, moment, age ?? Long);
    }

    private sealed class NoDelivery : INotificationDelivery
    {
        public TimeSpan Patience => TimeSpan.FromSeconds(5);

        public Task<DeliveryOutcome> AttemptAsync(Notification notification, CancellationToken stop) =>
            throw new InvalidOperationException("nothing is sent here");
    }
}
