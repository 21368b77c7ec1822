using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.HandlerCallTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>What becomes of a handler's call that is late or lost, or whose process or victim has changed meanwhile (H1, H5).</summary>
public class LateCallTests
{
    // An upgrade stops rasd on the handler's node for a second.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Call_WhoseProcessIsAway_IsMadeOnceTheNextOneIsThere(bool isHarmless)
    {
        var cluster = With(Drain with { Idempotent = isHarmless });
        cluster.Stop(3);
        Panics(cluster);
        cluster.Run(0.5);
        cluster.Start(3);
        cluster.Give(3, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(1);
        Started(cluster);
        Answers(cluster, About4(cluster).Id, Drain.Name);
        cluster.Run(0.1);
        About4(cluster).Results.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.Done);
    }

    // The call may have begun, and its result is unknown.
    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void Call_WhoseProcessEndsAtWork_IsMadeAgainIfThatDoesNoHarm(bool isHarmless, int starts)
    {
        var cluster = With(Drain with { Idempotent = isHarmless });
        Panics(cluster);
        cluster.Run(0.1);
        cluster.Stop(3);
        cluster.Run(0.3);
        cluster.Start(3);
        cluster.Give(3, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(1);
        cluster.Of<Effect.StartHandler>(3).Count().ShouldBe(starts);
        About4(cluster).Results.Select(result => result.Outcome).ShouldBe(isHarmless ? [] : [HandlerOutcome.Unknown]);
    }

    private static Incident About4(MiniCluster cluster) =>
        cluster.Status(cluster.Master).State.Incidents.Values.Single(one => one.Victim == new NodeId(Victim));

    // The resend of a lost start arrives after the master has given up. The program would be started only to be killed.
    [Fact]
    public void Call_ThatComesWhenItsTimeIsOver_StartsNothing()
    {
        var cluster = With(Drain);
        cluster.Rewrite = static (_, message) =>
            message is Message.HandlerStart start
                ? start with
                {
                    Call = start.Call with { Deadline = TimeSpan.Zero },
                }
                : message;
        Panics(cluster);
        cluster.RunUntil(() => cluster.Status(cluster.Master).State.Incidents.Values.Any(one => one.IsAnswered), 2);
        Incident(cluster).Results.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.TimedOut);
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
    }

    // The previous master was paused while it sent the call, and the victim may be back by now.
    [Theory]
    [InlineData(1, false, 0)]
    [InlineData(0, false, 1)]
    [InlineData(1, true, 0)]
    [InlineData(-1, true, 1)]
    public void Call_OfAnEarlierMaster_StartsNothingAtOneWhoHasLedSince(int termsAgo, bool handsOver, int started)
    {
        var cluster = With(Drain);
        var master = cluster.Master;
        var hello = cluster.Of<Effect.Send>(master).Select(send => send.Frame.Message).OfType<Message.Hello>().First();
        var term = new Term(cluster.Status(master).Term.Value - termsAgo);
        var call = new HandlerCall(
            new IncidentId(new LogIndex(99)),
            Drain.Name,
            new NodeId(Victim),
            EventKind.Panic,
            null,
            Drain.Deadline,
            term
        );
        var other = Witness(cluster);
        if (handsOver)
        {
            var proposal = new EntryPayload.HandoverAsked(new NodeId(other), new AuditDetails("anna", "", 0));
            cluster.Give(master, new Input.Asked(1, proposal));
            cluster.RunUntil(() => cluster.Status(other).IsReady, 3).ShouldBeTrue();
        }

        var rail = new LinkId(new NodeId(other), new Die(0), TransportKind.Grpc);
        var start = new Message.HandlerStart(call, hello.Nonce, cluster.Now);
        cluster.Give(master, new Input.Arrived(rail, new Frame(0, 0, 0, start)));
        cluster.Run(0.1);
        cluster.Of<Effect.StartHandler>(master).Count().ShouldBe(started);
    }

