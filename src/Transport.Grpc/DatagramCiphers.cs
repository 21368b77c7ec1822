using Grpc.Core;

namespace ClusterRas.Transport.Grpc;

/// <summary>The keys of one connection's datagrams. A direction is null if its receiver takes no frames that way.</summary>
internal sealed class DatagramCiphers(Metadata ours, Metadata theirs) : IDisposable
{
    public FrameCipher? Incoming { get; } = FrameCipher.Of(ours);

    public FrameCipher? Outgoing { get; } = FrameCipher.Of(theirs);

    public void Dispose()
    {
        Incoming?.Dispose();
        Outgoing?.Dispose();
    }
}
