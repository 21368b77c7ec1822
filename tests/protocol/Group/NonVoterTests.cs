using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>G9. In a layout each letter is a node: d has a disk, m keeps its data in memory, n never votes, o does not say.</summary>
public class NonVoterTests
{
    [Theory]
    [InlineData("dmm", 1, "0")]
    [InlineData("dmm", 3, "0")]
    [InlineData("mmd", 1, "2")]
    [InlineData("mmmdddd", 3, "345")]
    [InlineData("ddm", 3, "01")]
    [InlineData("nddd", 3, "123")]
    [InlineData("mmm", 3, "012")]
    [InlineData("mmn", 3, "01")]
    [InlineData("omm", 3, "012")]
    [InlineData("nnn", 1, "0")]
    public void Voters_FollowThePreferences_AndThenStay(string layout, int control, string voters)
    {
        var cluster = Start(layout, control);
        Settle(cluster, voters);
        var (term, index) = (cluster.Status(cluster.Master).Term, cluster.Status(cluster.Master).CommitIndex);
        cluster.Run(12);
        (cluster.Status(cluster.Master).Term, cluster.Status(cluster.Master).CommitIndex).ShouldBe((term, index));
    }

    [Theory]
    [InlineData("dmm", 1)]
    [InlineData("dmm", 3)]
    [InlineData("dnn", 3)]
    public void DisklessMajority_RebootsTogether_AndPanicsAreStillAcked(string layout, int control)
    {
        var cluster = Start(layout, control);
        Settle(cluster, "0");
        cluster.Stop(1);
        cluster.Stop(2);
        cluster.Run(3);
        foreach (var node in new[] { 1, 2 })
        {
            cluster.Boot[node]++;
            cluster.Wipe(node);
            cluster.Start(node);
        }

        cluster.Run(5);
        Voters(cluster).ShouldBe("0");
        cluster.Give(1, new Input.Raised(cluster.Panic(2, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(1).Any()).ShouldBeTrue();
    }

    [Fact]
    public void OnlyNodeWithADisk_Drained_LendsItsVoteUntilItIsBack()
    {
        var cluster = Start("dmm", 3);
        Settle(cluster, "0");
        cluster
            .Status(0)
            .State.Group.Newest.ShouldNotBeNull()
            .Payload.ShouldBeOfType<EntryPayload.GroupChanged>()
            .Cause.ShouldBe(GroupCause.NonVoter);
        Drain(cluster);
        Settle(cluster, "12");
        cluster.Stop(0, LinkLoss.Refused);
        cluster.Boot[0]++;
        cluster.Start(0);
        Settle(cluster, "0");
    }

    [Fact]
    public void OnlyNodeThatMayVote_CannotBeDrained()
    {
        var cluster = Start("dnn", 1);
        Settle(cluster, "0");
        Drain(cluster);
        cluster.RunUntil(() => cluster.Of<Effect.Granted>(0).Any()).ShouldBeTrue();
        cluster.Of<Effect.Granted>(0).Single().Refusal.ShouldContain("no other node can replace it");
    }

    [Fact]
    public void NodeWithAFullDisk_TakesNoVoteFromTheDisklessOnes()
    {
        var cluster = Start("mmmd", 3, stalled: 3);
        cluster.Run(15);
        Voters(cluster).ShouldBe("012");
        cluster.Unstall(3);
        Settle(cluster, "3");
    }

    private static void Drain(MiniCluster cluster) =>
        cluster.Give(
            0,
            new Input.Asked(
                1,
                new EntryPayload.StopPlanned(new NodeId(0), cluster.BootOf(0), false, new AuditDetails("a", "b", 0))
            )
        );

    private static MiniCluster Start(string layout, int control, int? stalled = null)
    {
        var cluster = new MiniCluster(layout.Length, control);
        foreach (var (node, letter) in layout.Index())
        {
            cluster.Stop(node);
            cluster.VotePreferences[node] = (VotePreference)"odmn".IndexOf(letter, StringComparison.Ordinal);
        }

        cluster.Run(0.01);
        foreach (var node in Enumerable.Range(0, layout.Length))
        {
            cluster.Start(node);
        }

        if (stalled is { } full)
        {
            cluster.Stall(full);
        }

        return cluster;
    }

    private static void Settle(MiniCluster cluster, string voters)
    {
        cluster.Run(20);
        Voters(cluster).ShouldBe(voters);
    }

    private static string Voters(MiniCluster cluster) =>
        string.Concat(cluster.Status(cluster.Master).Voters.Select(voter => voter.Node.Value).Order());
}
