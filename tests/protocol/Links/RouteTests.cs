using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A rail that swallows what it is given, without a word: how soon that is seen, and which road is taken then (protocol.md 4).</summary>
public class RouteTests
{
    private const int Handles = 3;

    private static MiniCluster Joined()
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        return cluster;
    }

    private static MiniCluster WithHandler()
    {
        var cluster = Joined();
        var handler = new HandlerDeclaration("drain", [EventKind.Panic], TimeSpan.FromSeconds(20), true, false, false);
        cluster.Give(Handles, new Input.HandlersPresent([handler.Name]));
        cluster.Give(Handles, new Input.Asked(1, new EntryPayload.HandlerDeclared(handler)));
        cluster.RunUntil(() => cluster.Of<Effect.Granted>(Handles).Any()).ShouldBeTrue();
        cluster.Run(5);
        return cluster;
    }

    /// <summary>How long the first numbered frame after this instant waited for its acknowledgement, until the link was suspect.</summary>
    private static TimeSpan Patience(MiniCluster cluster, int node, LinkId link, Instant since)
    {
        var sent = cluster.Effects.First(seen =>
            seen.At >= since
            && seen.Node == node
            && seen.Effect is Effect.Send { Frame.Sequence: > 0 } send
            && send.Link == link
        );
        var suspected = cluster.Effects.First(seen =>
            seen.At >= sent.At
            && seen.Node == node
            && seen.Effect is Effect.Note { Diagnostic: DiagnosticEvent.LinkSuspect suspect }
            && suspect.Link == link
        );
        return suspected.At - sent.At;
    }

    private static LinkId LinkTo(int node) => new(new NodeId(node), new Die(0), TransportKind.Grpc);

    [Fact]
    public void Link_ThatAcknowledgesNothing_IsSuspectAfterTheLeastPatience()
    {
        var cluster = Joined();
        cluster.Run(5);
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.CutRail(master, other, 0);
        var since = cluster.Now;
        cluster.Run(1);
        Patience(cluster, master, LinkTo(other), since).ShouldBe(cluster.Options.LinkAckWithin);
    }

    [Fact]
    public void Link_WhosePeerIsHeardAndAcknowledgesNothing_StaysSuspect()
    {
        var cluster = Joined();
        cluster.Run(5);
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.CutOneWay(master, other);
        cluster.Run(1);

        // Its frames come, and ours do not get there.
        cluster.Of<Effect.Note>(master).ShouldContain(note => note.Diagnostic is DiagnosticEvent.LinkSuspect);
        cluster.Of<Effect.Note>(master).ShouldNotContain(note => note.Diagnostic is DiagnosticEvent.LinkRecovered);
    }

    [Fact]
    public void Link_ThatStaysDead_IsDialledAgainEachSecond()
    {
        var cluster = Joined();
        cluster.Run(5);
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.CutRail(master, other, 0);
        cluster.Run(10);

        cluster.Of<Effect.Relink>(master).Count(relink => relink.Link == LinkTo(other)).ShouldBeInRange(8, 10);
    }

    [Fact]
    public void Frame_ThatOthersOvertake_IsAcknowledgedAllTheSame()
    {
        var cluster = Joined();
        cluster.Run(20);
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.MoreDelay = message => TimeSpan.FromMilliseconds(message is Message.Reporting ? 40 : 0);
        var since = cluster.Now;
        for (var report = 0; report < 10; report++)
        {
            cluster.Give(other, new Input.Raised(cluster.Panic(4, other, (ulong)report), new DeviceRef(0, 1)));
            cluster.Run(0.3);
        }

        cluster.Effects.ShouldNotContain(seen =>
            seen.At > since
            && seen.Node == other
            && seen.Effect is Effect.Note
            && ((Effect.Note)seen.Effect).Diagnostic is DiagnosticEvent.LinkSuspect
        );
    }

    // Found by a simulated life (5 nodes, seed 128057864058): the peer had a map without this node and had dropped the link, so that it
    // took nothing but a hello. No transport says that a connection was dialled beside the one that there is.
    [Fact]
    public void Link_ThatStaysSuspect_SaysHelloAgainWithEachConnection()
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.CutRail(master, other, 0);
        cluster.Effects.Clear();
        cluster.Run(5);

        var hellos = cluster.Of<Effect.Send>(master).Where(send => send.Link == LinkTo(other));
        hellos.Count(send => send.Frame.Message is Message.Hello).ShouldBeInRange(3, 4);
    }

    [Fact]
    public void Link_ThatOnlyThePeerTakesForClosed_IsUpAgain()
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Give(other, new Input.LinkClosed(LinkTo(master), LinkLoss.Closed));
        cluster.Run(0.1);
        StateAt(other, master).ShouldBe(LinkState.Down);

        cluster.RunUntil(() => StateAt(other, master) == LinkState.Up, 20).ShouldBeTrue();
        cluster.RunUntil(() => StateAt(master, other) == LinkState.Up, 2).ShouldBeTrue();

        LinkState StateAt(int node, int peer) =>
            cluster.Status(node).Links.Single(link => link.Link == LinkTo(peer)).State;
    }

    // The kernel delivers what was written on a connection whose other end is long gone. By so high a number all that the new process
    // says is too far back to be told of, and a link of its that is suspect once would stay so until it has counted that far.
    [Theory]
    [InlineData(300)]
    [InlineData(500_000)]
    public void Frame_OfThePeersFormerProcess_DoesNotCountAmongThoseOfTheNewOne(ulong number)
    {
        var cluster = Joined();
        cluster.SaysWhenSent = true;
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Run(1);
        var written = cluster.Of<Effect.Send>(other).Last(send => send.Link == LinkTo(master)).Frame with
        {
            Sequence = number,
            Message = new Message.LinkAck(),
            SentAt = cluster.Now,
        };
        cluster.Run(1);
        cluster.Stop(other);
        cluster.Start(other);
        cluster.Run(1);
        cluster.Give(master, new Input.Arrived(LinkTo(other), written));
        cluster.CutRail(master, other, 0);
        cluster.Run(2);
        IsSuspect().ShouldBeTrue();
        cluster.Heal();
        cluster.Run(2);

        IsSuspect().ShouldBeFalse();

        bool IsSuspect() =>
            cluster.Status(other).Links.Single(link => link.Link == LinkTo(master)).State == LinkState.Suspect;
    }

    [Fact]
    public void Link_DialledAgainBesideASoundOne_StaysAsItIs()
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Effects.Clear();
        cluster.Give(master, new Input.LinkOpened(LinkTo(other)));
        cluster.Run(0.01);

        cluster.Status(master).Links.Single(link => link.Link == LinkTo(other)).State.ShouldBe(LinkState.Up);
        cluster.Of<Effect.Send>(master).ShouldNotContain(send => send.Frame.Message is Message.Hello);
    }

    [Fact]
    public void Peer_RefusedOnceMoreAfterItWasLetIn_IsReportedOnceMore()
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        var hello = cluster.Of<Effect.Send>(other).Select(send => send.Frame.Message).OfType<Message.Hello>().First();
        var stranger = hello with { Cluster = new ClusterId(77) };
        cluster.Effects.Clear();
        for (var time = 1; time <= 2; time++)
        {
            Refuse();
            Refuse();
            Reported().ShouldBe(time, "the same reason is said once");
            cluster.Give(master, new Input.LinkClosed(LinkTo(other), LinkLoss.Closed));
            cluster.Give(master, new Input.LinkOpened(LinkTo(other)));
            cluster
                .RunUntil(() =>
                    cluster.Status(master).Links.Single(link => link.Link == LinkTo(other)).State == LinkState.Up
                )
                .ShouldBeTrue();
        }

        int Reported() =>
            cluster
                .Of<Effect.Note>(master)
                .Select(note => note.Diagnostic)
                .OfType<DiagnosticEvent.PeerRefused>()
                .Count(refused => refused.Link == LinkTo(other));

        void Refuse()
        {
            cluster.Give(master, new Input.Arrived(LinkTo(other), new Frame(0, 0, 0, stranger)));
            cluster.Run(0.01);
        }
    }

    // Three of its round trips would be a second and a half.
    [Fact]
    public void Link_OfADistantPeer_IsSuspectAfterASecondAtMost()
    {
        var cluster = Joined();
        cluster.Distance[(3, 4)] = TimeSpan.FromMilliseconds(250);
        cluster.Distance[(4, 3)] = TimeSpan.FromMilliseconds(250);
        cluster.Run(60);
        var link = cluster.Status(3).Links.Single(link => link.Link == LinkTo(4));
        link.State.ShouldBe(LinkState.Up);
        link.RoundTrip.ShouldNotBeNull().ShouldBeGreaterThan(TimeSpan.FromMilliseconds(400));
        cluster.RunUntil(() => !cluster.Effects.Any(IsNumbered)).ShouldBeTrue();
        cluster.CutRail(3, 4, 0);
        var since = cluster.Now;
        cluster.Run(6);
        Patience(cluster, 3, LinkTo(4), since).ShouldBe(TimeSpan.FromSeconds(1));

        // Whatever is still waiting has begun to wait before the cut.
        bool IsNumbered((Instant At, int Node, Effect Effect) seen) =>
            cluster.Now - seen.At < TimeSpan.FromSeconds(1)
            && seen.Node == 3
            && seen.Effect is Effect.Send { Frame.Sequence: > 0 } send
            && send.Link == LinkTo(4);
    }

    // Nobody repeats it: what is lost on the dead rail is lost, or goes over the other one in time.
    [Fact]
    public void Message_LostOnADeadRail_TakesTheOtherOne()
    {
        var cluster = WithHandler();
        cluster.CutRail(cluster.Master, Handles, 0);
        cluster.Give(cluster.Master, new Input.Raised(cluster.Panic(4, cluster.Master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Handles).Any(), 0.5).ShouldBeTrue();
        cluster.Of<Effect.Send>(cluster.Master).ShouldContain(Start(0));
        cluster.Of<Effect.Send>(cluster.Master).ShouldContain(Start(1));

        static System.Linq.Expressions.Expression<Func<Effect.Send, bool>> Start(int die) =>
            send => send.Frame.Message is Message.HandlerStart && send.Link.Die == new Die(die);
    }

    // The connection ends before its acknowledgement is missed: what it took is known to nobody, and nobody repeats it.
    [Fact]
    public void Message_UnacknowledgedWhenItsConnectionEnds_TakesTheOtherRoute()
    {
        var cluster = WithHandler();
        var master = cluster.Master;
        cluster.CutRail(master, Handles, 0);
        cluster.Give(master, new Input.Raised(cluster.Panic(4, master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => Starts().Any(), 0.5).ShouldBeTrue();
        cluster.Give(master, new Input.LinkClosed(LinkTo(Handles), LinkLoss.Closed));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Handles).Any(), 1).ShouldBeTrue();
        Starts().ShouldBe([new Die(0), new Die(1)]);

        IEnumerable<Die> Starts() =>
            cluster
                .Of<Effect.Send>(master)
                .Where(send => send.Frame.Message is Message.HandlerStart)
                .Select(send => send.Link.Die);
    }

    // What had not been acknowledged went down with the old connection: the new one is not to blame for it.
    [Fact]
    public void Link_ThatIsConnectedAgain_OwesNoAcknowledgementOfBefore()
    {
        var cluster = Joined();
        cluster.Run(5);
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        var (there, back) = (LinkTo(other), LinkTo(master));
        cluster.CutRail(master, other, 0);
        var since = cluster.Now;
        cluster.RunUntil(() => SentSince() > 0, 0.3).ShouldBeTrue();
        cluster.Give(master, new Input.LinkClosed(there, LinkLoss.Closed));
        cluster.Give(other, new Input.LinkClosed(back, LinkLoss.Closed));
        cluster.Heal();
        cluster.Run(0.01);
        cluster.Give(master, new Input.LinkOpened(there));
        cluster.Give(other, new Input.LinkOpened(back));
        cluster.Run(1);
        cluster.Status(master).Links.Single(link => link.Link == there).State.ShouldBe(LinkState.Up);
        cluster.Of<Effect.Note>(master).ShouldNotContain(note => note.Diagnostic is DiagnosticEvent.LinkSuspect);

        int SentSince() =>
            cluster.Effects.Count(seen =>
                seen.At > since
                && seen.Node == master
                && seen.Effect is Effect.Send { Frame.Sequence: > 0 } send
                && send.Link == there
            );
    }

    // What was said to an earlier process may still be on its way, and whoever recorded it can say it again.
    [Theory]
    [InlineData(1, LinkState.Opening)]
    [InlineData(0, LinkState.Up)]
    public void Hello_IsBelievedOnlyIfItAnswersThisProcess(int off, LinkState becomes)
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        var hello = cluster
            .Of<Effect.Send>(other)
            .Where(send => send.Link == LinkTo(master))
            .Select(send => send.Frame.Message)
            .OfType<Message.Hello>()
            .Last(hello => hello.Answers != 0);
        cluster.CutRail(master, other, 0);
        cluster.Give(master, new Input.LinkClosed(LinkTo(other), LinkLoss.Closed));
        cluster.Give(master, new Input.LinkOpened(LinkTo(other)));
        cluster.Run(0.01);
        var reported = hello with { Answers = hello.Answers + (ulong)off };
        cluster.Give(master, new Input.Arrived(LinkTo(other), new Frame(0, 0, 0, reported)));
        cluster.Run(0.01);
        cluster.Status(master).Links.Single(link => link.Link == LinkTo(other)).State.ShouldBe(becomes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Message_ForANodeToWhomAllRoutesAreCut_GoesThroughTwoOthersThatHearIt(int steps)
    {
        var cluster = Joined();
        cluster.Run(1);
        var (master, witness) = (cluster.Master, (cluster.Master + steps) % 5);
        cluster.Cut(master, witness);

        // As if each had heard everybody at this very moment.
        cluster.Rewrite = (_, message) =>
            message is Message.Heartbeat beat
                ? beat with
                {
                    Vector = new([.. beat.Vector.Select(heard => heard with { AgoMs = Math.Min(0, heard.AgoMs) })]),
                }
                : message;
        cluster.Run(0.5);
        cluster.Effects.Clear();
        cluster.Give(witness, new Input.Raised(cluster.Panic(witness, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 1).ShouldBeTrue();
        cluster
            .Of<Effect.Send>(master)
            .Where(send => send.Frame.Message is Message.Relayed { Inner: Message.Answering })
            .Select(send => send.Link.Peer)
            .Distinct()
            .Count()
            .ShouldBe(2);
    }

    // However much has been lost on it: what is said now is what counts.
    [Fact]
    public void Link_ThatWasDeadForLong_IsSoundWithTheFirstAcknowledgement()
    {
        var cluster = Joined();
        cluster.Run(5);
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.CutRail(master, other, 0);
        cluster.Run(120);
        cluster.Heal();
        cluster.Effects.Clear();
        cluster
            .RunUntil(
                () => cluster.Of<Effect.Note>(master).Any(note => note.Diagnostic is DiagnosticEvent.LinkRecovered),
                3
            )
            .ShouldBeTrue();
        cluster
            .Of<Effect.Send>(master)
            .Count(send => send.Link == LinkTo(other) && send.Frame.Sequence > 0)
            .ShouldBe(1);
    }

    // The first one, or its answer, may have been lost: it is said again in its own rhythm, whenever it began.
    [Fact]
    public void Hello_WithoutAnAnswer_IsSaidAgainWithEachHeartbeatsTime()
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.CutRail(master, other, 0);
        cluster.Give(master, new Input.LinkClosed(LinkTo(other), LinkLoss.Closed));
        cluster.Run(0.123);
        cluster.Effects.Clear();
        cluster.Give(master, new Input.LinkOpened(LinkTo(other)));
        cluster.Run(1);
        var reported = cluster
            .Effects.Where(seen =>
                seen.Node == master
                && seen.Effect is Effect.Send { Frame.Message: Message.Hello } send
                && send.Link == LinkTo(other)
            )
            .Select(seen => seen.At)
            .ToArray();
        reported
            .Skip(1)
            .Zip(reported, static (next, before) => next - before)
            .ShouldBe(Enumerable.Repeat(cluster.Options.HeartbeatEvery, 3));
    }

    // A machine that lost its power closes nothing: its next process speaks on what still looks open, and counts from the start.
    [Theory]
    [InlineData(0, LinkState.Up, 0)]
    [InlineData(1, LinkState.Opening, 0)]
    public void Hello_OnAnOpenLink_RestartsOnlyForAnotherProcess(int processes, LinkState becomes, int ups)
    {
        var cluster = Joined();
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        var hello = cluster
            .Of<Effect.Send>(other)
            .Where(send => send.Link == LinkTo(master))
            .Select(send => send.Frame.Message)
            .OfType<Message.Hello>()
            .Last(hello => hello.Answers != 0);
        cluster.Effects.Clear();
        cluster.CutRail(master, other, 0);
        var reported = hello with
        {
            Nonce = hello.Nonce + (ulong)processes,
            Answers = processes == 0 ? hello.Answers : 0,
        };
        cluster.Give(master, new Input.Arrived(LinkTo(other), new Frame(0, 0, 0, reported)));
        cluster.Run(0.01);
        cluster.Status(master).Links.Single(link => link.Link == LinkTo(other)).State.ShouldBe(becomes);
        cluster.Of<Effect.Note>(master).Count(note => note.Diagnostic is DiagnosticEvent.LinkUp).ShouldBe(ups);
    }
}
