using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who may be called silent, and on whose word (protocol.md 10).</summary>
public class SilenceTests
{
    [Fact]
    public void Silence_WitnessHasJustStarted_WaitsUntilItHasListened()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var master = cluster.Master;
        var (witness, victim) = ((master + 1) % 3, (master + 2) % 3);
        cluster.Cut(master, victim);
        cluster.Run(3);

        // Its new process has heard nobody yet, which says nothing of them.
        cluster.Stop(witness, LinkLoss.Closed);
        cluster.Cut(witness, victim);
        cluster.Start(witness);
        var since = cluster.Now;
        cluster
            .RunUntil(() => cluster.Status(master).State.Incidents.Values.Any(one => one.Kind == EventKind.Silent))
            .ShouldBeTrue();

        (cluster.Now - since).ShouldBeGreaterThan(cluster.Options.SilentAfter);
        cluster.Master.ShouldBe(master);
        cluster.Status(master).State.Incidents.Values.Single().Victim.ShouldBe(new NodeId(victim));
    }

    // Its other frames come, so it is there, and it might hear the one whom nobody else hears.
    [Fact]
    public void Silence_WhileAHeardNodeDoesNotSayWhomItHears_IsNotReported()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var master = cluster.Master;
        var (witness, victim) = ((master + 1) % 3, (master + 2) % 3);
        var isMute = true;
        cluster.Rewrite = (from, message) =>
            isMute && from == witness && message is Message.Heartbeat ? new Message.LinkAck() : message;
        cluster.Run(1);
        cluster.Stop(victim);
        cluster.Run(5);
        IsSilent().ShouldBeFalse();
        cluster.Master.ShouldBe(master);

        isMute = false;
        cluster.RunUntil(IsSilent, 3).ShouldBeTrue();

        bool IsSilent() => cluster.Status(master).State.Incidents.Values.Any(one => one.Kind == EventKind.Silent);
    }

    // The master's own roads to it are cut, and its machine says to others that nobody listens there.
    [Fact]
    public void Silence_OfAnAgentWhoseMachineRefusesOthers_IsNotReported()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var (master, victim) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Stop(victim, LinkLoss.Refused);
        foreach (var link in cluster.Status(master).Links.Where(link => link.Link.Peer == new NodeId(victim)))
        {
            cluster.Give(master, new Input.LinkClosed(link.Link, LinkLoss.Unreachable));
        }

        cluster.Run(5);
        cluster.Status(master).State.Incidents.ShouldBeEmpty();
    }

    // All others have said whom they miss, and the own beat is what it waited for: it waits for no other occasion.
    [Theory]
    [InlineData(0)]
    [InlineData(70)]
    [InlineData(140)]
    [InlineData(210)]
    public void Silence_ForWhichOnlyTheOwnBeatIsMissing_IsReportedAsSoonAsThatIsBack(int laterMs)
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var (master, victim) = (cluster.Master, (cluster.Master + 2) % 3);
        cluster.SelfDelay = TimeSpan.FromMilliseconds(40);
        cluster.Run(3 + (laterMs / 1000.0));
        cluster.Stop(victim);
        var heard = cluster.Effects.Last(seen => seen.Node == victim && seen.Effect is Effect.Send).At;
        cluster.RunUntil(() => cluster.Status(master).State.Incidents.Count > 0, 3).ShouldBeTrue();
        (cluster.Now - heard).ShouldBeInRange(
            cluster.Options.SilentAfter,
            cluster.Options.SilentAfter + cluster.SelfDelay + TimeSpan.FromMilliseconds(10)
        );
    }

    // As a master of an older version leaves it.
    [Fact]
    public void Silence_ThatIsInTheLogWithoutItsEvidence_GetsItFromTheNextMaster()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        cluster.Run(1);
        cluster.Stop((cluster.Master + 2) % 3);
        cluster.RunUntil(() => cluster.Status(cluster.Master).State.Incidents.Count > 0, 3).ShouldBeTrue();
        cluster.Run(1);
        var left = cluster.Running.ToArray();
        Array.ForEach(left, node => cluster.Stop(node));
        foreach (var disk in left.Select(node => cluster.Disks[node]))
        {
            var opened = disk.Entries.Single(entry => entry.Payload is EntryPayload.Opened).Index;
            disk.Forget(disk.Entries.Count(entry => entry.Index.CompareTo(opened) > 0));
            disk.CommitIndex = opened;
        }

        Array.ForEach(left, cluster.Start);
        cluster
            .RunUntil(
                () => left.All(node => cluster.Status(node).State.Incidents.Values.Single().Silence is not null),
                5
            )
            .ShouldBeTrue();
    }

    // It was heard a moment ago, and nothing can go through it any more.
    [Fact]
    public void Suspect_IsAskedThroughPeersThatAreConnectedOnly()
    {
        var cluster = new MiniCluster(5);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        cluster.Run(1);
        var (master, suspect, ended) = (cluster.Master, (cluster.Master + 1) % 5, (cluster.Master + 2) % 5);
        cluster.Stop(suspect);
        cluster.Run(cluster.Options.SuspectAfter.TotalSeconds / 2);
        cluster.Stop(ended);
        cluster.RunUntil(() => Asked().Any(), 1).ShouldBeTrue();
        Asked().First().ShouldBe([.. cluster.Running.Where(node => node != master).Select(node => new NodeId(node))]);

        IEnumerable<EquatableArray<NodeId>> Asked() =>
            cluster
                .Of<Effect.Note>(master)
                .Select(note => note.Diagnostic)
                .OfType<DiagnosticEvent.NodeSuspected>()
                .Select(suspected => suspected.Through);
    }

    // Nothing of it comes to the master any more, not even through the other.
    [Fact]
    public void Silence_OfANodeThatAnotherHearsAtThisVeryMoment_IsNotReported()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var (master, witness, missed) = (cluster.Master, (cluster.Master + 1) % 3, (cluster.Master + 2) % 3);
        cluster.Cut(master, missed);
        cluster.Rewrite = (from, message) =>
            message switch
            {
                Message.Heartbeat beat when from == witness => beat with { Vector = new([.. beat.Vector.Select(Now)]) },
                Message.Relayed => new Message.LinkAck(),
                _ => message,
            };
        cluster.Run(10);
        cluster.Of<Effect.Note>(master).ShouldContain(note => note.Diagnostic is DiagnosticEvent.NodeSuspected);
        cluster.Status(cluster.Master).State.Incidents.ShouldBeEmpty();

        static Heard Now(Heard heard) => heard with { AgoMs = 0 };
    }

    // What it answers through others is a sign of it, as its own beats are.
    [Fact]
    public void Node_ThatIsHeardThroughOthersOnly_IsAskedOnceInItsTime()
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        cluster.Run(2);
        cluster.Cut(cluster.Master, 4);
        cluster.Run(2);
        cluster.Effects.Clear();
        cluster.Run(10);
        cluster
            .Of<Effect.Note>(cluster.Master)
            .Count(note =>
                note.Diagnostic is DiagnosticEvent.NodeSuspected suspected && suspected.Node == new NodeId(4)
            )
            .ShouldBeInRange(5, 12);
    }

    // Others may hear whom it does not. That it is master still, only because nobody has told it otherwise, is no reason to speak for them;
    // and a follower without a vote is none either.
    [Theory]
    [InlineData(5)]
    [InlineData(7)]
    public void Silence_WhereAMinorityOfVotersIsHeard_IsNotEvenAppended(int nodes)
    {
        var cluster = new MiniCluster(
            nodes,
            5,
            options: new ProtocolOptions
            {
                ElectionTimeoutMin = TimeSpan.FromSeconds(4),
                ElectionTimeoutMax = TimeSpan.FromSeconds(5),
            }
        );
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == nodes), 20)
            .ShouldBeTrue();
        cluster.Run(3);
        var master = cluster.Master;
        int[] here = nodes == 5 ? [master, (master + 1) % 5] : [master, 5, 6];
        foreach (var one in here)
        {
            foreach (var other in cluster.Running.Except(here))
            {
                cluster.Cut(one, other);
            }
        }

        cluster.Run(3);
        cluster.Status(master).IsReady.ShouldBeTrue();
        cluster.Disks[master].Entries.ShouldNotContain(entry => entry.Payload is EntryPayload.Opened);
    }

    // As where one of its rails is dialled again and again.
    [Fact]
    public void Silence_WhereAWitnessSaysHelloAgain_IsReportedInTime()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        cluster.Run(3);
        var (master, witness, victim) = (cluster.Master, (cluster.Master + 1) % 3, (cluster.Master + 2) % 3);
        var hello = cluster
            .Of<Effect.Send>(witness)
            .Last(send => send.Link.Peer == new NodeId(master) && send.Frame.Message is Message.Hello);
        cluster.Stop(victim);
        for (var again = 0; again < 5; again++)
        {
            var link = new LinkId(new NodeId(witness), hello.Link.Die, TransportKind.Grpc);
            cluster.Give(master, new Input.Arrived(link, hello.Frame));
            cluster.Run(0.3);
        }

        cluster.Status(master).State.Incidents.Values.ShouldHaveSingleItem().Victim.ShouldBe(new NodeId(victim));
    }

    // Never are the beats of both as young as half a beat, and two beats are enough.
    [Fact]
    public void Silence_WhereWitnessesLoseBeatsInTurns_IsReportedAllTheSame()
    {
        var cluster = new MiniCluster(4);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 4))
            .ShouldBeTrue();
        cluster.Run(3);
        var (master, victim) = (cluster.Master, 3);
        var witness = cluster.Running.First(node => node != master && node != victim);
        cluster.Rewrite = (from, message) =>
            message is Message.Heartbeat && from != master && IsOdd() == (from == witness)
                ? new Message.LinkAck()
                : message;
        cluster.Stop(victim);
        cluster.RunUntil(() => cluster.Status(master).State.Incidents.Count > 0, 5).ShouldBeTrue();

        bool IsOdd() => cluster.Now.Nanoseconds / 300_000_000 % 2 == 1;
    }
}
