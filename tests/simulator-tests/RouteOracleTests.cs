using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Relayed messages keep distinct numbers across restarts.</summary>
public sealed class RouteOracleTests
{
    private static readonly Shape TwoRails = new(3, 3, 2, false);
    private static readonly Message Reported = new Message.Presence(BootOf(A), DiskOf(A), 1, []);

    [Theory]
    [InlineData(7ul, true)]
    [InlineData(8ul, false)]
    public void Relay_UnderANumberOfAnEarlierProcess_IsReported(ulong number, bool isReported)
    {
        var trace = Bootstrapped()
            .Send(A, B, new Message.Relayed(A, C, 7, 1, Reported))
            .Start(A, bootCounter: 8)
            .Send(A, B, new Message.Relayed(A, C, number, 1, Reported));
        IsReported(trace, new DistinctNames(), "as a process before it did").ShouldBe(isReported);
    }

    private static bool IsReported(Trace trace, IOracle oracle, string says) =>
        trace.Take(A, new Input.Woke()).Judge(oracle, TwoRails)?.Contains(says, StringComparison.Ordinal) ?? false;
}
