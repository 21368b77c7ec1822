using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who is suspected, who is asked, what refutes it, and what the log keeps of it (protocol.md 10).</summary>
public class DetectionTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(2);

    [Theory]
    [InlineData("default", 1_300)]
    [InlineData("fast", 350)]
    [InlineData("calm", 5_500)]
    public void Death_WithoutAReport_IsKnownToAllWithinTheProfilesTime(string profile, int withinMs)
    {
        var cluster = Settled(5, TimingProfile.Find(profile)!);
        var victim = Other(cluster, 2);
        cluster.Stop(victim);
        var died = cluster.Now;

        cluster
            .RunUntil(() => cluster.Running.All(node => SilenceOf(cluster, node, victim) is not null), 20)
            .ShouldBeTrue();
        (cluster.Now - died).ShouldBeLessThan(TimeSpan.FromMilliseconds(withinMs));
        (cluster.Now - died).ShouldBeGreaterThan(cluster.Options.SuspectAfter);
    }

    [Fact]
    public void Death_WithoutAReport_LeavesInTheLogWhoHeardItLast()
    {
        var cluster = Settled(5);
        var (master, victim) = (cluster.Master, Other(cluster, 2));
        cluster.Stop(victim);
        cluster.RunUntil(() => SilenceOf(cluster, master, victim)?.Silence is not null).ShouldBeTrue();

        var silence = SilenceOf(cluster, master, victim)!.Silence!;
        silence.Contacts.Select(contact => contact.By).Distinct().Count().ShouldBe(4);
        silence.Contacts.Count.ShouldBe(8);
        silence.Contacts.ShouldNotContain(contact => contact.By == new NodeId(victim));
        silence.Asked.Count.ShouldBe(3);
        silence.Asked.ShouldNotContain(new NodeId(victim));
        var last = silence.Last.ShouldNotBeNull();
        last.AgoMs.ShouldNotBeNull().ShouldBeGreaterThan((long)cluster.Options.SilentAfter.TotalMilliseconds);
        silence.Contacts.ShouldAllBe(contact => contact.AgoMs >= last.AgoMs);
    }

    // Nobody but the master misses it, and the others' beats say so: it is never even asked whether it lives in vain.
    [Fact]
    public void Suspect_WhomOneWayIsCut_AnswersThroughAPeer()
    {
        var cluster = Settled(5);
        var (master, suspect) = (cluster.Master, Other(cluster, 2));
        cluster.CutOneWay(suspect, master);
        cluster.Run(10);

        SilenceOf(cluster, master, suspect).ShouldBeNull();
        var refuted = cluster
            .Of<Effect.Note>(master)
            .Select(note => note.Diagnostic)
            .OfType<DiagnosticEvent.SuspicionRefuted>()
            .ToArray();
        refuted.ShouldContain(diagnostic => diagnostic.Node == new NodeId(suspect) && diagnostic.Through != null);
        cluster.Master.ShouldBe(master);
    }

    // Its beats are lost everywhere, and what it says through others is not: only its own answer can refute the suspicion.
    [Fact]
    public void Suspect_WhoseBeatsAllAreLost_RefutesByItsAnswer()
    {
        var cluster = Settled(5);
        var (master, suspect) = (cluster.Master, Other(cluster, 2));
        cluster.IsLost = (from, _, message) => from == suspect && message is Message.Heartbeat;
        cluster.Run(10);
        SilenceOf(cluster, master, suspect).ShouldBeNull();

        // Without answers it would have been called silent.
        cluster.IsLost = (from, _, _) => from == suspect;
        cluster.RunUntil(() => SilenceOf(cluster, master, suspect) is not null, 5).ShouldBeTrue();
    }

    [Fact]
    public void Answer_ToAnOlderQuestion_RefutesNothing()
    {
        var cluster = Settled(5);
        var (master, suspect) = (cluster.Master, Other(cluster, 2));
        cluster.Rewrite = (from, message) =>
            from != suspect ? message
            : message is Message.LivenessReply reply ? reply with { Number = reply.Number + 1_000 }
            : message is Message.Relayed { Inner: Message.LivenessReply } relayed
                ? relayed with
                {
                    Inner = new Message.LivenessReply(0, cluster.BootOf(suspect)),
                }
            : new Message.Refused("lost");
        foreach (var peer in cluster.Running.Where(peer => peer != suspect))
        {
            cluster.CutOneWay(suspect, peer);
        }

        cluster.RunUntil(() => SilenceOf(cluster, master, suspect) is not null, 5).ShouldBeTrue();
    }

    [Fact]
    public void Rail_ThatIsDead_MakesNobodySilent()
    {
        var cluster = Settled(5);
        var (master, node) = (cluster.Master, Other(cluster, 2));
        foreach (var peer in cluster.Running.Where(peer => peer != node))
        {
            cluster.CutRail(node, peer, 0);
        }

        cluster.Run(10);

        cluster.Status(master).State.Incidents.ShouldBeEmpty();
        cluster.Status(master).Health[node].ShouldBe(NodeHealth.Degraded);
        Suspicions(cluster, node).ShouldBe(0);
    }

    [Fact]
    public void Observer_ThatWasPaused_ChargesNobodyForIt()
    {
        var cluster = Settled(5);
        var master = cluster.Master;
        cluster.Freeze(master);
        cluster.Run(0.45);
        cluster.Thaw(master);
        cluster.Run(5);

        cluster.Running.ShouldAllBe(node => cluster.Status(node).State.Incidents.Count == 0);
        cluster.Of<Effect.Note>(master).Count(note => note.Diagnostic is DiagnosticEvent.NodeSuspected).ShouldBe(0);
    }

    // What peers send waits in the queue of a busy process: its heartbeats to itself wait there, too.
    [Fact]
    public void Observer_WhoseQueueIsSlow_ChargesNobodyForIt()
    {
        var cluster = Settled(5);
        var (master, victim) = (cluster.Master, Other(cluster, 2));
        cluster.SelfDelay = TimeSpan.FromMilliseconds(200);
        cluster.Run(3);
        cluster.Stop(victim);
        var died = cluster.Now;
        cluster.RunUntil(() => SilenceOf(cluster, master, victim) is not null, 20).ShouldBeTrue();

        // Of each heartbeat's time it has run for a third only.
        (cluster.Now - died).ShouldBeGreaterThan(cluster.Options.SilentAfter * 2);
    }

    [Fact]
    public void Observer_WhoseOwnBeatsDoNotComeBack_CallsNobodySilent()
    {
        var cluster = Settled(5);
        var (master, victim) = (cluster.Master, Other(cluster, 2));
        cluster.SelfDelay = TimeSpan.FromSeconds(3_600);
        cluster.Run(1);
        cluster.Stop(victim);
        cluster.Run(5);

        cluster.Master.ShouldBe(master);
        SilenceOf(cluster, master, victim).ShouldBeNull();
    }

    [Fact]
    public void Reports_AfterASilence_BecomeOneWithIt()
    {
        var cluster = Settled(5);
        var (master, victim) = (cluster.Master, Other(cluster, 2));
        cluster.Stop(victim);
        cluster.RunUntil(() => SilenceOf(cluster, master, victim)?.Silence is not null).ShouldBeTrue();
        var silent = SilenceOf(cluster, master, victim)!;

        cluster.Give(master, new Input.Raised(cluster.Panic(victim, master), new DeviceRef(1, 1)));
        cluster.Run(2);

        var one = cluster.Status(master).State.Incidents.Values.ShouldHaveSingleItem();
        one.Id.ShouldBe(silent.Id);
        one.Kind.ShouldBe(EventKind.Panic);
        one.Reports.Count.ShouldBe(1);
        one.Silence.ShouldBe(silent.Silence);
    }

    [Fact]
    public void Death_ThatWasReported_IsNotSilentTwice()
    {
        var cluster = Settled(5);
        var (master, victim) = (cluster.Master, Other(cluster, 2));
        cluster.Give(master, new Input.Raised(cluster.Panic(victim, master), new DeviceRef(1, 1)));
        cluster.Stop(victim);
        cluster.Run(5);

        var one = cluster.Status(master).State.Incidents.Values.ShouldHaveSingleItem();
        one.Kind.ShouldBe(EventKind.Panic);
        one.FellSilent.ShouldBeTrue();
        one.Silence.ShouldNotBeNull().Contacts.ShouldNotBeEmpty();
    }

    [Fact]
    public void Silence_OfABootThatIsHeardAgain_IsRefutedAndCanComeBack()
    {
        var cluster = Settled(5);
        var (master, node) = (cluster.Master, Other(cluster, 2));
        cluster.Freeze(node);
        cluster.RunUntil(() => SilenceOf(cluster, master, node) is not null, 5).ShouldBeTrue();
        cluster.Thaw(node);
        cluster.RunUntil(() => SilenceOf(cluster, master, node)?.Closed == CloseReason.HeardAgain, 5).ShouldBeTrue();

        cluster.Freeze(node);
        cluster
            .RunUntil(
                () => cluster.Status(master).State.Incidents.Values.Count(one => one.Kind == EventKind.Silent) == 2,
                5
            )
            .ShouldBeTrue();
    }

    // The master alone does not hear it: its own answer through a peer is a frame of that life.
    [Fact]
    public void Silence_OfABootThatOnlyOthersHearAgain_IsRefuted()
    {
        var cluster = Settled(5);
        var (master, node) = (cluster.Master, Other(cluster, 2));
        cluster.Freeze(node);
        cluster.RunUntil(() => SilenceOf(cluster, master, node) is not null, 5).ShouldBeTrue();
        cluster.Cut(master, node);
        cluster.Thaw(node);

        cluster.RunUntil(() => SilenceOf(cluster, master, node)?.Closed == CloseReason.HeardAgain, 10).ShouldBeTrue();
    }

    [Fact]
    public void Link_ThatLosesBeats_SaysSo()
    {
        var cluster = Settled(3);
        var (master, node) = (cluster.Master, Other(cluster, 1));
        var drawn = new Prng(1);
        cluster.IsLost = (from, _, message) => from == node && message is Message.Heartbeat && drawn.Below(3) == 0;
        cluster.Run(20);

        var links = cluster.Status(master).Links.Where(link => link.Link.Peer == new NodeId(node)).ToArray();
        links.Sum(link => link.LossPermille).ShouldBeGreaterThan(100);
        links.ShouldAllBe(link => link.RoundTrip != null && link.Jitter != null);
        cluster
            .Status(master)
            .Links.Where(link => link.Link.Peer != new NodeId(node))
            .ShouldAllBe(link => link.LossPermille == 0);
    }

    private static MiniCluster Settled(int nodes, TimingProfile? profile = null)
    {
        var options = TunedProtocol.Of((profile ?? TimingProfile.Default).Tuning);
        var cluster = new MiniCluster(nodes, Math.Min(nodes, 3), options: options);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == nodes), 60)
            .ShouldBeTrue();
        cluster.Run(options.SilentAfter.TotalSeconds * 3);
        return cluster;
    }

    private static int Other(MiniCluster cluster, int steps) => (cluster.Master + steps) % cluster.Machines.Count;

    private static Incident? SilenceOf(MiniCluster cluster, int at, int victim) =>
        cluster
            .Status(at)
            .State.Incidents.Values.FirstOrDefault(one =>
                one.Victim == new NodeId(victim) && (one.Kind == EventKind.Silent || one.FellSilent)
            );

    private static int Suspicions(MiniCluster cluster, int node) =>
        cluster
            .Of<Effect.Note>()
            .Count(note =>
                note.Diagnostic is DiagnosticEvent.NodeSuspected suspected && suspected.Node == new NodeId(node)
            );

    [Fact]
    public void Process_ThatStarts_HasNotStoodStillBefore()
    {
        var cluster = Settled(3);
        cluster.Of<Effect.Note>().ShouldNotContain(note => note.Diagnostic is DiagnosticEvent.Paused);
    }

    [Fact]
    public void Health_OfTheNodeItself_IsNothingToTell()
    {
        var cluster = Settled(3);
        cluster.Effects.ShouldNotContain(seen =>
            seen.Effect is Effect.Note
            && ((Effect.Note)seen.Effect).Diagnostic is DiagnosticEvent.HealthChanged
            && ((DiagnosticEvent.HealthChanged)((Effect.Note)seen.Effect).Diagnostic).Node == new NodeId(seen.Node)
        );
    }

    [Fact]
    public void Questions_ToTwoSuspects_AreToldApart()
    {
        var cluster = Settled(5);
        var master = cluster.Master;
        foreach (var suspect in cluster.Running.Where(node => node != master).Take(2).ToArray())
        {
            cluster.Stop(suspect);
        }

        cluster.Run(1.1);
        cluster
            .Of<Effect.Send>(master)
            .Select(send => send.Frame.Message)
            .OfType<Message.Relayed>()
            .Where(relayed => relayed.Inner is Message.LivenessProbe)
            .Select(relayed => (relayed.Destination, relayed.Inner))
            .Distinct()
            .Select(asked => asked.Inner)
            .Distinct()
            .Count()
            .ShouldBe(2);
    }

    [Fact]
    public void People_AreReportedOnce_ThatANodeLooksOtherwise()
    {
        var cluster = Settled(5);
        var (master, node) = (cluster.Master, Other(cluster, 2));
        cluster.Effects.Clear();
        cluster.Stop(node);
        cluster.Run(20);
        var reported = cluster
            .Of<Effect.Note>(master)
            .Select(note => note.Diagnostic)
            .OfType<DiagnosticEvent.HealthChanged>()
            .Where(changed => changed.Node == new NodeId(node))
            .Select(changed => changed.Health)
            .ToArray();
        reported[^1].ShouldBe(NodeHealth.Unheard);
        reported.ShouldBeUnique();
    }

    // What it knows of the others' links is as old as their last beats, and it may have to judge at once.
    [Fact]
    public void Master_ThatIsNew_IsReportedAtOnceWhomTheOthersMiss()
    {
        var cluster = Settled(5);
        cluster.Stop(4);
        cluster.Run(3);
        var next = cluster.Running.First(node => node != cluster.Master);
        var proposal = new EntryPayload.HandoverAsked(new NodeId(next), new AuditDetails("anna", "", 0));
        cluster.Effects.Clear();
        cluster.Give(next, new Input.Asked(1, proposal));
        cluster.RunUntil(() => cluster.Status(next).IsReady, 5).ShouldBeTrue();
        cluster.Run(0.1);

        foreach (var node in cluster.Running.Where(node => node != next))
        {
            var met = cluster
                .Effects.First(seen =>
                    seen.Node == node
                    && seen.Effect is Effect.Note { Diagnostic: DiagnosticEvent.MasterChanged changed }
                    && changed.Master == new NodeId(next)
                )
                .At;
            cluster.Effects.ShouldContain(seen =>
                seen.Node == node && seen.At >= met && seen.At - met <= Soon && IsBeatTo(seen.Effect, next)
            );
        }
    }

    private static bool IsBeatTo(Effect effect, int to) =>
        effect is Effect.Send { Frame.Message: Message.Heartbeat } send && send.Link.Peer == new NodeId(to);

    [Fact]
    public void Suspect_ThatIsHeardAgain_IsToldToBeNone()
    {
        var cluster = Settled(5);
        var (master, suspect) = (cluster.Master, Other(cluster, 2));
        foreach (var peer in cluster.Running.Where(peer => peer != suspect))
        {
            cluster.CutOneWay(suspect, peer);
        }

        cluster.RunUntil(() => Suspicions(cluster, suspect) > 0, 2).ShouldBeTrue();
        cluster.MoreDelay = message =>
            TimeSpan.FromSeconds(message is Message.LivenessReply or Message.Relayed ? 60 : 0);
        cluster.Heal();
        cluster.Run(0.5);
        cluster
            .Of<Effect.Note>(master)
            .Select(note => note.Diagnostic)
            .ShouldContain(new DiagnosticEvent.SuspicionRefuted(new NodeId(suspect), null));
    }

    [Theory]
    [InlineData(0.4, 0)]
    [InlineData(0.7, 1)]
    public void Pause_OfHalfASecond_IsToldToPeople(double seconds, int reported)
    {
        var cluster = Settled(3);
        var node = Other(cluster, 1);
        cluster.Freeze(node);
        cluster.Run(seconds);
        cluster.Thaw(node);
        cluster.Run(1);
        cluster.Of<Effect.Note>(node).Count(note => note.Diagnostic is DiagnosticEvent.Paused).ShouldBe(reported);
    }

    // The process stood still, not its queue: that is charged once.
    [Fact]
    public void OwnBeat_ThatWaitedForAPausedProcess_TellsOfNoSlowQueue()
    {
        var cluster = Settled(3);
        var node = Other(cluster, 1);
        cluster.Effects.Clear();
        cluster.RunUntil(() => cluster.Of<Effect.Send>(node).Any(send => send.Link.Peer == new NodeId(node)), 1);
        cluster.Freeze(node);
        cluster.Run(2);
        cluster.Thaw(node);
        cluster.Run(1);
        var diagnostics = cluster.Of<Effect.Note>(node).Select(note => note.Diagnostic).ToArray();
        diagnostics.OfType<DiagnosticEvent.Paused>().Count().ShouldBe(1);
        diagnostics.OfType<DiagnosticEvent.Starved>().ShouldBeEmpty();
    }
}
