using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using ClusterRas.Fabric;
using ClusterRas.Security;
using ClusterRas.Transport.Grpc;
using Grpc.Core;

namespace ClusterRas.Node.Security;

/// <summary>Mutual TLS on peer links: each end must hold the certificate of the node that it claims to be.</summary>
internal sealed class PeerSecurity(
    CertificateWatcher certificates,
    CurrentTopology currentTopology,
    NodeOptions options
) : ILinkSecurity
{
    public async Task<Stream> ConnectAsync(NodeId peer, Func<Task<Stream>> connect, CancellationToken cancel)
    {
        var own = certificates.Current;
        var tcp = await connect();
        var tls = new WatchedStream(tcp);
        if (
            await TlsClient.HandshakeAsync(tls, own.Trust, own.Context, currentTopology.Name(peer), cancel)
            is not { } server
        )
        {
            return options.IsInsecure
                ? await connect()
                : throw new IOException("the TLS handshake failed; check that rasd runs with --tls there");
        }

        var certificate = (X509Certificate2)tls.RemoteCertificate!;
        tls.Lease = certificates.Watch(
            server,
            own.Trust,
            trust => Task.FromResult(trust.Verify(certificate)),
            tcp.Dispose
        );
        return tls;
    }

    public string? Refusal(ServerCallContext context, uint peer)
    {
        if (Caller.Of(context.GetHttpContext()).Credential is not { } credential)
        {
            // Only --insecure lets such a call get this far.
            return null;
        }

        // A node of a newer topology may bring it, but under neither a name nor an id that is taken here.
        var topology = currentTopology.Topology;
        return topology.FindNode(credential.Name) == topology.Nodes.FirstOrDefault(node => node.Id.Value == peer)
            ? null
            : $"the certificate of {credential.Name} cannot speak for node id {peer}";
    }

    private sealed class WatchedStream(Stream inner) : SslStream(inner)
    {
        public IDisposable? Lease { get; set; }

        public override ValueTask DisposeAsync()
        {
            Lease?.Dispose();
            return base.DisposeAsync();
        }

        protected override void Dispose(bool disposing)
        {
            Lease?.Dispose();
            base.Dispose(disposing);
        }
    }
}
