using System.Net;
using System.Net.Sockets;
using ClusterRas.Codec;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.Daemon.Tests;

/// <summary>Calls the Agents service from a loopback address of its own, with a new connection for each call.</summary>
internal sealed class AgentCaller(RealCluster cluster, TlsFiles files, string name, string host)
{
    private static readonly int Port = Ports.Next();

    private ulong sequence;

    public string Name { get; set; } = name;

    public string Host { get; set; } = host;

    public string Boot { get; set; } = NewBoot();

    /// <summary>The last successful join.</summary>
    public AgentJoinReply Joined { get; private set; } = new();

    public static string NewBoot() => Guid.NewGuid().ToString("N");

    /// <summary>Joins, and repeats that as long as the server asks for it.</summary>
    public async Task<AgentJoinReply> JoinAsync(string bearer, int server = 1) =>
        Joined = await RetryAsync(() => JoinOnceAsync(bearer, server));

    /// <summary>What its joins say about the boot; null: nothing, as from release 0.5.0.</summary>
    public BootDetails? Details { get; set; }

    public Task<AgentJoinReply> JoinOnceAsync(string bearer, int server = 1, params string[] otherAddresses)
    {
        var request = new AgentJoinRequest
        {
            Name = Name,
            Boot = Boot,
            Addresses = { $"{Host}:{Port}", otherAddresses },
            Details = Details,
        };
        return CallOnceAsync(server, bearer, channel => new Agents.AgentsClient(channel).JoinAsync(request));
    }

    /// <summary>Calls with the credential, and repeats that as long as the server asks for it.</summary>
    public Task<T> CallAsync<T>(Func<Agents.AgentsClient, AsyncUnaryCall<T>> call, int server = 1)
        where T : class => RetryAsync(() => CallOnceAsync(server, Joined.Credential, channel => call(new(channel))));

    public async Task<T> CallOnceAsync<T>(int server, string bearer, Func<GrpcChannel, AsyncUnaryCall<T>> call)
    {
        var handler = files.Handler(null);
        handler.ConnectCallback = async (context, stop) =>
        {
            var tcp = new TcpClient(new IPEndPoint(IPAddress.Parse(Host), 0)) { NoDelay = true };
            await tcp.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, stop);
            return tcp.GetStream();
        };
        using var http = new HttpClient(handler) { DefaultRequestHeaders = { Authorization = new("Bearer", bearer) } };
        using var channel = GrpcChannel.ForAddress(
            $"https://{cluster[server].Node.Dies[0].Grpc}",
            new() { HttpClient = http }
        );
        return await call(channel);
    }

    /// <summary>Returns the socket for the reply of n1.</summary>
    public UdpClient SendHeartbeat()
    {
        var (bytes, to) = (new byte[AgentHeartbeat.Length], cluster[1].Node);
        var boot = new Protocol.BootId(new UInt128(Joined.Life.BootHigh, Joined.Life.BootLow));
        new AgentHeartbeat(
            new((int)Joined.Node),
            boot,
            to.Id,
            new(0),
            Interlocked.Increment(ref sequence),
            default,
            true
        ).Write(bytes, Joined.HeartbeatKey.Span);
        var udp = new UdpClient(new IPEndPoint(IPAddress.Parse(Host), 0));
        udp.Send(bytes, new IPEndPoint(IPAddress.Parse(to.Dies[0].Grpc.Host), (int)Joined.AgentPort));
        return udp;
    }

    /// <summary>Returns once n1 has answered heartbeats for more than two of its observation intervals.</summary>
    public Task UntilObservedAsync()
    {
        var replies = 0;
        return cluster.UntilAsync($"n1 has observed {Name}", () =>
        {
            // These are at least 20 ms apart.
            using var udp = SendHeartbeat();
            return Task.FromResult(udp.Client.Poll(TimeSpan.FromSeconds(0.2), SelectMode.SelectRead) && ++replies > 30);
        });
    }

    private Task<T> RetryAsync<T>(Func<Task<T>> call)
        where T : class => cluster.UntilAsync<T>($"a server takes the call of {Name}", async () =>
        {
            try
            {
                return await call();
            }
            catch (RpcException error) when (error.StatusCode is StatusCode.Unavailable)
            {
                return null;
            }
        });
}
