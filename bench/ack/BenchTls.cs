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
        options.AddRange(["--tls", folder, "--cluster-key", Path.Combine(folder, "cluster.key")]);
        return Issue(node.Name, new Uri($"https://{node.Dies[0].Grpc}"), folder);
    }

    /// <summary>Writes the files of any server, and returns such a channel to it.</summary>
    public GrpcChannel Issue(string name, Uri address, string folder)
    {
        var authority = new CertificateAuthority(X509Certificate2.CreateFromPem(root.Certificate, root.Key), cluster);
        var (certificate, key) = authority.SignCertificate(
            authority.NewCredential(AccessRole.Node, name, TimeSpan.FromDays(90)),
            [address.Host]
        );
        Write(PemFiles.Authorities, root.Certificate);
        Write(NodeCertificate.CertificateFile, certificate);
        Write(NodeCertificate.KeyFile, key);
        Write("cluster.key", clusterKey);

        var own = NodeCertificate.Load(folder, cluster, name);
        var handler = Wire.DirectChannel.CreateHandler();
        handler.SslOptions = new()
        {
            CertificateChainPolicy = own.Trust.ChainPolicy(),
            ClientCertificateContext = own.Context,
        };
        return GrpcChannel.ForAddress(address, new() { HttpHandler = handler, DisposeHttpClient = true });

        void Write(string file, string text)
        {
            var path = Path.Combine(folder, file);
            File.WriteAllText(path, text);
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(path, UnixFileMode.UserRead);
            }
        }
    }
}
