using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Which requests a master appends, which are already satisfied, and which it refuses.</summary>
public class ProposalTests
{
    private static readonly AuditDetails Anna = new("anna", "new memory", 7);

    private readonly MiniCluster cluster = new(3);
    private readonly IncidentId incident;
    private ulong nonce = 100;

    public ProposalTests()
    {
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        cluster.Run(0.5);
        cluster.Give(1, new Input.Raised(cluster.Panic(2, 1), null));
        cluster.RunUntil(() => State.Incidents.Count == 1).ShouldBeTrue();
        cluster.Run(0.5);
        incident = State.Incidents.Keys.Single();
    }

    private ClusterState State => cluster.Status(cluster.Master).State;

    /// <returns>What became of it, and how many entries it made.</returns>
    private (string Refusal, int Entries) Asks(EntryPayload proposal)
    {
        var before = Entries();
        cluster.Give(0, new Input.Asked(++nonce, proposal));
        cluster.RunUntil(() => Granted(0, nonce).Length > 0, 3).ShouldBeTrue();
        return (Granted(0, nonce)[0], Entries() - before);

        int Entries() => cluster.Disks[cluster.Master].Entries.Count;
    }

    private EntryPayload.Notified Notified(int attempt, int by = 0) =>
        new(incident, "pager", NotificationMoment.Opened, NotificationStage.Started, attempt, new NodeId(by), 7, "");

    [Fact]
    public void Notification_IsOfAnIncidentThatIsThere_AndItsNextStep()
    {
        Asks(Notified(1) with { Incident = new IncidentId(new LogIndex(9_999)) }).ShouldBe(("no incident 9999", 0));
        Asks(Notified(2)).ShouldBe(("attempt 0 of the notification to pager belongs to another node", 0));
        Asks(Notified(1)).ShouldBe(("", 1));
        Asks(Notified(1)).ShouldBe(("", 0), "it is so already");
        Asks(Notified(1, by: 2)).ShouldBe(("attempt 1 of the notification to pager belongs to another node", 0));
    }

    [Fact]
    public void ChannelAndMute_AreAppendedOnce()
    {
        Asks(new EntryPayload.ChannelDeclared("pager")).ShouldBe(("", 1));
        Asks(new EntryPayload.ChannelDeclared("pager")).ShouldBe(("", 0));
        Asks(new EntryPayload.ChannelDeclared("pager") { Topics = [] }).ShouldBe(("", 1));
        Asks(new EntryPayload.ChannelDeclared("pager") { Topics = [] }).ShouldBe(("", 0));
        var mute = new EntryPayload.Muted(null, [], 1_000, false, Anna);
        Asks(mute).ShouldBe(("", 1));
        Asks(mute).ShouldBe(("", 0));
        var taken = new EntryPayload.Unmuted(State.NotificationRules.Mutes.Keys.Single(), Anna);
        Asks(taken).ShouldBe(("", 1));
        Asks(taken).ShouldBe(("", 0));
        State.NotificationRules.Mutes.ShouldBeEmpty();
    }

    [Fact]
    public void Unmute_OfWhatIsNoMuteYet_IsRefused() =>
        Asks(new EntryPayload.Unmuted(new LogIndex(9_999), Anna)).ShouldBe(("no mute 9999", 0));

    // The master removes the mute, and the node that was asked has read neither entry (seed 745000000000825).
    [Fact]
    public void Unmute_OfWhatTheAskedNodeHasNotRead_IsDoneWhenItReadsIt()
    {
        var fixture = new NodeFixture();
        fixture.Follows(1);
        var taken = new EntryPayload.Unmuted(new LogIndex(2), Anna);
        fixture.Does(new Input.Asked(7, taken));
        fixture.Done<Effect.Granted>().ShouldBeEmpty();
        fixture.Reads(new EntryPayload.Muted(null, [], 1_000, false, Anna));
        fixture.Done<Effect.Granted>().ShouldBeEmpty();
        fixture.Reads(taken);
        fixture.Done<Effect.Granted>().ShouldBe([new Effect.Granted(7, "")]);
    }

    // The node that is asked may not have read the entry to undo, and a single message to the master may be lost.
    [Fact]
    public void TakingBack_OfWhatTheAskedNodeDoesNotKnow_IsDoneWhenItsMasterSaysSo()
    {
        var fixture = new NodeFixture();
        fixture.Follows(1);
        var back = new EntryPayload.StopPlanned(new NodeId(2), default, true, Anna);
        fixture.Does(new Input.Asked(7, back));
        fixture.Does(new Input.Asked(8, new EntryPayload.HandlerDropped("drain")));
        fixture.Done<Effect.Granted>().ShouldBeEmpty();
        fixture.Reads(back, new EntryPayload.HandlerDropped("drain"));
        fixture
            .Done<Effect.Granted>()
            .ShouldBe([new Effect.Granted(7, ""), new Effect.Granted(8, "")], ignoreOrder: true);
    }

