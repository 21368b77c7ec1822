using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What the log says about notices: one start at a time, one end, and nothing forgotten by a snapshot.</summary>
public sealed class NotificationTests
{
    private static readonly NodeId First = new(0);
    private static readonly NodeId Second = new(1);
    private static readonly IncidentId Incident = new(new LogIndex(1));
    private static readonly AuditDetails Anna = new("anna", "new memory", 7);

    private readonly List<Entry> log = [];

    public NotificationTests() =>
        Append(new EntryPayload.Opened(new NodeId(2), default, 0, EventKind.Silent, null, 0, null, []));

    private ClusterState State => log.Aggregate(ClusterState.Empty, (state, entry) => state.Apply(entry, Instant.Zero));

    private Incident Announced => State.Incidents[Incident];

    [Fact]
    public void TwoNodes_ThatStartTheSameAttempt_AreOne()
    {
        Append(Notified(NotificationStage.Started, 1, First));
        Append(Notified(NotificationStage.Started, 1, Second));

        Announced.Notifications.ShouldHaveSingleItem().By.ShouldBe(First);
        Announced
            .WhyNot(Notified(NotificationStage.Started, 1, Second))
            .ShouldBe("attempt 1 of the notification to pager belongs to another node");
    }

    // Found by simulated lives: a process that was started anew took the start of the one before it for its own.
    [Fact]
    public void TwoProcessesOfOneNode_ThatStartTheSameAttempt_AreOne()
    {
        Append(Notified(NotificationStage.Started, 1, First));
        var again = Notified(NotificationStage.Started, 1, First) with { Process = 8 };

        Announced.WhyNot(again).ShouldNotBeEmpty();
        Announced.Notifications.ShouldNotContain(notification => notification.IsOf(again));
    }

    [Fact]
    public void NextAttempt_IsTheNextNumber()
    {
        Append(Notified(NotificationStage.Started, 2, First));
        Announced.Notifications.ShouldBeEmpty();

        Append(Notified(NotificationStage.Started, 1, First));
        Append(Notified(NotificationStage.Started, 2, Second));

        Announced.FindNotification("pager", NotificationMoment.Opened)!.By.ShouldBe(Second);
    }

    [Theory]
    [InlineData(NotificationStage.Sent)]
    [InlineData(NotificationStage.Failed)]
    [InlineData(NotificationStage.Unknown)]
    [InlineData(NotificationStage.Muted)]
    [InlineData(NotificationStage.Inhibited)]
    public void Notification_ThatHasEnded_NeitherStartsNorEndsAgain(NotificationStage end)
    {
        Append(Notified(NotificationStage.Started, 1, First));
        Append(Notified(end, 1, First));
        Append(Notified(NotificationStage.Started, 2, Second));
        Append(Notified(NotificationStage.Sent, 1, Second));

        Announced.Notifications.Select(one => one.Stage).ShouldBe([NotificationStage.Started, end]);
    }

    [Fact]
    public void Notices_OfOtherChannelsAndMoments_AreTheirOwn()
    {
        Append(Notified(NotificationStage.Sent, 0, First));
        Append(Notified(NotificationStage.Started, 1, First) with { Moment = NotificationMoment.Closed });
        Append(Notified(NotificationStage.Started, 1, First) with { Channel = "siren" });

        Announced.Notifications.Count.ShouldBe(3);
    }

    [Fact]
    public void Mute_CoversItsNodeAndKindsUntilItsEndOrUntilItIsTakenBack()
    {
        var silent = Announced;
        Append(new EntryPayload.Muted(new NodeId(2), [EventKind.Silent], 1000, false, Anna));

        State.NotificationRules.Find(silent, 999)!.Value.Index.ShouldBe(new LogIndex(2));
        State.NotificationRules.Find(silent, 1000).ShouldBeNull();
        State.NotificationRules.Find(silent with { Victim = First }, 999).ShouldBeNull();
        State.NotificationRules.Find(silent with { Kind = EventKind.Panic }, 999).ShouldBeNull();

        Append(new EntryPayload.Unmuted(new LogIndex(2), Anna));
        State.NotificationRules.Find(silent, 999).ShouldBeNull();
    }

