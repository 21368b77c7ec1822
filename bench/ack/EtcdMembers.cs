using ClusterRas.Security;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.AckBench;

/// <summary>An etcd cluster on loopback with default settings. With TLS, clients and peers both present certificates.</summary>
internal sealed class EtcdMembers : IDisposable
{
    private readonly EtcdCluster cluster;
    private readonly List<GrpcChannel> channels = [];

    public EtcdMembers(int count, string home, BenchTls? tls)
    {
        var scheme = tls is null ? "http" : "https";
        cluster = new(Path.GetFullPath(home), count)
        {
            Scheme = scheme,
            PeerScheme = scheme,
            Flags = tls is null ? [] : [.. TlsFlags(""), .. TlsFlags("peer-")],
            LaunchOf = member =>
                new()
                {
                    // No ETCD_* or Go variable may change the default settings.
                    Wrapper = ["env", "-i", $"PATH={Environment.GetEnvironmentVariable("PATH")}"],
                    WorkingDirectory = Folder(member),
                },
        };
        foreach (var member in cluster.Members)
        {
            var url = cluster.Url(member);
            channels.Add(tls?.Issue($"m{member}", new Uri(url), Folder(member)) ?? Wire.DirectChannel.ForAddress(url));
        }

        cluster.Start();

        string Folder(int member) => Directory.CreateDirectory(Path.Combine(home, $"m{member}")).FullName;
    }

    public IReadOnlyList<string> Urls => [.. cluster.Members.Select(cluster.Url)];

    /// <summary>Known once <see cref="FollowerAsync"/> has returned.</summary>
    public string Version { get; private set; } = "";

    public long CpuMs => cluster.Members.Sum(member => CpuTime.Of(cluster[member].Id));

    public Task<GrpcChannel> FollowerAsync(CancellationToken stop) => MemberAsync(isLeader: false, stop);

    /// <summary>Waits until all members name one leader, and returns a channel to it or to another member.</summary>
    public async Task<GrpcChannel> MemberAsync(bool isLeader, CancellationToken stop)
    {
        var why = "no leader";
        return await new Wait(TimeSpan.FromSeconds(60), 200, stop).TryAsync(FindAsync)
            ?? throw new FixtureFailedException($"etcd is not ready: {why}; see {cluster.DataPath(0)}.log");

        async Task<GrpcChannel?> FindAsync()
        {
            cluster.EnsureRunning();
            try
            {
                var options = new CallOptions(deadline: DateTime.UtcNow.AddSeconds(2), cancellationToken: stop);
                var all = await Task.WhenAll(
                    channels.Select(channel =>
                        new Maintenance.MaintenanceClient(channel).StatusAsync(new(), options).ResponseAsync
                    )
                );
                Version = all[0].Version;
                return all.All(status => status.Leader != 0 && status.Leader == all[0].Leader)
                    ? channels[Array.FindLastIndex(all, status => status.Header.MemberId == status.Leader == isLeader)]
                    : null;
            }
            catch (RpcException error)
            {
                why = error.Status.Detail;
                return null;
            }
        }
    }

    public void Dispose()
    {
        cluster.Dispose();
        channels.ForEach(channel => channel.Dispose());
    }

    private static string[] TlsFlags(string side) =>
        [
            $"--{side}cert-file={NodeCertificate.CertificateFile}",
            $"--{side}key-file={NodeCertificate.KeyFile}",
            $"--{side}trusted-ca-file={PemFiles.Authorities}",
            $"--{side}client-cert-auth",
        ];
}
