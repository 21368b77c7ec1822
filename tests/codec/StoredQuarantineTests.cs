using ClusterRas.Protocol;

namespace ClusterRas.Codec.Tests;

/// <summary>In the logs of releases up to 0.4.0, only the reason shows that an operator set a quarantine.</summary>
public sealed class StoredQuarantineTests
{
    [Theory]
    [InlineData("by anna: fans", true)]
    [InlineData("3 failures in 24 h", false)]
    public void StoredQuarantine_IsAnOperators_ByItsReason(string reason, bool isOrdered)
    {
        var stored = new EntryPayload.Opened(new(1), default, 0, EventKind.Condition, null, 0, null, [])
        {
            Condition = Condition.OfQuarantine(reason),
        };

        var entry = EntryCodec.Decode(EntryCodec.Encode(new(new(1), new(1), stored)));

        ClusterState.Empty.Apply(entry, default).Conditions.Active.ShouldHaveSingleItem().IsOrdered.ShouldBe(isOrdered);
    }
}