    // The victim has rebooted and panics before its new boot is heard, so the last boot heard is the previous one.
    [Fact]
    public void Call_ForTheEndOfABootThatNobodyHasHeardYet_WaitsForNothing()
    {
        var cluster = With(Drain);
        cluster.Stop(Victim);
        cluster.Boot[Victim]++;
        Panics(cluster);
        cluster.Run(0.2);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // The first start is lost, and the victim is healthy by the time of the resend. It must not be fenced.
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Call_ThatWasLost_IsNotMadeUpForAgainstWhoIsBack(bool isBack, int starts)
    {
        var cluster = With(Drain);
        cluster.Rewrite = static (_, message) =>
            message is Message.HandlerStart start ? start with { Process = start.Process + 1 } : message;
        Panics(cluster);
        cluster.Run(0.1);
        IsOver(cluster, isBack);
        cluster.Rewrite = static (_, message) => message;
        cluster.Run(1);
        Incident(cluster).IsOpen.ShouldBeTrue("its new life is not in the log yet");
        cluster.Of<Effect.StartHandler>().Count().ShouldBe(starts);
    }

    // The disks were full while the node was cut off. It has long been back when the log records its silence, and then the end of it.
    [Theory]
    [InlineData(EventKind.Silent, false)]
    [InlineData(EventKind.Panic, true)]
    public void Call_ForASilenceThatIsOver_IsNotMade(EventKind kind, bool needsSilence)
    {
        var cluster = With(Drain with { Kinds = [kind], NeedsSilence = needsSilence });
        if (kind == EventKind.Panic)
        {
            Panics(cluster);
            cluster.Run(0.1);
        }

        foreach (var node in cluster.Running)
        {
            cluster.Stall(node);
            cluster.Cut(node, Victim);
        }

        cluster.Run(2);
        cluster.Heal();
        cluster.Run(1.2);
        foreach (var node in cluster.Running)
        {
            cluster.Unstall(node);
        }

        cluster.RunUntil(() => cluster.Status(cluster.Master).State.Incidents.Count == 1, 1).ShouldBeTrue();
        cluster.Run(1);
        Incident(cluster).FellSilent.ShouldBeTrue();
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
    }

    // The power-off was vetoed because the guard did not answer in time, so no registration will close the incident. The guard still runs.
    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void Call_ForAPowerOffThatIsOver_IsNotMadeAgainAgainstWhoIsBack(bool isBack, int starts)
    {
        var cluster = With(Drain with { Kinds = [EventKind.PowerOff], Idempotent = true });
        var report = cluster.Panic(Victim, Victim, windowMs: 500);
        var eventReport = report.Event with
        {
            Waiter = Waiter.StockLocal,
            Id = report.Id with { Kind = EventKind.PowerOff },
        };
        cluster.Give(Victim, new Input.Raised(report with { Event = eventReport }, new DeviceRef(0, 1)));
        cluster.Run(1);
        Incident(cluster).Closed.ShouldBe(CloseReason.Noted);
        if (isBack)
        {
            cluster.Stop(Victim);
            cluster.Boot[Victim]++;
            cluster.Start(Victim);
            cluster.Run(1);
        }

        cluster.Stop(cluster.Master);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
        cluster.Run(0.5);
        cluster.Of<Effect.StartHandler>(3).Count().ShouldBe(starts);
        PowerOff().IsAnswered.ShouldBe(isBack);

        Incident PowerOff() =>
            cluster.Status(cluster.Master).State.Incidents.Values.Single(one => one.Kind == EventKind.PowerOff);
    }

    [Fact]
    public void Answer_ThatWasLost_IsAskedForAlsoWhenTheVictimIsBack()
    {
        var cluster = LosesTheAnswer();
        cluster.Rewrite = static (_, message) => message;
        cluster.Run(1);
        Incident(cluster).Results.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.Done);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // The victim's only working rail leads to a peer whose own heartbeats are lost, but which still relays the victim's messages.
    [Fact]
    public void Answer_ThatWasLost_IsAskedForAlsoWhenTheVictimIsHeardThroughAPeerAlone()
    {
        var cluster = LosesTheAnswer();
        foreach (var node in cluster.Running)
        {
            cluster.Cut(node, Victim);
        }

        var master = new NodeId(cluster.Master);
        var rail = new LinkId(new NodeId(3), new Die(0), TransportKind.Grpc);
        for (var sequence = 9_000ul; sequence < 9_030; sequence++)
        {
            if (sequence == 9_020)
            {
                cluster.Rewrite = static (_, message) => message;
            }

            var relayed = new Message.Relayed(new NodeId(Victim), master, sequence, 0, new Message.LinkAck());
            cluster.Give(cluster.Master, new Input.Arrived(rail, new Frame(0, 0, 0, relayed)));
            cluster.Run(0.1);
        }

        Incident(cluster).Results.ShouldHaveSingleItem().Outcome.ShouldBe(HandlerOutcome.Done);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // No answer arrives, and the victim is back.
    private static MiniCluster LosesTheAnswer()
    {
        var cluster = With(Drain);
        Panics(cluster);
        Started(cluster);
        cluster.Rewrite = static (_, message) =>
            message is Message.HandlerAnswer answer ? answer with { Incident = default } : message;
        Answers(cluster, Incident(cluster).Id, Drain.Name);
        cluster.Run(0.1);
        IsOver(cluster, isBack: true);
        return cluster;
    }

    // The master is frozen between append and commit. When it resumes, the replies queued in its sockets suggest that it still leads.
    [Fact]
    public void Call_OfAMasterThatStoodStillWhileAnotherLed_IsNotMadeAgainstWhoIsBack()
    {
        var cluster = With(Drain);
        var master = cluster.Master;
        cluster.Give(master, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(1);
        Panics(cluster);
        cluster
            .RunUntil(() => cluster.Of<Effect.Persist>(master).Any(one => one.Write.Append.Any(IsDeath)))
            .ShouldBeTrue();
        cluster.Freeze(master);
        cluster.Stop(Victim);
        cluster.Run(3);
        cluster.Boot[Victim]++;
        cluster.Start(Victim);
        cluster.Run(3);
        cluster.Thaw(master);
        cluster.Run(1);
        cluster.Of<Effect.StartHandler>(master).ShouldBeEmpty();

        static bool IsDeath(Entry entry) => entry.Payload is EntryPayload.Opened;
    }

    // The victim is the only node, so no peer can report hearing it.
    [Fact]
    public void Call_AgainstTheOnlyNode_IsNotMadeOnceItIsBack()
    {
        var cluster = new MiniCluster(1, 1) { SlowFsync = TimeSpan.FromMilliseconds(500) };
        cluster.RunUntil(() => cluster.Status(0).State.NodeBoots.Count == 1).ShouldBeTrue();
        cluster.Give(0, new Input.Asked(1, new EntryPayload.HandlerDeclared(Drain with { Idempotent = true })));
        cluster.Give(0, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(2);
        cluster.Give(0, new Input.Raised(cluster.Panic(0, 0), null));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>().Any()).ShouldBeTrue();
        cluster.Stop(0);
        cluster.Boot[0]++;
        cluster.Start(0);
        cluster.Give(0, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(5);
        cluster.Of<Effect.StartHandler>().ShouldHaveSingleItem();
    }

    // Every node hears the victim, but its boot is not registered for a while.
    private static void IsOver(MiniCluster cluster, bool isBack)
    {
        cluster.Stop(Victim);
        if (isBack)
        {
            cluster.Boot[Victim]++;
            var boot = cluster.BootOf(Victim);
            cluster.MoreDelay = message =>
                TimeSpan.FromSeconds(
                    (message is Message.Relayed relayed ? relayed.Inner : message) is Message.Presence there
                    && there.Boot == boot
                        ? 5
                        : 0
                );
            cluster.Start(Victim);
        }

        cluster.Run(0.1);
    }

    // The node was paused, or the network delayed the frame, so the start's deadline is out of date.
    [Theory]
    [InlineData(false, 4, 1)]
    [InlineData(false, 5, 0)]
    [InlineData(true, 4, 1)]
    [InlineData(true, 60, 0)]
    public void Call_ThatWasHeldOnItsWay_HasOnlyWhatIsLeft(bool isRelayed, int heldSeconds, int secondsLeft)
    {
        var fixture = new NodeFixture();
        fixture.Follows(1);
        fixture.Does(new Input.HandlersPresent([Drain.Name]));
        var process = fixture.Sent<Message.Presence>()[0].Process;
        var call = new HandlerCall(
            new IncidentId(new LogIndex(5)),
            Drain.Name,
            new NodeId(2),
            EventKind.Panic,
            null,
            TimeSpan.FromSeconds(5),
            new Term(2)
        );
        Message start = new Message.HandlerStart(call, process, fixture.Now);
        Comes(new Message.LinkAck(), default);
        fixture.Runs(90_000);
        Comes(
            isRelayed ? new Message.Relayed(new NodeId(1), new NodeId(0), 9, 0, start) : start,
            TimeSpan.FromSeconds(heldSeconds)
        );

        fixture
            .Done<Effect.StartHandler>()
            .Select(one => one.Call.Deadline.TotalSeconds)
            .ShouldBe(secondsLeft > 0 ? [secondsLeft] : []);
        fixture.Sent<Message.HandlerAnswer>().Length.ShouldBe(secondsLeft > 0 ? 0 : 1);

        void Comes(Message message, TimeSpan held) =>
            fixture.Does(
                new Input.Arrived(NodeFixture.Link(1), new Frame(0, 0, 0, message) { SentAt = fixture.Now - held })
            );
    }

    // A congested rail delays the old process's presence until after the new one's. If it counted, the handler would seem to be gone.
    [Theory]
    [InlineData(0, false)]
    [InlineData(2, false)]
    [InlineData(0, true)]
    public void Presence_OfAProcessThatWasReplaced_CountsNoMore(double awayFor, bool isMasterNew)
    {
        var cluster = With(Drain);
        var late = cluster
            .Of<Effect.Send>(3)
            .Last(send => send.Link.Peer.Value == cluster.Master && send.Frame.Message is Message.Presence);
        cluster.Stop(3);
        cluster.Run(awayFor);
        cluster.Start(3);
        cluster.Give(3, new Input.HandlersPresent([Drain.Name]));
        cluster.Run(3);
        if (isMasterNew)
        {
            cluster.Stop(cluster.Master);
            cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
            cluster.Run(0.1);
        }

        Panics(cluster);
        var call = Started(cluster).Call;
        cluster.Give(
            cluster.Master,
            new Input.Arrived(new LinkId(new NodeId(3), late.Link.Die, late.Link.Transport), late.Frame)
        );
        cluster.Run(0.5);
        cluster.Status(cluster.Master).State.Incidents[call.Incident].IsAnswered.ShouldBeFalse("it is at work");
    }
}
