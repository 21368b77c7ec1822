using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who goes on after a lost majority, and what speaks against it: from what survivors say, without any of them running (protocol.md 14).</summary>
public class RecoveryPlanTests
{
    private static readonly Topology Topology = new MiniCluster(7, 5).Topology;
    private static readonly EquatableArray<Voter> Five = [.. Enumerable.Range(0, 5).Select(Voter)];

    private static Voter Voter(int node) => new(new NodeId(node), new DiskId((UInt128)(node + 1)));

    private static SurvivorState Says(int node, int term = 3, int index = 9, int epoch = 0) =>
        new(
            new NodeId(node),
            Voter(node).Disk,
            new ClusterId(7),
            epoch,
            epoch,
            new Term(9),
            new Term(term),
            new LogIndex(index),
            new LogIndex(index),
            Five,
            null,
            [],
            false
        );

    /// <summary>Who says nothing is lost.</summary>
    private static (RecoveryPlan? Plan, EquatableArray<string> Problems) Draw(params SurvivorState[] survivors) =>
        RecoveryPlan.Draw(
            Topology,
            [.. survivors],
            [.. Topology.Nodes.Select(node => node.Id).Where(node => survivors.All(state => state.Node != node))]
        );

    private static RecoveryPlan Plan(params SurvivorState[] survivors)
    {
        var (plan, problems) = Draw(survivors);
        problems.ShouldBeEmpty();
        return plan.ShouldNotBeNull();
    }

    private static string Problem(params SurvivorState[] survivors)
    {
        var (plan, problems) = Draw(survivors);
        plan.ShouldBeNull();
        return problems.ShouldHaveSingleItem();
    }

    // A later recovery counts before a later term, and that before a longer log; among equals a voter goes on, and the lowest.
    [Theory]
    [InlineData(1, 2, 8, 0, 3, 9, 4)]
    [InlineData(0, 4, 8, 0, 3, 9, 4)]
    [InlineData(0, 3, 10, 0, 3, 9, 4)]
    [InlineData(0, 3, 9, 0, 3, 9, 3)]
    [InlineData(0, 3, 8, 0, 3, 9, 3)]
    public void NewestLog_GoesOn(
        int epoch,
        int term,
        int index,
        int otherEpoch,
        int otherTerm,
        int otherIndex,
        int chosen
    )
    {
        var (one, other) = (Says(4, term, index, epoch), Says(3, otherTerm, otherIndex, otherEpoch));
        var plan = Plan(one, other);
        plan.Chosen.Node.ShouldBe(new NodeId(chosen));
        plan.Epoch.ShouldBe(Math.Max(epoch, otherEpoch) + 1);
        plan.Lost.ShouldBe([Voter(0), Voter(1), Voter(2)]);
        Plan(other, one).ShouldBe(plan, "whoever is named first");
    }

    [Fact]
    public void VoterGoesOn_BeforeAFollowerWithTheSameLog()
    {
        EquatableArray<Voter> five = [Voter(6), Voter(0), Voter(1), Voter(2), Voter(3)];
        Plan(Says(4) with { Voters = five }, Says(6) with { Voters = five }).Chosen.Node.ShouldBe(new NodeId(6));
    }

    [Fact]
    public void EmptyDisk_GoesOnNever()
    {
        var empty = Says(3, 4) with { Cluster = default };
        Plan(empty, Says(4)).Chosen.Node.ShouldBe(new NodeId(4));
        Problem(empty).ShouldBe("every survivor's ledger is empty; restore a backup: rasctl ledger restore FILE");
    }

    [Theory]
    [InlineData(5, 2, false)]
    [InlineData(5, 3, true)]
    [InlineData(4, 2, false)]
    [InlineData(4, 3, true)]
    public void MajorityThatSurvives_NeedsNoRecovery(int voters, int survive, bool isRefused)
    {
        var survivors = Enumerable
            .Range(0, survive)
            .Select(node => Says(node) with { Voters = [.. Five.Take(voters)] });
        var (plan, problems) = Draw([.. survivors]);
        (plan is null).ShouldBe(isRefused);
        problems
            .Count(problem =>
                problem.StartsWith("no recovery is needed, because a majority survives (n00, n01, n02 of ")
            )
            .ShouldBe(isRefused ? 1 : 0);
    }

