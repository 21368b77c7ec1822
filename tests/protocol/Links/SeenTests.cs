namespace ClusterRas.Protocol.Tests;

/// <summary>What has come by is known for a while, and not for ever (S12).</summary>
public class SeenTests
{
    [Fact]
    public void Oldest_IsForgottenWhereOneMoreComesThanFits()
    {
        var seen = new Seen<int>(2);
        seen.IsNew(1).ShouldBeTrue();
        seen.IsNew(2).ShouldBeTrue();
        seen.IsNew(1).ShouldBeFalse();
        seen.Contains(1).ShouldBeTrue("what came twice takes one place");
        seen.IsNew(3).ShouldBeTrue();
        (seen.Contains(1), seen.Contains(2), seen.Contains(3)).ShouldBe((false, true, true));
        seen.IsNew(1).ShouldBeTrue();
    }
}
