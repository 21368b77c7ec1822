using System.Net.Sockets;
using ClusterRas.Ctl.Text;
using ClusterRas.Options;
using ClusterRas.Wire.V1;
using Google.Protobuf;

namespace ClusterRas.Ctl.OnAgent;

/// <summary>The <c>rasd agent</c> of this machine.</summary>
/// <param name="configPath">Its agent.json.</param>
internal sealed class LocalAgent(string configPath)
{
    public const string ForTheCluster = "for the cluster, run rasctl on a server, or with --credentials DIR";

    private const int ReplyBytesMax = 256 << 10;

    /// <summary>This machine's agent.json; null: it is no agent.</summary>
    public static string? FindConfig()
    {
        if (Environment.GetEnvironmentVariable("CLUSTERRAS_AGENT_CONFIG") is { Length: > 0 } named)
        {
            return named;
        }

        return AgentFile.PathInUse(File.Exists) == AgentFile.PathDefault ? AgentFile.PathDefault : null;
    }

    /// <summary>The agent's state, including the result of a call that it makes now.</summary>
    /// <exception cref="RefusedException">It does not answer.</exception>
    public Task<AgentControlReply> StatusAsync(TimeSpan within, CancellationToken stop) =>
        AskAsync(new() { TimeoutMs = (uint)(within.TotalMilliseconds * 0.8) }, within, stop);

    /// <exception cref="RefusedException">It does not answer, or refuses.</exception>
    public async Task<AgentControlReply> AskAsync(AgentControlRequest request, TimeSpan within, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(within);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(AgentSocket.Of(DataFolder()), limit.Token);
            var reply = AgentSocket.IsTrusted(socket)
                ? await ExchangeAsync(socket, request, limit.Token)
                : throw RefusedException.No("the agent's socket belongs to another user; run rasctl as that user");
            return reply switch
            {
                { Error.Length: > 0 } => throw RefusedException.No(Printable.Of(reply.Error)),
                { Status: null, Report: null } => throw NoAnswer("it stopped before it answered"),
                _ => reply,
            };
        }
        catch (SocketException) when (!socket.Connected)
        {
            throw NoAnswer("it is not running");
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            throw NoAnswer(error.Message);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw NoAnswer($"no reply within {within.TotalMilliseconds} ms");
        }
    }

    private static async Task<AgentControlReply> ExchangeAsync(
        Socket socket,
        AgentControlRequest request,
        CancellationToken stop
    )
    {
        var (bytes, length) = (new byte[ReplyBytesMax], 0);
        using var stream = new NetworkStream(socket);
        try
        {
            await socket.SendAsync(request.ToByteArray(), stop);
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The agent refuses some clients before it reads their request. Its reply says why.
        }

        try
        {
            while (await stream.ReadAsync(bytes.AsMemory(length), stop) is > 0 and var count)
            {
                length += count;
            }
        }
        catch (IOException) when (length > 0)
        {
            // An unread request turns the end of the connection into a reset.
        }

        return AgentControlReply.Parser.ParseFrom(bytes, 0, length);
    }

    private static RefusedException NoAnswer(string reason) =>
        RefusedException.No(
            $"this machine is an agent, and its rasd agent does not answer: {reason}\n  see systemctl status rasd-agent"
        );

    private string DataFolder()
    {
        var values = new OptionValues([AgentFile.Data], new(IsAgent: true, configPath));
        return values.Problems.Find(static problem => problem.Code == Fabric.TopologyProblemCode.Unreadable) is { } why
            ? throw RefusedException.Usage($"this machine is an agent, but {Printable.Of(why.Found)}")
            : values.Get(AgentFile.Data);
    }
}