    [Fact]
    public void TakingBack_OfWhatNeverWas_IsDoneAtEveryNode()
    {
        foreach (var node in cluster.Running)
        {
            cluster.Give(
                node,
                new Input.Asked(1, new EntryPayload.StopPlanned(new NodeId(2), cluster.BootOf(2), true, Anna))
            );
            cluster.Give(node, new Input.Asked(2, new EntryPayload.HandlerDropped("drain")));
            cluster.RunUntil(() => cluster.Of<Effect.Granted>(node).Count() == 2, 0.1).ShouldBeTrue();
        }

        cluster.Of<Effect.Granted>().ShouldAllBe(granted => granted.Refusal == "");
    }

    // The next master may commit the first entry, and never have the second.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TakingBack_OfWhatIsOnlyAppended_IsNotDoneBeforeItIsCommitted(bool isStop)
    {
        var master = cluster.Master;
        var others = cluster.Running.Where(node => node != master).ToArray();
        var stop = new EntryPayload.StopPlanned(new NodeId(others[0]), cluster.BootOf(others[0]), false, Anna);
        var drain = new HandlerDeclaration("drain", [EventKind.Panic], TimeSpan.FromSeconds(5), true, false, false);
        Array.ForEach(others, cluster.Stall);
        cluster.Give(master, new Input.Asked(1, isStop ? stop : new EntryPayload.HandlerDeclared(drain)));
        cluster.Run(0.01);
        cluster.Give(master, new Input.Withdrawn(1));
        cluster.Give(
            master,
            new Input.Asked(2, isStop ? stop with { IsOff = true } : new EntryPayload.HandlerDropped("drain"))
        );
        cluster.Run(0.2);
        cluster.Of<Effect.Granted>(master).ShouldBeEmpty();

        Array.ForEach(others, cluster.Unstall);
        cluster.Run(0.2);
        cluster.Of<Effect.Granted>(master).ShouldBe([new Effect.Granted(2, "")]);
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    public void TakingBack_IsDoneByTheReportOfThePresentMasterAlone(int terms, bool isDone)
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Give(fixture.Self, new Input.Asked(7, new EntryPayload.HandlerDropped("drain")));
        fixture.Comes(fixture.Master, new Message.Granting(7, "") { Term = fixture.Later(terms) });
        fixture.Cluster.Of<Effect.Granted>(fixture.Self).Any().ShouldBe(isDone);
    }

    // The master may still have the incident, and would then only reply that it has the notification.
    [Fact]
    public void Notification_OfAnIncidentThatTheAskedNodeHasForgotten_IsRefusedByIt()
    {
        var fixture = new NodeFixture();
        fixture.Follows(1);
        fixture.Does(new Input.Asked(7, Notified(1) with { Incident = new IncidentId(new LogIndex(1)) }));
        fixture.Done<Effect.Granted>().ShouldBe([new Effect.Granted(7, "no incident 1")]);
        fixture.Does(new Input.Asked(8, Notified(1) with { Incident = new IncidentId(new LogIndex(2)) }));
        fixture.Done<Effect.Granted>().ShouldBeEmpty("it may come yet");
    }

    [Fact]
    public void Proposal_ThatIsNone_IsRefused() =>
        Asks(new EntryPayload.OrderDone()).ShouldBe(("OrderDone is not a supported request", 0));

    [Fact]
    public void Handler_IsDeclaredAndDroppedOnce_AndAnotherOfItsNameIsAnother()
    {
        var drain = new HandlerDeclaration("drain", [EventKind.Panic], TimeSpan.FromSeconds(5), true, false, false);
        Asks(new EntryPayload.HandlerDropped("drain")).ShouldBe(("", 0));
        Asks(new EntryPayload.HandlerDeclared(drain)).ShouldBe(("", 1));
        Asks(new EntryPayload.HandlerDeclared(drain)).ShouldBe(("", 0));
        Asks(new EntryPayload.HandlerDeclared(drain with { Required = false })).ShouldBe(("", 1));
        Asks(new EntryPayload.HandlerDropped("drain")).ShouldBe(("", 1));
        State.Handlers.ShouldBeEmpty();
    }

    [Fact]
    public void Incident_IsClosedOnce()
    {
        Asks(new EntryPayload.Closed(incident, CloseReason.Operator, "anna")).ShouldBe(("", 1));
        Asks(new EntryPayload.Closed(incident, CloseReason.Operator, "otto")).ShouldBe(("", 0));
        State.Incidents[incident].ClosedBy.ShouldBe("anna");
    }

