using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

public sealed class ClusterViewBuilderTests
{
    [Fact]
    public void WholeCluster_SaysSoAndHowManyItCanLose()
    {
        var overview = ClusterViewBuilder.Overview(new Known().Status(), "1");

        overview.Headline.Level.ShouldBe(Level.Good);
        overview.Headline.Text.ShouldContain("all 5 nodes");
        overview.Quorum.ShouldBe(new QuorumView(5, 5, 3, 2, "can lose 2 more"));
        overview.Members.Single(member => member.Master).Name.ShouldBe("n01");
        overview.Addresses[0].ShouldBe("http://127.0.1.1:7400");
        overview.Addresses.Count.ShouldBe(10);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    public void SmallCluster_IsHealthyWithTheSpareThatItCanHave(int servers, int spare)
    {
        var status = new Known(servers).Status();

        ClusterViewBuilder.Overview(status, "1").Headline.Level.ShouldBe(Level.Good);
        MetricsText.Of(status, "1").Split('\n').ShouldContain($"clusterras_quorum_spare_planned{{}} {spare}");
    }

    [Fact]
    public void OtherVersions_AreNamedWithTheirNodes_AsFarAsTheseAreHeard()
    {
        var known = new Known();
        known.Programs.AddRange([
            new(Known.Node(2), "0.2.0"),
            new(Known.Node(3), "0.1.0"),
            new(Known.Node(5), "0.2.0"),
        ]);

        ClusterViewBuilder
            .Overview(known.Status(), "0.1.0")
            .OtherVersions.ShouldBe(
                "Not all nodes run the same rasd: n02 and n05 with 0.2.0; n01, which serves this page, with 0.1.0"
            );
        foreach (var gone in (int[])[2, 4, 5])
        {
            known.Health[gone] = NodeHealth.Unheard;
        }

        ClusterViewBuilder
            .Overview(known.Status(), "0.1.0")
            .OtherVersions.ShouldBe("", "what they ran is no matter now");
    }

    [Fact]
    public void ReportedVictim_IsReported_AndIsNoLiveVoterAlthoughItIsHeard()
    {
        var known = new Known();
        known.Join(2);
        var id = known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic), 34_000);

        var overview = ClusterViewBuilder.Overview(known.Status(), "1");

