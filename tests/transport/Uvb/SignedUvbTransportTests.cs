using ClusterRas.Protocol;

namespace ClusterRas.Transport.Tests;

/// <summary>The contract over simulated UVB, with every packet signed.</summary>
public sealed class SignedUvbTransportTests : TransportContract
{
    protected override TransportPair CreatePair() => new UvbPair { IsSigned = true };

    protected override Instant ClockA() => UvbPair.NowAtA;

    protected override Instant ClockB() => UvbPair.NowAtB;
}
