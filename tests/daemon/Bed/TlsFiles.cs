using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace ClusterRas.Daemon.Tests;

/// <summary>The output of the real <c>rasctl init</c> for a test cluster.</summary>
internal sealed class TlsFiles(RealCluster cluster, string folder)
{
    public string Admin => In("admin");

    public static async Task<TlsFiles> InitAsync(RealCluster cluster, string name = "bundles", params string[] options)
    {
        var files = new TlsFiles(cluster, Path.Combine(cluster.Folder, name));
        await files.RunAsync(["init", "--out", files.In(""), .. options]);
        return files;
    }

    /// <summary>Starts all nodes with TLS.</summary>
    public static async Task<TlsFiles> StartAsync(RealCluster cluster, params string[] options)
    {
        var files = await InitAsync(cluster, options: options);
        cluster.Nodes.ToList().ForEach(files.Enable);
        await cluster.StartAsync();
        return files;
    }

    public string In(string path) => Path.Combine(folder, path);

    /// <summary>For the node's next start. The test then talks to it as admin.</summary>
    public void Enable(RealNode node)
    {
        // The bundle's sources would read this machine's kernel log.
        node.Options.AddRange(["--config", In($"{node.Name}/rasd.json"), "--sources", ""]);
        node.Connect(Handler(KeyPair("admin/client")));
    }

    public X509Certificate2 KeyPair(string stem) =>
        X509Certificate2.CreateFromPemFile(In($"{stem}.crt"), In($"{stem}.key"));

    /// <summary>An ordinary HTTPS client, which checks the server's address against its certificate.</summary>
    public SocketsHttpHandler Handler(X509Certificate2? certificate)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(In("ca/ca.crt"));
        var handler = ClusterRas.Wire.DirectChannel.CreateHandler();
        handler.SslOptions.CertificateChainPolicy = policy;
        handler.SslOptions.ClientCertificateContext = certificate is null
            ? null
            : SslStreamCertificateContext.Create(certificate, null, offline: true);
        return handler;
    }

    public Task<string> PkiAsync(params string[] arguments) => RunAsync(["pki", .. arguments, "--ca", In("ca")]);

    public async Task<string> TokenAsync(string name, string role) =>
        (await RunAsync("token", "create", name, "--role", role, "--ca", In("ca"))).Trim();

    public async Task<string> RunAsync(params string[] arguments)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, arguments);
        run.Status.ShouldBe(0, run.Error);
        return run.Out;
    }
}
