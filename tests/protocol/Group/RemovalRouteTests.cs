using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A removal that finds no majority and is undone: how it gets to the voter whom it would have removed (G1).</summary>
public class RemovalRouteTests
{
    // With the removal alone it would hold the longest log and not stand, and the others would need its vote.
    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void Removal_ThatIsUndone_GoesToTheRemovedTogetherWithWhatGivesTheVoteBack(int reportsBetween)
    {
        var cluster = Joined();
        var master = cluster.Master;
        var removed = (master + 1) % 5;
        var stop = new EntryPayload.StopPlanned(
            new NodeId(removed),
            cluster.BootOf(removed),
            false,
            new AuditDetails("anna", "", 0)
        );
        cluster.Give(master, new Input.Asked(11, stop));
        cluster.RunUntil(() => Changes(cluster, master).Length == 1).ShouldBeTrue();
        Array.ForEach([.. cluster.Running.Where(node => node != master)], cluster.Stall);
        for (ulong word = 1; word <= (ulong)reportsBetween; word++)
        {
            var report = cluster.Panic(master, master, word).Event with { Waiter = Waiter.Nobody, WindowMs = null };
            report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
            cluster.Give(master, new Input.Raised(new Report(report, cluster.Now, null), null));
        }

        cluster.Run(0.2);

        // The undo is made, and not on the master's disk yet.
        cluster.Stall(master);
        cluster.RunUntil(() => cluster.Status(master).Voters.Count == 5, 1).ShouldBeTrue();
        cluster.Run(0.2);
        Removals().ShouldBeEmpty();

        cluster.Unstall(master);
        cluster.Run(0.2);
        cluster.Status(master).CommitIndex.CompareTo(cluster.Disks[master].Entries[^1].Index).ShouldBeLessThan(0);
        Removals().ShouldNotBeEmpty();
        Removals().ShouldAllBe(changes => changes.SequenceEqual(new[] { GroupCause.Stopped, GroupCause.Undone }));

        // What changes the group in each frame that brings the removal.
        IEnumerable<GroupCause[]> Removals() =>
            cluster
                .Of<Effect.Send>(master)
                .Where(send => send.Link.Peer == new NodeId(removed))
                .Select(send => send.Frame.Message)
                .OfType<Message.AppendEntries>()
                .Select(append => append.Entries.Select(entry => entry.Payload).OfType<EntryPayload.GroupChanged>())
                .Select(changes => changes.Select(change => change.Cause).ToArray())
                .Where(causes => causes.Contains(GroupCause.Stopped));
    }

    [Fact]
    public void Voter_WithoutWhomTooFewWrite_KeepsItsVoteUntilTheyDo()
    {
        var cluster = Joined(3, 3);
        var master = cluster.Master;
        var (full, leaves) = ((master + 1) % 3, (master + 2) % 3);
        cluster.Stall(full);
        cluster.Give(master, new Input.Asked(11, new EntryPayload.ChannelDeclared("people")));
        cluster.Run(1);
        var stop = new EntryPayload.StopPlanned(
            new NodeId(leaves),
            cluster.BootOf(leaves),
            false,
            new AuditDetails("anna", "", 0)
        );

        cluster.Give(master, new Input.Asked(12, stop));
        cluster.Run(5);

        Changes(cluster, master).ShouldBeEmpty();
        cluster.Unstall(full);
        cluster.RunUntil(() => Changes(cluster, master).Length == 1, 3).ShouldBeTrue();
    }
}
