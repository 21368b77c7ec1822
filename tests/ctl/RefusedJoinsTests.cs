using ClusterRas.Ctl.Commands.Nodes;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

public sealed class RefusedJoinsTests
{
    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public void List_WithAsManyAddressesForANameAsAreRecorded_SaysThatThereMayBeMore(int addresses, bool isFull)
    {
        using var output = new StringWriter();
        var joins = Enumerable
            .Range(1, addresses)
            .Select(at => new RefusedJoin { Name = "cn1", Source = $"10.0.0.{at}" });

        RefusedJoinsCommand.Write(new Page(output), [.. joins]);

        output.ToString().Contains("more may be refused", StringComparison.Ordinal).ShouldBe(isFull);
    }
}
