using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>The map of a running cluster changes by a committed entry, everywhere or nowhere (protocol.md 15).</summary>
public class TopologyChangeTests : TopologyChangeFixture
{
    [Fact]
    public void AddedNode_WithAnEmptyDiskAndTheNewFile_IsLetInAndGetsTheLog()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 6), [0, 1, 2]);
        Apply(cluster, 4, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, next, 1, 0, 1, 2, 3, 4), 2).ShouldBeTrue();
        var added = cluster.Add(next);
        cluster
            .RunUntil(() => Run(cluster, next, 1, added) && Follows(cluster, added, cluster.Master), 5)
            .ShouldBeTrue();
        cluster.Run(3);
        cluster.Status(0).Health.ShouldAllBe(health => health == NodeHealth.Up || health == NodeHealth.Unknown);
        cluster.Status(cluster.Master).State.NodeBoots.ShouldContainKey(new NodeId(added));
        foreach (var node in cluster.Running)
        {
            cluster.Status(node).TopologyStatus.Peers.ShouldAllBe(peer => peer.Version == 1);
        }
    }

    [Fact]
    public void AddedNode_ThatStartsBeforeTheApply_WaitsAndIsLetInAfterwards()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 6), [0, 1, 2]);
        var added = cluster.Add(next);
        cluster.Run(2);
        cluster.Status(added).Master.ShouldBeNull();
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => Follows(cluster, added, cluster.Master), 5).ShouldBeTrue();
    }

    [Fact]
    public void ControlList_ThatNamesAnotherNode_MovesOneVoterInTwoSteps()
    {
        var cluster = Joined(7);
        var next = cluster.TopologyOf(Enumerable.Range(0, 7), [0, 1, 2, 3, 6]);
        Apply(cluster, 5, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => VotersOf(cluster, 0).SequenceEqual([0, 1, 2, 3, 6]), 8).ShouldBeTrue();
        var steps = cluster.Disks[0].Entries.Count(entry => entry.Payload is EntryPayload.GroupChanged);
        cluster.Run(10);
        cluster.Disks[0].Entries.Count(entry => entry.Payload is EntryPayload.GroupChanged).ShouldBe(steps);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void ControlList_WithoutTheMaster_IsFollowedToo(int master)
    {
        var cluster = Joined(7);
        _ = Ask(cluster, 5, new EntryPayload.HandoverAsked(new NodeId(master), new AuditDetails("anna", "", 7)));
        cluster.RunUntil(() => HasMaster(cluster) && cluster.Master == master).ShouldBeTrue();

        var next = cluster.TopologyOf(Enumerable.Range(0, 7), [1, 2, 3, 5, 6]);
        Apply(cluster, 5, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => VotersOf(cluster, 5).SequenceEqual([1, 2, 3, 5, 6]), 20).ShouldBeTrue();
    }

    // An even group holds no more deaths than an odd one, and one may be near.
    [Fact]
    public void ControlList_ThatNamesAnotherNode_MovesNoVote_WhileAVoterIsReportedFailing()
    {
        var cluster = Joined(7);
        var reported = cluster.Running.First(node => node < 4 && node != cluster.Master);
        cluster.Give(5, new Input.Raised(cluster.Panic(reported, 5), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(5).Any()).ShouldBeTrue();
        var next = cluster.TopologyOf(Enumerable.Range(0, 7), [0, 1, 2, 3, 6]);
        Apply(cluster, 5, cluster.Topology, next).ShouldBeEmpty();
        cluster.Run(5);
        VotersOf(cluster, 0).ShouldBe([0, 1, 2, 3, 4]);

        var incident = cluster.Status(0).State.Incidents.Values.Single();
        _ = Ask(cluster, 5, new EntryPayload.Closed(incident.Id, CloseReason.Operator, "anna"));
        cluster.RunUntil(() => VotersOf(cluster, 0).SequenceEqual([0, 1, 2, 3, 6]), 8).ShouldBeTrue();
    }

    [Fact]
    public void MovedNode_IsLinkedAgain_AndNobodyElseIsTouched()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 4);
        Apply(cluster, 1, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, next, 1, Enumerable.Range(0, 5)), 2).ShouldBeTrue();
        cluster.Of<Effect.TopologyTaken>(0).Last().Links.Count.ShouldBe(8);
        cluster.Run(2);
        cluster.Status(0).Health.ShouldAllBe(health => health == NodeHealth.Up);
    }

    [Fact]
    public void Panic_BetweenValidationAndCommit_IsAcked()
    {
        var cluster = Joined(5);
        var master = cluster.Master;
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 4);
        foreach (var voter in VotersOf(cluster, master).Where(node => node != master))
        {
            cluster.Stall(voter);
        }

        var asked = Ask(cluster, master, Proposal(cluster.Topology, next));
        cluster
            .RunUntil(() => cluster.Disks[master].Entries[^1].Payload is EntryPayload.TopologyChanged, 1)
            .ShouldBeTrue();
        var witness = (master + 1) % 3;
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(1, 1)));
        cluster.Run(0.2);
        cluster.Status(master).TopologyStatus.Version.ShouldBe(0);
        foreach (var voter in VotersOf(cluster, master))
        {
            cluster.Unstall(voter);
        }

        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 5).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Recorded);
        cluster.RunUntil(() => Answer(cluster, asked) == "", 5).ShouldBeTrue();
        Run(cluster, next, 1, master).ShouldBeTrue();
    }

    [Fact]
    public void Apply_InAMinority_ChangesNothing()
    {
        var cluster = Joined(5);
        var master = cluster.Master;
        for (var node = 0; node < 5; node++)
        {
            if (node != master)
            {
                cluster.Cut(master, node);
            }
        }

        var next = cluster.TopologyOf(Enumerable.Range(0, 4), [0, 1, 2]);
        var asked = Ask(cluster, master, Proposal(cluster.Topology, next));
        cluster.Run(4);
        Answer(cluster, asked).ShouldBeNull();
        Run(cluster, cluster.Topology, 0, Enumerable.Range(0, 5)).ShouldBeTrue();
        cluster.Give(master, new Input.Withdrawn(asked));
        cluster.Heal();
        cluster.Run(4);
        Run(cluster, cluster.Topology, 0, Enumerable.Range(0, 5)).ShouldBeTrue();
        cluster.Status(master).State.Audit.Entries.ShouldBeEmpty();
    }

    [Fact]
    public void Apply_ForAnOldParent_IsRefusedAndChangesNothing()
    {
        var cluster = Joined(5);
        var second = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 3);
        Apply(cluster, 0, cluster.Topology, second).ShouldBeEmpty();
        cluster.Run(1);
        var refusal = Apply(cluster, 1, cluster.Topology, cluster.TopologyOf(Enumerable.Range(0, 4), [0, 1, 2]));
        refusal.ShouldStartWith("the change is based on topology ");
        refusal.ShouldContain("(version 1), applied by anna");
        cluster.Run(1);
        Run(cluster, second, 1, Enumerable.Range(0, 5)).ShouldBeTrue();
        cluster.Status(0).State.Audit.Entries.Count.ShouldBe(1);
    }

    [Fact]
    public void SameProposal_SaidAgain_IsAppliedOnce()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 3);
        var proposal = Proposal(cluster.Topology, next);
        var (one, two) = (Ask(cluster, 3, proposal), Ask(cluster, 4, proposal));
        cluster.RunUntil(() => Answer(cluster, one) == "" && Answer(cluster, two) == "", 5).ShouldBeTrue();
        cluster.Status(cluster.Master).TopologyStatus.Version.ShouldBe(1);
    }

    [Fact]
    public void Topology_OutlivesACompactionAndASnapshot()
    {
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 20 });
        cluster.RunUntil(() => cluster.Status(0).State.NodeBoots.Count == 5).ShouldBeTrue();
        cluster.Stop(4);
        cluster.Run(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 6), [0, 1, 2]);
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        for (var time = 0; time < 40; time++)
        {
            cluster.Give(0, new Input.Raised(cluster.Panic(3, 0, (ulong)(100 + time), 1000), null));
            cluster.Run(0.3);
        }

        var snapshot = cluster.Disks[0].State.Snapshot.ShouldNotBeNull();
        snapshot.Entries.Select(entry => entry.Payload).OfType<EntryPayload.TopologyChanged>().Count().ShouldBe(1);
        cluster.Boot[4]++;
        cluster.Start(4);
        cluster.RunUntil(() => Run(cluster, next, 1, 4), 8).ShouldBeTrue();
        cluster.Stop(1);
        cluster.Start(1);
        Run(cluster, next, 1, 1).ShouldBeTrue();
    }

    [Fact]
    public void Incident_OfARemovedNode_StaysReadable()
    {
        var cluster = Joined(6);
        cluster.Give(0, new Input.Raised(cluster.Panic(5, 0), new DeviceRef(1, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(0).Any(), 5).ShouldBeTrue();
        cluster.Stop(5);
        cluster.Run(4);
        Apply(cluster, 0, cluster.Topology, cluster.TopologyOf(Enumerable.Range(0, 5))).ShouldBeEmpty();
        cluster.Run(5);
        cluster.Status(1).State.Incidents.Values.ShouldContain(incident => incident.Victim == new NodeId(5));
        cluster.Status(1).TopologyStatus.Former.Single().Name.ShouldBe("n05");
    }

    [Fact]
    public void Stranger_WithNoNewerTopology_ChangesNothing()
    {
        var cluster = Joined(5);
        var stranger = cluster.Add(cluster.TopologyOf(Enumerable.Range(0, 6), [0, 1, 2]));
        cluster.Run(3);
        cluster.Status(0).Links.ShouldNotContain(link => link.Link.Peer == new NodeId(stranger));
        cluster.Status(stranger).Links.ShouldContain(link => link.Refusal.Contains("topology mismatch"));
    }

    [Theory]
    [InlineData("other", "the topology is for cluster \"other\", but this is \"mini\"")]
    [InlineData("same", "the cluster already uses this topology")]
    [InlineData("garbage", "invalid topology: ")]
    [InlineData("nobody", "only 0 of 0 remaining voters respond")]
    [InlineData("name", "id ")]
    [InlineData("id", "n07 cannot change its id from 7 to 9")]
    public void Apply_OfWhatMayNotBe_IsRefusedAndChangesNothing(string what, string expected)
    {
        var cluster = Joined(8);
        var next = what switch
        {
            "other" => Topology.Create("other", [.. cluster.Topology.Nodes]),
            "nobody" => cluster.TopologyOf([5, 6, 7]),
            "name" => WithLast(last => last with { Name = "other" }),
            "id" => WithLast(last => last with { Id = new NodeId(9) }),
            _ => cluster.Topology,
        };
        var proposal = Proposal(cluster.Topology, next);
        var asked = Ask(cluster, 1, what == "garbage" ? proposal with { Text = "{ \"version\": 1 }" } : proposal);
        cluster.RunUntil(() => Answer(cluster, asked) is not null, 5).ShouldBeTrue();
        Answer(cluster, asked)!.ShouldStartWith(expected);
        cluster.Run(1);
        Run(cluster, cluster.Topology, 0, Enumerable.Range(0, 8)).ShouldBeTrue();
        cluster.Of<Effect.TopologyTaken>().ShouldBeEmpty();

        Topology WithLast(Func<TopologyNode, TopologyNode> change) =>
            Topology.Create(
                "mini",
                [.. cluster.Topology.Nodes.SkipLast(1), change(cluster.Topology.Nodes[^1])],
                [.. cluster.Topology.ControlGroup]
            );
    }

    // As where the master runs a newer version, whose files have more in them: the node keeps its map, and says so once.
    [Fact]
    public void Topology_ThatOnlyTheMasterCanRead_IsReportedByTheOthersOnce()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), moved: 4);
        cluster.Rewrite = (_, message) =>
            message is Message.AppendEntries append
                ? append with
                {
                    Entries = [.. append.Entries.Select(Garbled)],
                }
                : message;
        Ask(cluster, cluster.Master, Proposal(cluster.Topology, next));
        cluster.Run(3);
        Unreadable(cluster.Master).ShouldBeEmpty();
        foreach (var node in cluster.Running.Where(node => node != cluster.Master))
        {
            var reported = Unreadable(node).ShouldHaveSingleItem();
            reported.Version.ShouldBe(1);
            reported.Problem.ShouldNotBeNullOrEmpty();
            cluster.Status(node).TopologyStatus.Version.ShouldBe(0);
        }

        static Entry Garbled(Entry entry) =>
            entry.Payload is EntryPayload.TopologyChanged change
                ? entry with
                {
                    Payload = change with { Text = "a map of tomorrow" },
                }
                : entry;

        DiagnosticEvent.TopologyUnreadable[] Unreadable(int node) =>
            [
                .. cluster
                    .Of<Effect.Note>(node)
                    .Select(note => note.Diagnostic)
                    .OfType<DiagnosticEvent.TopologyUnreadable>(),
            ];
    }

    [Fact]
    public void Topology_WithAnotherNumberOfDies_IsRefused()
    {
        var cluster = Joined(5);
        Apply(cluster, 0, cluster.Topology, new MiniCluster(5, 5, dies: 1).Topology)
            .ShouldStartWith("the number of rails per node cannot change from 2 to 1");
    }

    [Fact]
    public void Topology_RequestedWhileAnotherIsOnItsWay_IsToWait()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), moved: 4);
        Ask(cluster, cluster.Master, Proposal(cluster.Topology, next));
        var second = Ask(cluster, cluster.Master, Proposal(cluster.Topology, next, "another reason"));
        cluster.RunUntil(() => Answer(cluster, second) is not null, 1).ShouldBeTrue();
        Answer(cluster, second)!.ShouldStartWith("another topology change is in progress");
    }

    // G8, where there are fewer nodes than seats are wanted.
    [Fact]
    public void ControlList_OfThreeOfFourNodes_IsFollowedToo()
    {
        var cluster = Joined(4, 3);
        Apply(cluster, 0, cluster.Topology, cluster.TopologyOf(Enumerable.Range(0, 4), [0, 1, 3])).ShouldBeEmpty();
        cluster
            .RunUntil(() => HasMaster(cluster) && VotersOf(cluster, cluster.Master).SequenceEqual([0, 1, 3]), 20)
            .ShouldBeTrue();
    }
}
