using ClusterRas.Node.Commands;
using Grpc.Core;

namespace ClusterRas.Node.Tests;

public class OperatorsTests
{
    [Fact]
    public void QuarantineWithALongReason_SaysThatItsConditionHasOnlyAPart()
    {
        var reason = Services.NodeOrders.QuarantineReason(new("ana", new('ü', 300), 1));

        reason.ShouldMatch(@"^by ana: ü+\.\.\. \(see rasctl audit\)$");
        Protocol.Condition.OfQuarantine(reason).IsValid.ShouldBeTrue();
    }

    [Fact]
    public void Reason_IsKeptWholeOrRefused()
    {
        var longest = new string('x', 510) + "\U0001F525";

        Operators.Sign("ops", longest).Why.ShouldBe(longest);
        Should.Throw<RpcException>(() => Operators.Sign("ops", $"x{longest}")).Status.Detail.ShouldContain("513");
        Should.Throw<RpcException>(() => Operators.Sign(new('x', 201), "")).Status.Detail.ShouldContain("name has 201");
    }
}
