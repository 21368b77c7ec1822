using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

/// <summary>Tells a stopped agent from a dead machine, by connecting to the agent's TCP port.</summary>
internal static class AgentProbe
{
    /// <summary>Long enough for one retransmitted SYN.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1.5);

    /// <returns><see cref="AgentState.Missed"/>: this server could not send a probe.</returns>
    public static async Task<AgentState> RunAsync(EquatableArray<HostPort> addresses, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(Timeout);
        var results = await Task.WhenAll(addresses.Select(address => ConnectAsync(address, timeout.Token)));
        return results.Contains(AgentState.Accepted) ? AgentState.Accepted
            : results.Contains(AgentState.Refused) ? AgentState.Refused
            : results.Contains(AgentState.Missed) ? AgentState.Missed
            : AgentState.Unreachable;
    }

    private static async Task<AgentState> ConnectAsync(HostPort address, CancellationToken timeout)
    {
        try
        {
            var target = new IPEndPoint(IPAddress.Parse(address.Host), address.Port);
            using var socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.LingerState = new LingerOption(true, 0);

            // The overload with a token throws for each dead machine, which costs more than the probe.
            var done = new TaskCompletionSource<SocketError>(TaskCreationOptions.RunContinuationsAsynchronously);
            using var connect = new SocketAsyncEventArgs { RemoteEndPoint = target };
            connect.Completed += (_, ended) => done.TrySetResult(ended.SocketError);
            using var giveUp = timeout.Register(() => done.TrySetResult(SocketError.TimedOut));
            return StateOf(socket.ConnectAsync(connect) ? await done.Task : connect.SocketError);
        }
        catch (SocketException error)
        {
            return StateOf(error.SocketErrorCode);
        }
    }

    private static AgentState StateOf(SocketError result) =>
        result switch
        {
            SocketError.ConnectionRefused => AgentState.Refused,
            SocketError.Success or SocketError.ConnectionReset => AgentState.Accepted,
            SocketError.HostUnreachable
            or SocketError.HostDown
            or SocketError.NetworkUnreachable
            or SocketError.TimedOut => AgentState.Unreachable,
            _ => AgentState.Missed,
        };
}