    [Fact]
    public void Mute_OfAllNodesAndKinds_CoversEverything_AndTheOneThatEndsLastIsNamed()
    {
        Append(new EntryPayload.Muted(null, [], 1000, false, Anna));
        Append(new EntryPayload.Muted(null, [], 3000, false, Anna));
        Append(new EntryPayload.Muted(null, [], 2000, false, Anna));

        State.NotificationRules.Find(Announced, 0)!.Value.Index.ShouldBe(new LogIndex(3));
        State.NotificationRules.IndexOf(new EntryPayload.Muted(null, [], 2000, false, Anna)).ShouldBe(new LogIndex(4));
        State.NotificationRules.IndexOf(new EntryPayload.Muted(null, [], 4000, false, Anna)).ShouldBeNull();
    }

    [Fact]
    public void InALogBeforeLevel9_OneMuteMoreThanFits_DropsTheOneThatEndsFirst()
    {
        for (var at = 0; at <= NotificationRules.EarlyMutesMax; at++)
        {
            Append(new EntryPayload.Muted(null, [], 10_000 - at, false, Anna));
        }

        State.NotificationRules.Mutes.Count.ShouldBe(NotificationRules.EarlyMutesMax);
        State.NotificationRules.Mutes.Values.ShouldNotContain(mute =>
            mute.UntilUnixMs == 10_000 - NotificationRules.EarlyMutesMax
        );
    }

    [Fact]
    public void Snapshot_KeepsChannelsMutesAndNotices()
    {
        Append(new EntryPayload.ChannelDeclared("pager"));
        Append(new EntryPayload.ChannelDeclared("pager"));
        Append(new EntryPayload.Muted(null, [], 1000, true, Anna));
        Append(new EntryPayload.Muted(First, [], 1000, true, Anna));
        Append(new EntryPayload.Unmuted(new LogIndex(4), Anna));
        Append(new EntryPayload.ChannelDeclared("pager") { Topics = [] });
        var widened = new EntryPayload.ChannelDeclared("pager") { Topics = [new("panic", new LogIndex(7))] };
        Append(widened);
        Append(new EntryPayload.ChannelDeclared("pager"));
        var whole = State;

        var (_, retained) = whole.Retain(100);
        var kept = log.Where(entry => retained.Contains(entry.Index) || entry.Payload is EntryPayload.Opened)
            .Aggregate(ClusterState.Empty, (state, entry) => state.Apply(entry, Instant.Zero));

        kept.NotificationRules.Channels.ShouldBe(whole.NotificationRules.Channels);
        kept.NotificationRules.Holds(widened).ShouldBeTrue();
        kept.NotificationRules.Mutes.ShouldBe(whole.NotificationRules.Mutes);
        whole.NotificationRules.Channels.ShouldHaveSingleItem().Value.ShouldBe(new LogIndex(2));
        whole.NotificationRules.Mutes.ShouldHaveSingleItem().Key.ShouldBe(new LogIndex(5));
    }

    // It was sent, whoever takes entries now: who is refused would forget that, and people would be told again.
    [Theory]
    [InlineData(NotificationStage.Started, "the master is handing over or waiting for its disk; try again")]
    [InlineData(NotificationStage.Sent, "")]
    [InlineData(NotificationStage.Failed, "")]
    public void Outcome_ThatTheMasterCannotTakeNow_IsNotRefused(NotificationStage stage, string refusal)
    {
        var fixture = new MasterFixture();
        fixture.Hears(fixture.Report(2));
        var notification = Notified(stage, 1, First) with { Incident = fixture.Incident.Id };
        fixture.IsDiskSlow = true;
        var channel = 0;
        fixture.Does(0, () =>
        {
            while (fixture.Raft.Propose(new EntryPayload.ChannelDeclared($"{channel++}"))) { }
        });
        fixture.Does(0, () => fixture.Master.OnProposal(notification).Refusal.ShouldBe(refusal));
        fixture.Incident.Notifications.ShouldBeEmpty();
    }

    private static EntryPayload.Notified Notified(NotificationStage stage, int attempt, NodeId by) =>
        new(Incident, "pager", NotificationMoment.Opened, stage, attempt, by, 7, "");

    private void Append(EntryPayload payload) => log.Add(new Entry(new LogIndex(log.Count + 1), new Term(1), payload));
}