    [Fact]
    public void VoteOfAnotherDisk_IsNotHeldByItsNode()
    {
        var survivors = new[] { Says(0), Says(1), Says(2) with { Disk = new DiskId(77) } };
        Plan(survivors).Lost.ShouldBe([Voter(2), Voter(3), Voter(4)]);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void RecoveryThatNoSurvivorHasInItsLog_MustBeThereOrLost(int heard, bool isRefused)
    {
        var (plan, problems) = Draw(Says(3, epoch: 1), Says(4, epoch: 1) with { EpochHeard = heard });
        (plan is null).ShouldBe(isRefused);
        problems.Count(problem => problem.StartsWith("n04 knows of recovery 2,")).ShouldBe(isRefused ? 1 : 0);
    }

    [Fact]
    public void Recoveries_HaveALimit()
    {
        Plan(Says(3, epoch: 63)).Epoch.ShouldBe(64);
        Problem(Says(3, epoch: 64))
            .ShouldBe("this cluster has reached the limit of 64 recoveries: create a new cluster");
    }

    [Fact]
    public void SurvivorsThatKnowMore_AreNotifiedOf()
    {
        Problem(Says(3), Says(4) with { Master = new NodeId(0) })
            .ShouldStartWith("n04 still sees n00 as master: check rasctl status");
        Problem(Says(3), Says(4) with { Hears = [new NodeId(3), new NodeId(1)] })
            .ShouldBe("n04 is still connected to n01: remove it from --lost, or fence it");
        Problem(Says(3), Says(4) with { IsRetired = true }).ShouldStartWith("the disk of n04 was declared lost");
        Problem(Says(3), Says(4) with { Cluster = new ClusterId(8) })
            .ShouldStartWith("the survivors belong to different clusters: ");
        Problem(Says(3), Says(4), Says(4)).ShouldBe("n04 is named twice among the survivors");
    }

    // Whoever goes on judges that again in the very step in which it does; what another says of itself may be old by then.
    [Fact]
    public void MasterThatLeadsNobodyByItsOwnReport_MayGoOn_ThoughOthersHearIt()
    {
        var hears = Says(4) with { Master = new NodeId(3) };
        Plan(Says(3), hears).Chosen.Node.ShouldBe(new NodeId(3));
        Problem(Says(3, index: 8), hears).ShouldStartWith("n04 still sees n03 as master: check rasctl status");
        Draw(Says(3) with { Master = new NodeId(3) }, hears).Problems.Count.ShouldBe(2);
    }

    [Fact]
    public void EachNode_IsASurvivorOrLost_AndNotBoth()
    {
        var (plan, problems) = RecoveryPlan.Draw(
            Topology,
            [Says(3) with { Hears = [new NodeId(2)] }],
            [new NodeId(0), new NodeId(1), new NodeId(3), new NodeId(3), new NodeId(5)]
        );
        plan.ShouldBeNull();
        problems.ShouldBe([
            "n03 is listed as lost but still responds: remove it from --lost, or fence it",
            "n03 is connected to n02, which may have the newest log: list it as a survivor",
            "n02 is a voter: list it as a survivor or as lost",
            "n04 is a voter: list it as a survivor or as lost",
            "n06 may have entries that no survivor has: list it as a survivor or as lost",
        ]);
    }

    // Whoever confirms has seen this state and no other.
    [Fact]
    public void Confirmation_IsOfWhatWasSaid_AndOfNothingElse()
    {
        var (one, other) = (Says(3), Says(4));
        var confirmation = Plan(one, other).Confirmation;
        confirmation.ShouldMatch("^mini-[0-9a-f]{12}$");
        Plan(other, one with { Term = new Term(20), CommitIndex = default }).Confirmation.ShouldBe(confirmation);
        string[] others =
        [
            Plan(one).Confirmation,
            Plan(one, other with { LastIndex = new LogIndex(8) }).Confirmation,
            Plan(one, other with { LastTerm = new Term(2) }).Confirmation,
            Plan(one, other with { Disk = new DiskId(77) }).Confirmation,
            Plan(one with { Epoch = 1, EpochHeard = 1 }, other).Confirmation,
            Plan(one with { Cluster = new ClusterId(8) }, other with { Cluster = new ClusterId(8) }).Confirmation,
        ];
        others.Append(confirmation).Distinct().Count().ShouldBe(7);
    }
}
