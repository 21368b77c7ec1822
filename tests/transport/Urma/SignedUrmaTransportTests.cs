using ClusterRas.Protocol;

namespace ClusterRas.Transport.Tests;

/// <summary>The contract over simulated URMA, with every packet signed.</summary>
public sealed class SignedUrmaTransportTests : TransportContract
{
    protected override TransportPair CreatePair() => new UrmaPair { IsSigned = true };

    protected override Instant ClockA() => UrmaPair.NowAtA;

    protected override Instant ClockB() => UrmaPair.NowAtB;
}
