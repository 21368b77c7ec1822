using System.Net;
using System.Net.Sockets;

namespace ClusterRas.Local.Probes;

/// <summary>The port of the option <c>probe_listen</c>. Its connections do not compete with those of agents and operators.</summary>
internal sealed class ProbeListener(IPEndPoint address, ProbeAnswers probes) : IHostedService, IDisposable
{
    private static readonly TextAnswer NotFound = new(HttpStatusCode.NotFound, "Not found\n");

    private Socket? socket;

    /// <exception cref="IOException">The port cannot be opened.</exception>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(address);
            socket.Listen();
        }
        catch (SocketException error)
        {
            throw new IOException($"{address}: {error.Message}; give probe_listen a free port of this machine", error);
        }

        var listener = new TextListener(async path => await probes.AnswerAsync(path) ?? NotFound);
        _ = listener.RunAsync(socket);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => socket?.Dispose();
}
