using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterRas.Fabric;
using ClusterRas.Security;
using Grpc.Net.Client;

namespace ClusterRas.AckBench;

/// <summary>A throwaway CA and cluster key for <c>--tls</c>.</summary>
internal sealed class BenchTls(string cluster)
{
    private readonly (string Certificate, string Key) root = CertificateAuthority.CreateRoot(cluster);
    private readonly string clusterKey = RandomNumberGenerator.GetHexString(64);

    /// <summary>Writes a node's files, adds its options, and returns a channel that logs in with its certificate.</summary>
    public GrpcChannel Secure(TopologyNode node, string folder, List<string> options)
    {
        var authority = new CertificateAuthority(X509Certificate2.CreateFromPem(root.Certificate, root.Key), cluster);
        var address = node.Dies[0].Grpc;
        var (certificate, key) = authority.SignCertificate(
            authority.NewCredential(AccessRole.Node, node.Name, TimeSpan.FromDays(90)),
            [address.Host]
        );
        Write(PemFiles.Authorities, root.Certificate);
        Write(NodeCertificate.CertificateFile, certificate);
        Write(NodeCertificate.KeyFile, key);
        options.AddRange(["--tls", folder, "--cluster-key", Write("cluster.key", clusterKey)]);

        var own = NodeCertificate.Load(folder, cluster, node.Name);
        var handler = Wire.DirectChannel.CreateHandler();
        handler.SslOptions = new()
        {
            CertificateChainPolicy = own.Trust.ChainPolicy(),
            ClientCertificateContext = own.Context,
        };
        return GrpcChannel.ForAddress($"https://{address}", new() { HttpHandler = handler, DisposeHttpClient = true });

        string Write(string name, string text)
        {
            var path = Path.Combine(folder, name);
            File.WriteAllText(path, text);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(path, UnixFileMode.UserRead);
            }

            return path;
        }
    }
}
