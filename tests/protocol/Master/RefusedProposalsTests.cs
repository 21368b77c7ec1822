using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A master remembers a limited number of refusals (S12).</summary>
public class RefusedProposalsTests
{
    private readonly RefusedProposals proposals = new();

    [Theory]
    [InlineData(1023, "busy", "at first")]
    [InlineData(1024, "busy", "")]
    [InlineData(1024, "", "at first")]
    public void Refusal_IsRepeatedToACopy_UntilSoManyOthersAreKept(int others, string toOthers, string toCopy)
    {
        Judge(0, "at first").ShouldBe("at first");
        for (var nonce = 1; nonce <= others; nonce++)
        {
            Judge(nonce, toOthers).ShouldBe(toOthers);
        }

        Judge(0, "").ShouldBe(toCopy);
    }

    private string Judge(int nonce, string now) =>
        proposals.Judge(new Term(2), new NodeId(1), (ulong)nonce, () => now).Refusal;
}