    // This node has the incident. Asking for a record of the notification does not create one.
    [Fact]
    public void Record_OfANotification_IsRefusedToWhomsoeverAsks()
    {
        var asker = cluster.Running.First(node => node != cluster.Master);
        cluster.Give(asker, new Input.Asked(9, Notified(5)));
        cluster.RunUntil(() => cluster.Of<Effect.Granted>(asker).Any(), 2).ShouldBeTrue();
        cluster.Of<Effect.Granted>(asker).Single().Refusal.ShouldContain("belongs to another node");
    }

    // The drain that this node has read may have been undone since, and the vote restored.
    [Fact]
    public void Drain_OfWhomAnOldStateCallsDrained_IsNotDoneByThatState()
    {
        var (master, asker, drained) = IsDrained();
        cluster.Cut(asker, master);
        cluster.Cut(asker, drained);
        cluster.Give(asker, new Input.Asked(2, DrainOf(drained, "bob")));
        cluster.Run(0.05);
        Granted(asker, 2).ShouldBeEmpty();

        cluster.Heal();
        cluster.RunUntil(() => Granted(asker, 2).Length > 0, 3).ShouldBeTrue();
        Granted(asker, 2).ShouldBe([""]);
        State.Audit.Entries.Count(entry => entry.Payload is EntryPayload.StopPlanned).ShouldBe(2);
    }

    // The master may have been deposed, and its successor may have restored the vote.
    [Fact]
    public void Drain_OfWhomAMasterThatIsCutOffCallsDrained_IsNotDone()
    {
        var (master, other, drained) = IsDrained();
        cluster.Cut(master, other);
        cluster.Cut(master, drained);
        cluster.Give(master, new Input.Asked(2, DrainOf(drained, "bob")));
        cluster.Run(0.3);
        Granted(master, 2).ShouldBeEmpty();
    }

    // The node was down when the handler was dropped, so its state still has the declaration when it starts.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Handler_ThatAnOldStateCallsDeclared_IsDeclaredAgain_IfItIsConnectedStill(bool isConnected)
    {
        var fence = new EntryPayload.HandlerDeclared(
            new("fence", [EventKind.Panic], TimeSpan.FromSeconds(5), true, false, false)
        );
        var away = cluster.Running.Last(node => node != cluster.Master);
        Asks(fence).ShouldBe(("", 1));
        cluster.Run(0.5);
        cluster.Disks[away].CommitIndex = cluster.Disks[away].Entries[^1].Index;
        cluster.Stop(away);
        cluster.Give(cluster.Master, new Input.Asked(1, new EntryPayload.HandlerDropped("fence")));
        cluster.RunUntil(() => State.Handlers.IsEmpty, 1).ShouldBeTrue();

        cluster.Start(away);
        cluster.Give(away, new Input.Asked(2, fence));
        cluster.Give(away, new Input.HandlersPresent(["fence"]));
        cluster.Give(away, new Input.HandlersPresent(isConnected ? ["fence"] : []));
        cluster.RunUntil(() => Granted(away, 2).Length > 0, 0.002).ShouldBeTrue("it must run without a master, too");
        cluster.RunUntil(() => State.Handlers.ContainsKey("fence"), 5).ShouldBe(isConnected);
        Granted(away, 2).ShouldBe([""]);
    }

    private string[] Granted(int node, ulong proposal) =>
        [.. cluster.Of<Effect.Granted>(node).Where(one => one.Nonce == proposal).Select(one => one.Refusal)];

    private EntryPayload.StopPlanned DrainOf(int node, string by) =>
        new(new NodeId(node), cluster.BootOf(node), false, Anna with { By = by });

    private (int Master, int Other, int Drained) IsDrained()
    {
        var master = cluster.Master;
        var others = cluster.Running.Where(node => node != master).ToArray();
        Asks(DrainOf(others[0], "anna")).Refusal.ShouldBe("");
        cluster.Run(0.5);
        return (master, others[1], others[0]);
    }

    // The caller repeats the drain until it sees it done. Meanwhile another caller has undone it.
    [Fact]
    public void Drain_ThatWasTakenBack_StaysSo()
    {
        var drain = new EntryPayload.StopPlanned(new NodeId(2), cluster.BootOf(2), false, Anna);
        var back = drain with { IsOff = true, Audit = Anna with { By = "bob" } };
        cluster.Give(1, new Input.Asked(1, drain));
        cluster.RunUntil(() => State.Group.IsStopping(new NodeId(2))).ShouldBeTrue();
        Asks(back).ShouldBe(("", 1));
        cluster.RunUntil(() => cluster.Of<Effect.Granted>(1).Any(), 2).ShouldBeTrue();
        cluster.Of<Effect.Granted>(1).Single().Refusal.ShouldContain("cancelled the drain");
        State.Group.IsStopping(new NodeId(2)).ShouldBeFalse();
    }
}
