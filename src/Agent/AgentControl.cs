using System.Net.Sockets;
using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Sources;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>Answers <c>rasctl status</c>, <c>health</c> and <c>report</c> on the agent's own machine.</summary>
internal sealed class AgentControl(
    AgentOptions options,
    CurrentSession session,
    AgentJoiner joiner,
    ServerContact contact,
    ServerClient servers,
    HeartbeatSender heartbeats,
    AgentSelfCheck check,
    AgentReporter reporter,
    ReportSpool spool,
    FeatureSupervisor supervisor,
    LiveOptions live
)
{
    public const string Feature = "rasctl socket";

    private const int ConnectionsMax = 32;
    private const int RequestBytesMax = 8192;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private int connections;

    /// <exception cref="SocketException">Another process has the address.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(AgentSocket.Of(options.DataFolder));
        listener.Listen();
        while (true)
        {
            supervisor.Observe(Feature, ServeAsync(await listener.AcceptAsync(stop), stop));
        }
    }

    private static async Task<V1.AgentControlRequest> ReadAsync(Socket socket, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(RequestTimeout);
        using var stream = new NetworkStream(socket);
        var bytes = new byte[RequestBytesMax];
        var length = await stream.ReadAtLeastAsync(bytes, bytes.Length, false, limit.Token);
        return V1.AgentControlRequest.Parser.ParseFrom(bytes, 0, length);
    }

    private async Task ServeAsync(Socket connection, CancellationToken stop)
    {
        using var socket = connection;
        try
        {
            var count = Interlocked.Increment(ref connections);
            var reply = await AnswerAsync(socket, count, stop);
            reply.Name = options.Name;
            await socket.SendAsync(reply.ToByteArray(), stop);
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            // The client went away or sent no request, or the agent is stopping.
        }
        finally
        {
            Interlocked.Decrement(ref connections);
        }
    }

    private async Task<V1.AgentControlReply> AnswerAsync(Socket socket, int count, CancellationToken stop)
    {
        if (!AgentSocket.IsTrusted(socket))
        {
            return new() { Error = "only root may ask the agent" };
        }

        if (count > ConnectionsMax)
        {
            return new() { Error = $"{ConnectionsMax} other requests are waiting; try again" };
        }

        var request = await ReadAsync(socket, stop);
        return request.Report is { } report
            ? await ReportAsync(report, stop)
            : new() { Status = await StatusAsync(request.TimeoutMs, stop) };
    }

    private async Task<V1.AgentControlReply> ReportAsync(V1.ReportRequest request, CancellationToken stop)
    {
        var kind = (EventKind)request.Kind;
        if (!kind.IsReportable() || request.WindowMs > Limits.WindowMsMax)
        {
            return new() { Error = "the kind cannot be reported, or the window is too long" };
        }

        var (nonce, windowMs) = (BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)), (long)request.WindowMs);
        var report = new HostReport(
            ReportOrigin.Said,
            kind,
            nonce,
            FreeText.Clip(request.Text),
            MonotonicClock.Now.Nanoseconds,
            windowMs
        );
        var endsAtMs = ServerContact.NowMs + windowMs;
        if (await reporter.SubmitAsync(report, stop) is not { } answer)
        {
            return new() { Error = "the servers refused the report; see journalctl -u rasd-agent" };
        }

        var reply = new V1.ReportReply
        {
            Ending = answer switch
            {
                { Acked: true } => V1.ReportEnding.Acked,
                { Verdict: not V1.Verdict.Unspecified } => V1.ReportEnding.RecordedLate,
                _ => V1.ReportEnding.WindowOver,
            },
            Verdict = answer.Verdict,
            Result = answer.Result,
            WindowLeftMs = (ulong)Math.Max(0, endsAtMs - ServerContact.NowMs),
        };
        if (answer.Verdict != V1.Verdict.Unspecified)
        {
            reply.Incident = answer.Incident;
        }

        return new() { Report = reply };
    }

    private async Task<V1.AgentSelfStatus> StatusAsync(uint timeoutMs, CancellationToken stop)
    {
        var (known, findings) = (session.Last?.Servers ?? [], check.Findings);
        var master = contact.CanAck ? known.FirstOrDefault(server => server.Id == contact.Master) : null;
        var status = new V1.AgentSelfStatus
        {
            Version = RasdHost.Version,
            Cluster = joiner.IsJoined ? session.Value!.Reply.Cluster : "",
            JoinProblem = joiner.Problem,
            Servers = { known.Select(ViewOf) },
            Master = master?.Name ?? "",
            PanicReporting = (V1.PanicReportingState)heartbeats.PanicReporting.State,
            PanicReportingDetail = heartbeats.PanicReporting.Detail,
            CapturePaths = (uint)heartbeats.Capture.Paths,
            SpooledReports = (uint)spool.Reports.Count,
            Faults = (uint)heartbeats.Faults,
            TokenProblem = findings.TokenProblem,
            FailedFeatures = { supervisor.Recent.Select(static failure => failure.ToString()) },
            ReloadProblem = live.Outcome.Problem,
            NeedsRestart = { live.Outcome.NeedsRestart },
        };
        if (findings.TokenExpires is { } expires)
        {
            status.TokenExpiresUnixMs = (ulong)expires.ToUnixTimeMilliseconds();
        }

        if (joiner.IsJoined)
        {
            status.CallProblem = await ReadConditionsAsync(status, timeoutMs, stop);
        }

        return status;
    }

    /// <returns>Why the call failed; empty: it did not.</returns>
    private async Task<string> ReadConditionsAsync(V1.AgentSelfStatus into, uint timeoutMs, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(TimeSpan.FromMilliseconds(Math.Min(timeoutMs, int.MaxValue)));
        try
        {
            var reply = await servers.TryEachAsync(
                session.Value!.Reply.Credential,
                static (client, call) => client.SyncConditionsAsync(new(), call),
                limit.Token
            );
            into.Conditions.AddRange(reply.Active);
            return "";
        }
        catch (RpcException error)
        {
            return error.Status.Detail.Length > 0 ? error.Status.Detail : error.StatusCode.ToString();
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return servers.Calls.Failing?.Reason ?? $"no server has answered within {timeoutMs} ms";
        }
    }

    private V1.AgentServerView ViewOf(TopologyNode server) =>
        new()
        {
            Name = server.Name,
            Addresses = { server.Dies.Select(static die => die.Grpc.ToString()) },
            Heard = server.Dies.Any(die => contact.IsHeard(server.Id, die.Die)),
        };
}
