using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>G1: a change of the group adds or removes the one seat that it names. Of two at once, two halves could each elect a master.</summary>
public class GroupStepTests
{
    [Theory]
    [InlineData("0 1 2 3", 3, true)]
    [InlineData("0 1", 2, true)]
    [InlineData("0 1 3", 3, false)]
    [InlineData("0 1 3", 2, false)]
    [InlineData("0 1 2 3 4", 3, false)]
    [InlineData("0", 2, false)]
    [InlineData("0 1 3 4", 3, false)]
    [InlineData("0 3", 2, false)]
    [InlineData("0 1", 3, false)]
    [InlineData("0 1 2 3", 0, false)]
    [InlineData("0 1 2", 0, false)]
    [InlineData("0 1 2", 3, false)]
    public void Change_OfThreeVoters_IsOneStepOrNone(string after, int changed, bool isOneStep)
    {
        EquatableArray<Voter> voters = new([.. after.Split(' ').Select(int.Parse).Select(Voter)]);
        new EntryPayload.GroupChanged(voters, Voter(changed), GroupCause.Seated, null)
            .IsOneStepFrom([Voter(0), Voter(1), Voter(2)])
            .ShouldBe(isOneStep);
    }

    private static Voter Voter(int node) => new(new NodeId(node), new DiskId((UInt128)(1000 + node)));
}
