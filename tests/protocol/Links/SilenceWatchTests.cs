using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>From the first missed beat to the word that a node is silent, to the millisecond (protocol.md 10).</summary>
public class SilenceWatchTests
{
    private static readonly NodeId Self = new(0);
    private static readonly NodeId Peer = new(1);
    private static readonly NodeId Other = new(2);
    private static readonly BootIdentity Boot = new(new BootId(5), 5);
    private const ulong Process = 77;

    private readonly List<Effect> effects = [];
    private readonly LinkTable links;
    private readonly SelfLink echo = new(Self);
    private readonly StepContext step;
    private readonly SilenceWatch watch;
    private bool isMaster = true;
    private bool isKnown;
    private int vectorsSent;
    private Instant now = new(100_000_000_000);

    public SilenceWatchTests()
    {
        links = new LinkTable(Self, new MiniCluster(3, 3, dies: 1).Topology, new ProtocolOptions(), new Prng(1), now)
        {
            SayHello = static _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        foreach (var link in links.All)
        {
            (link.State, link.HeardAt) = (LinkState.Up, now);
        }

        step = new StepContext(links);
        step.Begin(now, effects);
        watch = new SilenceWatch(links, echo, new ProtocolOptions(), step, Process)
        {
            ProbeGrace = _ => TimeSpan.Zero,
            IsMaster = () => isMaster,
            IsKnown = _ => isKnown,
            SendVector = () => vectorsSent++,
            BeatToSelf = () => echo.Send(step.Now, Boot, step),
        };
    }

    private static TimeSpan Ms(double ms) => TimeSpan.FromMilliseconds(ms);

    /// <summary>The other peer is heard all the time.</summary>
    private void After(double ms, Action? what = null)
    {
        now += Ms(ms);
        links.Find(new LinkId(Other, new Die(0), TransportKind.Grpc))!.HeardAt = now;
        effects.Clear();
        step.Begin(now, effects);
        (what ?? watch.Wake)();
    }

    private T[] Facts<T>()
        where T : DiagnosticEvent => [.. effects.OfType<Effect.Note>().Select(note => note.Diagnostic).OfType<T>()];

    private ulong Asked() =>
        effects
            .OfType<Effect.Send>()
            .Select(send => send.Frame.Message)
            .OfType<Message.LivenessProbe>()
            .Single()
            .Number;

    /// <summary>It has missed three beats, and is asked whether it lives.</summary>
    private ulong Suspects()
    {
        After(900);
        Facts<DiagnosticEvent.NodeSuspected>().ShouldBeEmpty();
        After(1);
        Facts<DiagnosticEvent.NodeSuspected>().ShouldBe([new DiagnosticEvent.NodeSuspected(Peer, Ms(901), [Other])]);
        return Asked();
    }

    [Fact]
    public void Suspect_IsAskedInVain_OnceItsTimeIsOverAndAllThatCameIsTaken()
    {
        Suspects();
        watch.AskedFor(Peer).ShouldBe([Other]);
        watch.NextWake.ShouldBe(now + Ms(150));
        After(149.999);
        effects.ShouldBeEmpty();
        After(0.001);
        effects.OfType<Effect.Send>().ShouldHaveSingleItem().Link.ShouldBe(echo.Id);
        watch.NextWake.ShouldBe(now + Ms(300));
        watch.WasAskedInVain(Peer).ShouldBeFalse();
        After(5, () => echo.OnArrived(now, 1));
        watch.WasAskedInVain(Peer).ShouldBeTrue();
        watch.Overdue().ShouldBe([Peer]);
        isKnown = true;
        watch.Overdue().ShouldBeEmpty();
    }

    // Its first entry is not committed yet when it is elected, and it had missed the node before.
    [Fact]
    public void Master_AsksWhomItMisses_AsSoonAsItIsReady()
    {
        isMaster = false;
        After(1_100);
        After(1, watch.OnMasterChanged);
        After(0);
        isMaster = true;
        After(5);
        Facts<DiagnosticEvent.NodeSuspected>().ShouldHaveSingleItem().Node.ShouldBe(Peer);
    }

    // It may be on its way, and of two nodes nobody else can say that he has not listened for it.
    [Fact]
    public void Node_ThatIsNewInTheTopology_HasItsTimeFromThenOn()
    {
        After(5_000, () => links.Follow(now, new MiniCluster(4, 3, dies: 1).Topology, []));
        watch.SignOf(new NodeId(3)).ShouldBe(now);
    }

    // Seed 736000000018614: its agent alone was down, and with its link the master had forgotten that.
    [Fact]
    public void Suspect_WhoseLinkIsTakenAway_IsNotSilent()
    {
        Suspects();
        After(150);
        After(5, () => echo.OnArrived(now, 1));
        watch.WasAskedInVain(Peer).ShouldBeTrue();
        links.Follow(now, null, [Other]);
        watch.Follow();
        watch.WasAskedInVain(Peer).ShouldBeFalse();
    }

    [Fact]
    public void Answer_ToTheLastQuestion_RefutesTheSuspicion()
    {
        var number = Suspects();
        After(10, () => watch.OnReply(Peer, new Message.LivenessReply(number + 1, Boot), Other));
        After(1, () => watch.OnReply(Peer, new Message.LivenessReply(number - Process, Boot), Other));
        watch.AskedFor(Peer).ShouldNotBeEmpty("the process before has counted, too");
        After(9, () => watch.OnReply(Peer, new Message.LivenessReply(number, Boot), Other));
        Facts<DiagnosticEvent.SuspicionRefuted>().ShouldBe([new DiagnosticEvent.SuspicionRefuted(Peer, Other)]);
        watch.AskedFor(Peer).ShouldBeEmpty();
        (watch.SignOf(Peer), watch.AnswerOf(Peer, Boot)).ShouldBe((now, now + Ms(-20)), "it lived when it was asked");
        watch.AnswerOf(Peer, new BootIdentity(new BootId(6), 6)).ShouldBeNull();

        // From now on it is as if it had been heard then.
        After(900);
        Facts<DiagnosticEvent.NodeSuspected>().ShouldBeEmpty();
        After(1);
        Facts<DiagnosticEvent.NodeSuspected>().Length.ShouldBe(1);
        number = Asked();
        After(10, () => watch.OnReply(Peer, new Message.LivenessReply(number, Boot), Peer));
        Facts<DiagnosticEvent.SuspicionRefuted>().ShouldBe([new DiagnosticEvent.SuspicionRefuted(Peer, null)]);
    }

    [Fact]
    public void Answer_GrowsNoOlder_WhileThisProcessStandsStill()
    {
        var number = Suspects();
        After(10, () => watch.OnReply(Peer, new Message.LivenessReply(number, Boot), Peer));
        var answered = now;
        After(10, () => watch.OnPaused(Ms(4)));
        watch.SignOf(Peer).ShouldBe(answered + Ms(4));
        After(10, () => watch.OnPaused(Ms(60_000)));
        watch.SignOf(Peer).ShouldBe(now);
        watch.AnswerOf(Peer, Boot).ShouldBe(answered + Ms(-10), "that it lived later is not known");
    }

    // Whoever was given up before what had come was taken has had its time.
    [Theory]
    [InlineData(149, false)]
    [InlineData(150, true)]
    public void Suspect_HasItsTimeAgain_WhereThisProcessStoodStill(int takenUpToMs, bool isInVain)
    {
        Suspects();
        var asked = now;
        After(100, () => watch.OnPaused(Ms(40), asked + Ms(takenUpToMs)));
        After(50, () => echo.Send(now, Boot, step));
        After(45, () => echo.OnArrived(now, 1));
        watch.WasAskedInVain(Peer).ShouldBe(isInVain);
    }

    [Fact]
    public void Suspect_ThatSomebodyHears_IsAskedAgainAfterTheSilenceTime()
    {
        Suspects();
        links.NoteVector(now + Ms(900), Other, [new Heard(Peer, new Die(0), 10, false)]);
        After(150);
        After(300);
        After(300);
        After(300);
        effects.ShouldBeEmpty("it was asked 1,050 ms ago");
        After(300);
        Asked();
    }

    [Fact]
    public void Suspect_ThatIsHeardAgain_IsNone_AndNobodyIsWhereAnotherIsMaster()
    {
        Suspects();
        links.Find(new LinkId(Peer, new Die(0), TransportKind.Grpc))!.HeardAt = now;
        After(150);
        Facts<DiagnosticEvent.SuspicionRefuted>().ShouldBe([new DiagnosticEvent.SuspicionRefuted(Peer, null)]);
        After(750);
        After(1);
        Facts<DiagnosticEvent.NodeSuspected>().Length.ShouldBe(1);
        isMaster = false;
        After(150);
        watch.AskedFor(Peer).ShouldBeEmpty();
    }

    [Fact]
    public void Master_IsReportedOnceWhomThisNodeMisses_AndANewOneAtOnce()
    {
        isMaster = false;
        After(0);
        After(900);
        After(150);
        vectorsSent.ShouldBe(0);
        After(1);
        vectorsSent.ShouldBe(1);
        After(900);
        vectorsSent.ShouldBe(1);
        watch.OnMasterChanged();
        watch.NextWake.ShouldBe(now);
        After(0);
        vectorsSent.ShouldBe(2);
        links.Find(new LinkId(Peer, new Die(0), TransportKind.Grpc))!.HeardAt = now;
        After(900);
        After(900);
        vectorsSent.ShouldBe(3, "it was heard in between");
    }
}