        overview.Quorum.Live.ShouldBe(4);
        overview.Quorum.CanLose.ShouldBe(1);
        overview.Headline.Level.ShouldBe(Level.Bad);
        overview.Headline.Parts.ShouldBe([new("n02 panicked.", $"#/incidents/{id}")]);
        overview.OpenIncidents.ShouldBe(1);
    }

    [Theory]
    [InlineData(EventKind.KernelReboot, "n02 is rebooting.")]
    [InlineData(EventKind.Panic, "n02 panicked.")]
    public void ReportedNode_IsLabelledByKind(EventKind kind, string headline)
    {
        var known = new Known();
        known.Join(2);
        known.Open(2, kind, Known.Report(3, 2, kind));

        var overview = ClusterViewBuilder.Overview(known.Status(), "1");

        overview.Headline.Text.ShouldBe(headline);
    }

    [Fact]
    public void SilentNode_IsSilentAndNotReported()
    {
        var known = new Known();
        known.Join(4);
        known.Open(4, EventKind.Silent, null);
        known.Health[4] = NodeHealth.Unheard;

        var overview = ClusterViewBuilder.Overview(known.Status(), "1");

        overview.Headline.Text.ShouldBe("n04 is unresponsive.");
    }

    [Fact]
    public void NodeThatCameBackAfterItsDeath_IsHealthy()
    {
        var known = new Known();
        known.Join(2);
        known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));
        known.Join(2, bootCounter: 2);

        var overview = ClusterViewBuilder.Overview(known.Status(), "1");

        overview.Headline.Level.ShouldBe(Level.Good);
    }

    [Fact]
    public void NodesThatAreNotThere_AreNamedAlsoBesideTheDead()
    {
        var known = new Known(7);
        known.Health[6] = NodeHealth.AgentDown;
        known.Health[7] = NodeHealth.Unheard;
        var alone = ClusterViewBuilder.Overview(known.Status(), "1").Headline;
        (alone.Level, alone.Text).ShouldBe((Level.Bad, "n01 cannot reach n07. rasd is not running on n06."));

        known.Join(2);
        known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));
        ClusterViewBuilder
            .Overview(known.Status(), "1")
            .Headline.Text.ShouldStartWith("n02 panicked. n01 cannot reach n07. rasd is not running on n06.");
    }

    [Fact]
    public void NoMaster_IsWorseThanAnythingElse()
    {
        var known = new Known { Master = null };
        ClusterViewBuilder.Overview(known.Status(), "1").Headline.Text.ShouldStartWith("No master");
    }

    [Fact]
    public void TooFewVoters_AreCounted()
    {
        var known = new Known();
        known.Health[2] = known.Health[3] = known.Health[4] = NodeHealth.Unheard;

        var overview = ClusterViewBuilder.Overview(known.Status(), "1");

        overview.Quorum.CanLose.ShouldBe(-1);
        overview.Headline.Level.ShouldBe(Level.Bad);
        overview.Headline.Text.ShouldContain(
            "No quorum: only 2 of 5 voters available, 3 needed; n01 cannot reach n02, n03, n04."
        );
    }

    [Fact]
    public void DegradedNode_IsWeak()
    {
        var known = new Known();
        known.Health[5] = NodeHealth.Degraded;
        var headline = ClusterViewBuilder.Overview(known.Status(), "1").Headline;
        headline.Level.ShouldBe(Level.Weak);
        headline.Text.ShouldContain("n05");
    }

    [Fact]
    public void Matrix_HasEveryObserverAsItSaidItself_AndUnknownForThoseWhoSayNothing()
    {
        var known = new Known(3);
        known.Links.Add(LinkTo(2, die: 0, heardMs: 20));
        known.Links.Add(LinkTo(3, die: 0, heardMs: 60_000));
        known.Contacts.Add(
            new PeerContacts(
                Known.Node(2),
                TimeSpan.FromMilliseconds(100),
                [
                    new Heard(Known.Node(1), new Die(0), 30, false),
                    new Heard(Known.Node(3), new Die(0), -1, true),
                    new Heard(Known.Node(3), new Die(1), -1, false),
                ]
            )
        );
        known.Contacts.Add(
            new PeerContacts(Known.Node(3), TimeSpan.FromMinutes(1), [new Heard(Known.Node(1), new Die(0), 5, false)])
        );

        var matrix = LinkViewBuilder.Of(known.Status()).Matrices[0];

        matrix.Rows[0].Cells.ShouldBe([Sighting.Self, Sighting.Heard, Sighting.Silent]);
        matrix.Rows[1].Cells.ShouldBe([Sighting.Heard, Sighting.Self, Sighting.Refused]);
        matrix.Rows[2].Cells.ShouldBe([Sighting.Unknown, Sighting.Unknown, Sighting.Self]);
    }

    [Fact]
    public void Rail_IsJudgedByTheTimingOfTheNode_NotByThatOfATopologyThatHasJustCome()
    {
        var known = new Known(3);
        known.Links.Add(LinkTo(2, die: 0, heardMs: 600));
        var status = known.Status();
        var topology = status.TopologyStatus.Topology;
        var fast = Topology.Create(
            topology.Cluster,
            topology.Nodes,
            topology.ControlGroup,
            topology.Ub,
            TimingProfile.Fast.Tuning
        );

        var links = LinkViewBuilder.Of(status with { TopologyStatus = status.TopologyStatus with { Topology = fast } });

        links.Matrices[0].Rows[0].Cells[1].ShouldBe(Sighting.Heard);
    }

    [Fact]
    public void OwnLink_SaysItsWire_WhyNoBetterOne_AndThatItLosesFrames()
    {
        var known = new Known(3);
        known.Links.Add(LinkTo(2, die: 0, heardMs: 20));
        known.Links.Add(LinkTo(3, die: 0, heardMs: 20) with { LossPermille = 50 });

        var own = LinkViewBuilder
            .Of(known.Status(), link =>
                link.Peer == Known.Node(2) ? "uvb (simulated) + grpc" : "grpc; no uvb (simulated): gone"
            )
            .Own;

        own.Select(link => (link.Transport, link.State, link.Level, link.Why))
            .ShouldBe([
                ("uvb (simulated) + grpc", "up", Level.Good, ""),
                ("grpc", "lossy", Level.Weak, "no uvb (simulated): gone"),
            ]);
        LinkViewBuilder.Of(known.Status()).Own[0].Transport.ShouldBe("grpc");
    }

    [Fact]
    public void Elections_SayWhatEndedTheMasterBefore()
    {
        var known = new Known();
        known.Join(2);
        known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));
        known.Times[2] = 995_000;
        var clock = new SetClock(1_000_000);
        var moments = new Moments(clock);
        moments.Note(new DiagnosticEvent.MasterChanged(Known.Node(2), new Term(2)));
        moments.Note(new DiagnosticEvent.MasterChanged(null, new Term(3)));
        moments.Note(new DiagnosticEvent.MasterChanged(Known.Node(1), new Term(3)));

        var elections = HistoryViewBuilder.Elections(known.Status(), moments, clock.UnixMs);

        elections.Terms.Select(term => (term.Term, term.Master)).ShouldBe([(3, "n01"), (2, "n02")]);
        elections.Terms[0].Why.ShouldBe("previous master n02 panicked (incident 2)");
    }

    [Fact]
    public void Transfer_ExplainsOnlyTheElectionThatFollowsIt()
    {
        var known = new Known();
        known.Log(new EntryPayload.HandoverAsked(Known.Node(4), new AuditDetails("ada", "", 1000)));
        var moments = new Moments(new SetClock(1000));
        for (var term = 2; term <= 5; term++)
        {
            moments.Note(new DiagnosticEvent.MasterChanged(Known.Node(term), new Term(term)));
        }

        var terms = HistoryViewBuilder.Elections(known.Status(), moments, 1000).Terms;

        terms.Single(term => term.Why == "ada requested a master transfer").Term.ShouldBe(4);
    }

    private static LinkStatus LinkTo(int number, int die, int heardMs) =>
        new(
            new LinkId(Known.Node(number), new Die(die), TransportKind.Grpc),
            LinkState.Up,
            null,
            null,
            0,
            TimeSpan.FromMilliseconds(heardMs),
            false,
            ""
        );
}
