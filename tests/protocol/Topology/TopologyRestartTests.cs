using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who was away while the map changed, or starts again with another file, finds back (protocol.md 15).</summary>
public class TopologyRestartTests : TopologyChangeFixture
{
    [Fact]
    public void Master_ThatCrashesAfterTheCommit_StartsWithTheNewTopology()
    {
        var cluster = Joined(5);
        var master = cluster.Master;
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 4);
        Ask(cluster, master, Proposal(cluster.Topology, next));
        cluster.RunUntil(() => cluster.Status(master).TopologyStatus.Version == 1, 2).ShouldBeTrue();
        cluster.Stop(master);
        cluster.Boot[master]++;
        cluster.RunUntil(() => Run(cluster, next, 1, cluster.Running), 5).ShouldBeTrue();
        cluster.Start(master);
        cluster.RunUntil(() => Run(cluster, next, 1, Enumerable.Range(0, 5)), 5).ShouldBeTrue();
    }

    [Fact]
    public void Node_ThatWasAwayForTwoApplies_CatchesUp()
    {
        var cluster = Joined(5);
        var away = 4;
        cluster.Stop(away);
        cluster.Run(5);
        var second = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 3);
        Apply(cluster, 0, cluster.Topology, second).ShouldBeEmpty();
        var third = cluster.TopologyOf(Enumerable.Range(0, 6), [0, 1, 2], moved: 3);
        Apply(cluster, 1, second, third).ShouldBeEmpty();
        cluster.Boot[away]++;
        cluster.Start(away);
        cluster.RunUntil(() => Run(cluster, third, 2, Enumerable.Range(0, 5)), 5).ShouldBeTrue();
    }

    [Fact]
    public void OnlyControlNodeOfATopologyThatShrank_WipedAndAlone_BootstrapsNoOtherCluster()
    {
        var cluster = Joined(3, 3);
        var known = cluster.Status(1).Cluster;
        var next = cluster.TopologyOf([0, 1]);
        next.ControlGroup.ShouldBe([new NodeId(0)]);
        Apply(cluster, 1, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, next, 1, 0, 1), 2).ShouldBeTrue();
        for (var node = 0; node < 3; node++)
        {
            cluster.Stop(node);
        }

        cluster.Wipe(0);
        cluster.Boot[0]++;
        cluster.Files[0] = next;
        cluster.Start(0);
        cluster.Run(5);
        cluster.Status(0).Cluster.IsNone.ShouldBeTrue();
        cluster.Start(1);
        cluster.RunUntil(() => cluster.Status(0).Cluster == known, 3).ShouldBeTrue();
        cluster
            .Of<Effect.Note>()
            .Count(note => note.Diagnostic is DiagnosticEvent.ClusterBootstrapped)
            .ShouldBe(1, "the first one");
    }

    [Fact]
    public void AllNodes_StartedAgainWithTheOldFile_RunWithTheNewTopology()
    {
        var cluster = Joined(6);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5));
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.Run(5);
        for (var node = 0; node < 6; node++)
        {
            cluster.Stop(node);
        }

        for (var node = 0; node < 5; node++)
        {
            cluster.Boot[node]++;
            cluster.Start(node);
        }

        cluster.RunUntil(() => HasMaster(cluster) && Run(cluster, next, 1, Enumerable.Range(0, 5)), 8).ShouldBeTrue();
        cluster.Machines[0].TopologyFileStatus.ShouldBe(TopologyFileStatus.Outdated);
    }

    [Fact]
    public void Node_StartedWithAFileThatWasNeverApplied_StaysWithItsLedgersTopology()
    {
        var cluster = Joined(5);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 3);
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.Run(1);
        cluster.Stop(4);
        cluster.Boot[4]++;
        cluster.Files[4] = cluster.TopologyOf([0, 1, 4]);
        cluster.Start(4);
        cluster.Status(4).Links.Select(link => link.Link.Peer.Value).Distinct().ShouldBe([0, 1, 2, 3]);
        cluster.RunUntil(() => cluster.Status(4).Master is not null, 5).ShouldBeTrue();
        cluster.Machines[4].TopologyFileStatus.ShouldBe(TopologyFileStatus.Unknown);
        Run(cluster, next, 1, 4).ShouldBeTrue();
    }

    [Fact]
    public void NodeThatWasRemoved_AddedAgain_ComesBackWithItsOldDisk_AndTellsWhoHasAnEmptyOne()
    {
        var cluster = Joined(6);
        var without = cluster.TopologyOf(Enumerable.Range(0, 5));
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.Run(5);
        cluster.Stop(5);
        var again = cluster.TopologyOf(Enumerable.Range(0, 6), moved: 5);
        Apply(cluster, 0, without, again).ShouldBeEmpty();
        cluster.Files[5] = again;
        cluster.Boot[5]++;
        cluster.Start(5);
        cluster.RunUntil(() => Run(cluster, again, 2, Enumerable.Range(0, 6)), 8).ShouldBeTrue();
        cluster.Status(0).TopologyStatus.Former.ShouldBeEmpty();

        cluster.Stop(4);
        cluster.Wipe(4);
        cluster.Boot[4]++;
        cluster.Start(4);
        cluster.Run(2);
        cluster.Of<Effect.Note>(5).ShouldNotContain(note => note.Diagnostic is DiagnosticEvent.PeerRefused);
    }

    // Found by a simulated life (seed 70000000026100): two voters, each with a map without the other, and nobody else.
    [Fact]
    public void Voter_WhoseDiskForgotWhatIsCommitted_KnowsTheTopologyThatHasTheOtherVoters()
    {
        var cluster = Joined(2, 1);
        var next = cluster.TopologyOf(Enumerable.Range(0, 3));
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        var added = cluster.Add(next);
        cluster.RunUntil(() => VotersOf(cluster, 0).Contains(added), 10).ShouldBeTrue();
        Restart(0).TopologyStatus.Version.ShouldBe(1);

        // Without the seat nothing tells whether the map was ever committed.
        cluster.Disks[0].Forget(cluster.Disks[0].Entries.Count - TopologyAt());
        Restart(0).TopologyStatus.Version.ShouldBe(0);

        int TopologyAt() =>
            cluster.Disks[0].Entries.ToList().FindIndex(e => e.Payload is EntryPayload.TopologyChanged) + 1;

        NodeStatus Restart(int node)
        {
            cluster.Stop(node);
            cluster.Boot[node]++;
            cluster.Disks[node].CommitIndex = default;
            cluster.Start(node);
            cluster.Run(0.01);
            return cluster.Status(node);
        }
    }

    // It may have been added again since; by the map in its ledger it would ask nobody.
    [Fact]
    public void NodeThatWasRemoved_StartedWithAFileThatHasIt_GoesByTheFile()
    {
        var cluster = Joined(6);
        var without = cluster.TopologyOf(Enumerable.Range(0, 5));
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, without, 1, 5), 2).ShouldBeTrue();
        cluster.Status(0).Contacts.ShouldContain(contacts => contacts.By == new NodeId(5), "it shall read that itself");
        cluster.Run(5);
        cluster.Status(0).Contacts.ShouldNotContain(contacts => contacts.By == new NodeId(5));
        cluster.Stop(5);
        cluster.Boot[5]++;
        cluster.Start(5);

        cluster.Machines[5].TopologyFileStatus.ShouldBe(TopologyFileStatus.Removed);
        cluster.Status(5).TopologyStatus.Topology.ShouldBe(cluster.Topology);
        cluster.Status(5).Links.Select(link => link.Link.Peer.Value).Distinct().ShouldBe(Enumerable.Range(0, 5));
    }

    // Found by simulated lives (3 nodes, seeds 303347 and 313260): the newcomer had a link to it, and it had none to the newcomer.
    [Fact]
    public void Node_ThatWasAwayWhileANewcomerBecameMaster_IsToldTheNewTopologyByIt()
    {
        var cluster = Joined(6);
        var away = 5;
        cluster.Stop(away);
        var next = cluster.TopologyOf(Enumerable.Range(0, 7), [0, 1, 2, 3, 6]);
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        var added = cluster.Add(next);
        cluster.RunUntil(() => VotersOf(cluster, cluster.Master).Contains(added), 10).ShouldBeTrue();
        Ask(
            cluster,
            cluster.Master,
            new EntryPayload.HandoverAsked(new NodeId(added), new AuditDetails("anna", "", 0))
        );
        cluster.RunUntil(() => HasMaster(cluster) && cluster.Master == added, 10).ShouldBeTrue();

        cluster.Boot[away]++;
        cluster.Start(away);

        cluster.RunUntil(() => Run(cluster, next, 1, away) && Follows(cluster, away, added), 8).ShouldBeTrue();
    }

    // Found by simulated lives (3 nodes, seed 302363): it had taken its own removal, then lost the last one that could have told it more.
    [Fact]
    public void Node_ThatReadItsRemovalButNotItsReturn_IsReportedByWhomItHasNoLinkTo()
    {
        var cluster = Joined(6);
        var without = cluster.TopologyOf(Enumerable.Range(0, 5));
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.Run(5);
        cluster.Status(5).Links.ShouldBeEmpty();

        Apply(cluster, 0, without, cluster.Topology).ShouldBeEmpty();

        cluster.RunUntil(() => Run(cluster, cluster.Topology, 2, Enumerable.Range(0, 6)), 8).ShouldBeTrue();
        cluster.RunUntil(() => Follows(cluster, 5, cluster.Master), 5).ShouldBeTrue();
    }

    // Found by simulated lives (3 nodes, seeds 1614 and 1870): as master it judged by its file, and let a map be made for an old one.
    [Fact]
    public void RemovedVoter_ThatStartsAgainBeforeItsVoteIsTaken_RunsWithItsLedgersTopology()
    {
        var cluster = Joined(5);
        var gone = cluster.Master == 4 ? 3 : 4;
        var next = cluster.TopologyOf(Enumerable.Range(0, 5).Where(node => node != gone), [0, 1, 2]);
        cluster.Rewrite = static (_, message) =>
            message is Message.AppendEntries append
            && append.Entries.Any(entry => entry.Payload is EntryPayload.GroupChanged)
                ? append with
                {
                    Entries = [],
                }
                : message;
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, next, 1, gone), 2).ShouldBeTrue();
        VotersOf(cluster, gone).ShouldContain(gone);
        cluster.Rewrite = static (_, message) => message;

        cluster.Stop(gone);
        cluster.Boot[gone]++;
        cluster.Start(gone);

        cluster.Machines[gone].TopologyFileStatus.ShouldBe(TopologyFileStatus.Leaving);
        Run(cluster, next, 1, gone).ShouldBeTrue();
        cluster.RunUntil(() => !VotersOf(cluster, cluster.Master).Contains(gone), 10).ShouldBeTrue();
        cluster.RunUntil(() => cluster.Status(gone).Links.Count == 0, 10).ShouldBeTrue();
        cluster.Status(gone).Out.ShouldNotBeNull();
    }

    // Found by a simulated life (3 nodes, seed 500947): started again it had no link to the voter on whom it depended.
    [Fact]
    public void RemovedVoter_IsLinkedUntilItsVoteIsTaken_AlsoByWhoStartsAgain()
    {
        var cluster = Joined(3, 3);
        var master = cluster.Master;
        var (gone, other) = ((master + 1) % 3, (master + 2) % 3);
        var next = cluster.TopologyOf([master, other], [master]);
        Ask(cluster, master, Proposal(cluster.Topology, next));
        cluster.RunUntil(() => Run(cluster, next, 1, master), 2).ShouldBeTrue();
        cluster.Stop(other);
        cluster.Stop(master);
        VotersOf(cluster, gone).ShouldContain(gone);

        cluster.Boot[master]++;
        cluster.Start(master);

        cluster.RunUntil(() => HasMaster(cluster) && Run(cluster, next, 1, master, gone), 10).ShouldBeTrue();
    }

    // Found by simulated lives (3 nodes, seeds 609452 and 609977): files of different maps, and no disk that knew which of them count.
    [Fact]
    public void AllNodes_StartedAgainWithDifferentFilesAndNoCommitKnown_FindTogether()
    {
        var cluster = Joined(3, 3);
        var second = cluster.TopologyOf(Enumerable.Range(0, 3), [0, 1, 2], moved: 1);
        var third = cluster.TopologyOf(Enumerable.Range(0, 3), [0, 1, 2], moved: 2);
        Apply(cluster, 0, cluster.Topology, second).ShouldBeEmpty();
        Apply(cluster, 0, second, third).ShouldBeEmpty();
        cluster.Run(2);
        cluster.Files[1] = second;
        for (var node = 0; node < 3; node++)
        {
            cluster.Stop(node);
            cluster.Disks[node].CommitIndex = default;
        }

        for (var node = 0; node < 3; node++)
        {
            cluster.Boot[node]++;
            cluster.Start(node);
        }

        cluster.RunUntil(() => HasMaster(cluster) && Run(cluster, third, 2, 0, 1, 2), 8).ShouldBeTrue();
    }

    [Fact]
    public void NodeThatWasRemoved_DialledByAVoterThatHasNotReadThat_LetsItGoAgain()
    {
        var cluster = Joined(6);
        var away = (cluster.Master + 1) % 5;
        cluster.Stop(away);
        Apply(cluster, cluster.Master, cluster.Topology, cluster.TopologyOf(Enumerable.Range(0, 5))).ShouldBeEmpty();
        cluster.Run(5);
        cluster.Status(5).Links.ShouldBeEmpty();

        cluster.Boot[away]++;
        cluster.Start(away);

        cluster.RunUntil(() => cluster.Status(5).Links.Count > 0, 2).ShouldBeTrue();
        cluster.RunUntil(() => cluster.Status(5).Links.Count == 0, 6).ShouldBeTrue();
    }

    // It has the entry that removes it, and does not know that it is committed: nobody would tell it, had they let it in and no more.
    [Fact]
    public void NodeThatWasRemoved_BackWithoutKnowingThat_ReadsItFromTheMaster()
    {
        var cluster = Joined(6);
        var without = cluster.TopologyOf(Enumerable.Range(0, 5));
        Apply(cluster, 0, cluster.Topology, without).ShouldBeEmpty();
        cluster.RunUntil(() => Run(cluster, without, 1, 5), 2).ShouldBeTrue();
        cluster.Stop(5);
        cluster.Disks[5].CommitIndex = default;
        cluster.Run(5);
        cluster.Status(0).Links.ShouldNotContain(link => link.Link.Peer == new NodeId(5));

        cluster.Boot[5]++;
        cluster.Start(5);
        cluster.Machines[5].TopologyFileStatus.ShouldBe(TopologyFileStatus.InForce);

        cluster.RunUntil(() => cluster.Status(5).Out is not null, 5).ShouldBeTrue();
    }

    [Fact]
    public void File_ThatIsTheTopologyOfTheLedger_IsInForce()
    {
        var cluster = Joined(5);
        cluster.Stop(4);
        cluster.Start(4);
        cluster.Machines[4].TopologyFileStatus.ShouldBe(TopologyFileStatus.InForce, "there is none in the ledger");
        cluster.Run(1);
        var next = cluster.TopologyOf(Enumerable.Range(0, 5), [0, 1, 2], moved: 3);
        Apply(cluster, 0, cluster.Topology, next).ShouldBeEmpty();
        cluster.Run(1);
        cluster.Stop(4);
        cluster.Files[4] = next;
        cluster.Start(4);
        cluster.Machines[4].TopologyFileStatus.ShouldBe(TopologyFileStatus.InForce);
        Run(cluster, next, 1, 4).ShouldBeTrue();
    }

    [Fact]
    public void Hello_OverARailThatTheTopologyHasNot_IsRefused()
    {
        var cluster = Joined(3, 3);
        var hello = cluster.Of<Effect.Send>(1).First(send => send.Frame.Message is Message.Hello).Frame;
        var link = new LinkId(new NodeId(1), new Die(2), TransportKind.Grpc);
        cluster.Give(0, new Input.Arrived(link, hello));
        cluster.Run(0.1);
        cluster
            .Of<Effect.Note>(0)
            .Select(note => note.Diagnostic)
            .OfType<DiagnosticEvent.PeerRefused>()
            .ShouldHaveSingleItem()
            .Link.ShouldBe(link);
    }
}
