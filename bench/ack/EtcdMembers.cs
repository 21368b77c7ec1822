using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Beds;
using ClusterRas.Security;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.AckBench;

/// <summary>An etcd cluster on loopback with default settings. With TLS, clients and peers both present certificates.</summary>
internal sealed class EtcdMembers : IDisposable
{
    private readonly List<(string Url, Process Process, GrpcChannel Channel)> members = [];
    private readonly string home;

    public EtcdMembers(int count, string home, Janitor janitor, BenchTls? tls)
    {
        this.home = home;
        var urls = FreeUrls(count * 2, tls is null ? "http" : "https");
        var peers = string.Join(',', Enumerable.Range(0, count).Select(member => $"m{member}={urls[count + member]}"));
        for (var member = 0; member < count; member++)
        {
            var (name, url, peer) = ($"m{member}", urls[member], urls[count + member]);
            var folder = Directory.CreateDirectory(Path.Combine(home, name)).FullName;
            var channel = tls?.Issue(name, new Uri(url), folder) ?? Wire.DirectChannel.ForAddress(url);
            string[] arguments =
            [
                "-c",
                "exec env -i \"PATH=$PATH\" etcd \"$@\" >etcd.log 2>&1 </dev/null",
                "sh",
                $"--name={name}",
                $"--listen-client-urls={url}",
                $"--advertise-client-urls={url}",
                $"--listen-peer-urls={peer}",
                $"--initial-advertise-peer-urls={peer}",
                $"--initial-cluster={peers}",
                .. tls is null ? [] : TlsFlags("").Concat(TlsFlags("peer-")),
            ];
            members.Add((url, janitor.Start(new("/bin/sh", arguments) { WorkingDirectory = folder }), channel));
        }
    }

    public IReadOnlyList<string> Urls => [.. members.Select(member => member.Url)];

    /// <summary>Known once <see cref="FollowerAsync"/> has returned.</summary>
    public string Version { get; private set; } = "";

    public long CpuMs => members.Sum(member => CpuTime.Of(member.Process.Id));

    /// <summary>Waits until all members name one leader, and returns a channel to another member.</summary>
    public async Task<GrpcChannel> FollowerAsync(CancellationToken stop)
    {
        var (clock, why) = (Stopwatch.StartNew(), "no leader");
        while (clock.Elapsed.TotalSeconds < 60 && !members.Exists(member => member.Process.HasExited))
        {
            try
            {
                var options = new CallOptions(deadline: DateTime.UtcNow.AddSeconds(2), cancellationToken: stop);
                var all = await Task.WhenAll(
                    members.Select(member =>
                        new Maintenance.MaintenanceClient(member.Channel).StatusAsync(new(), options).ResponseAsync
                    )
                );
                if (all.All(status => status.Leader != 0 && status.Leader == all[0].Leader))
                {
                    Version = all[0].Version;
                    return members[Array.FindLastIndex(all, status => status.Header.MemberId != status.Leader)].Channel;
                }
            }
            catch (RpcException error)
            {
                why = error.Status.Detail;
            }

            await Task.Delay(200, stop);
        }

        throw new BenchFailedException($"etcd (Debian: etcd-server) is not ready: {why}; see {home}/*/etcd.log");
    }

    public void Dispose() => members.ForEach(member => member.Channel.Dispose());

    private static string[] TlsFlags(string side) =>
        [
            $"--{side}cert-file={NodeCertificate.CertificateFile}",
            $"--{side}key-file={NodeCertificate.KeyFile}",
            $"--{side}trusted-ca-file={PemFiles.Authorities}",
            $"--{side}client-cert-auth",
        ];

    private static string[] FreeUrls(int count, string scheme)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        string[] urls = [.. listeners.Select(listener => $"{scheme}://{listener.LocalEndpoint}")];
        listeners.ForEach(listener => listener.Dispose());
        return urls;
    }
}
