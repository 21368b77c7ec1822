using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>How long before the end of its window a waiter must be answered, by what it is (protocol.md 3).</summary>
internal static class AckMargin
{
    public static TimeSpan Of(Waiter waiter) =>
        waiter switch
        {
            Waiter.StockRemote => TimeSpan.FromMilliseconds(1_500),
            Waiter.StockLocal => TimeSpan.FromMilliseconds(1_000),
            _ => TimeSpan.FromMilliseconds(150),
        };
}
