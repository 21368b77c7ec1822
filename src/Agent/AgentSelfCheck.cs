using ClusterRas.Fabric;
using ClusterRas.Security;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>Calls a server now and then, to see that calls work and that the next boot could join. The heartbeats carry the result.</summary>
internal sealed class AgentSelfCheck(
    AgentOptions options,
    CurrentSession session,
    ServerNames names,
    ServerContact contact,
    ServerClient servers,
    ServerTrust trust,
    AgentJoiner joiner,
    HeartbeatSender heartbeats
)
{
    // For servers that do not say.
    private const long IntervalDefaultMs = 600_000;

    private static readonly TimeSpan RoundEvery = TimeSpan.FromSeconds(5);

    private volatile AgentFindings findings = new() { HasSurvivedABoot = trust.HasSurvivedABoot };
    private (string Token, string Ca, uint Revision) inputs;
    private long dueAtMs;
    private long notBeforeMs;
    private long unheardAtMs;
    private int failures;

    public AgentFindings Findings => findings;

    private long IntervalMs => session.History?.CheckEveryMs is > 0 and var ms ? ms : IntervalDefaultMs;

    public async Task RunAsync(CancellationToken stop)
    {
        inputs = ReadInputs(await session.WaitAsync(stop));
        dueAtMs = ServerContact.NowMs + Random.Shared.NextInt64(IntervalMs);
        trust.Save();
        try
        {
            while (true)
            {
                await RunRoundAsync(session.Value!, stop);
                trust.File.Retry();
                await Task.Delay(RoundEvery, stop);
            }
        }
        finally
        {
            await trust.File.FlushAsync();
        }
    }

    /// <summary>Empty: it is missing or unreadable.</summary>
    private static string TextOf(string path)
    {
        try
        {
            return File.Exists(path) ? PemFiles.Text(path).Trim() : "";
        }
        catch (CredentialException)
        {
            return "";
        }
    }

    private (string Token, string Ca, uint Revision) ReadInputs(AgentSession joined) =>
        (TextOf(options.TokenPath), TextOf(options.CaPath), joined.Reply.Revision);

    private async Task RunRoundAsync(AgentSession joined, CancellationToken stop)
    {
        var (now, current) = (ServerContact.NowMs, ReadInputs(joined));
        if (current != inputs)
        {
            // Such a change reaches all agents at once.
            (inputs, dueAtMs) = (current, Math.Min(dueAtMs, now + Random.Shared.NextInt64(IntervalMs / 6)));
        }

        if (contact.ServersHeard == 0)
        {
            unheardAtMs = now;
        }
        else if (now >= notBeforeMs && (now >= dueAtMs || servers.Calls.Failing is not null || trust.IsBehind))
        {
            await CheckAsync(joined, stop);
        }

        var failingSinceMs = Math.Max(unheardAtMs, servers.Calls.Failing?.SinceMs ?? long.MaxValue);
        findings = findings with
        {
            CallsFailingFor = TimeSpan.FromMilliseconds(Math.Max(0, ServerContact.NowMs - failingSinceMs)),
            IsJoinRefused = !joiner.IsJoined,
            TokenExpires = JoinToken.ExpiryOf(inputs.Token),
            IsCaOutdated = trust.IsFileOutdated,
        };
        heartbeats.Faults = findings.Faults(DateTimeOffset.UtcNow);
    }

    private async Task CheckAsync(AgentSession joined, CancellationToken stop)
    {
        // A longer text is no token, and the server says so.
        var token = inputs.Token[..Math.Min(inputs.Token.Length, TrustStore.JoinTokenCharsMax + 1)];
        var request = new V1.AgentHistoryRequest { Check = new() { JoinToken = token } };
        try
        {
            var history = await servers.TryEachAsync(joined.Reply.Credential, Send, stop);
            if (history.Check is { } result)
            {
                trust.Learn(result.Authorities);
            }

            session.History = history;
            var canStartAgain =
                NamesAServer(joined) || await servers.AnswersAsConfiguredAsync(joined.Reply.Credential, Send, stop);
            findings = findings with
            {
                TokenProblem = Spelling.Plain(history.Check?.TokenProblem ?? "", 1000),
                AreServersOutdated = !canStartAgain,
            };
            (failures, dueAtMs) = (0, ServerContact.NowMs + IntervalMs);
        }
        catch (RpcException error)
        {
            servers.Calls.NoteFailure(error.Status.Detail);
            if (error.StatusCode == StatusCode.Unauthenticated)
            {
                session.Reject(joined);
            }

            notBeforeMs = ServerContact.NowMs + RetryDelay.Ms(failures++, 2000, Math.Min(IntervalMs, 60_000));
        }

        AsyncUnaryCall<V1.AgentHistory> Send(V1.Agents.AgentsClient client, CallOptions call) =>
            client.GetHistoryAsync(request, call);
    }

    /// <summary>The configuration has the address of a current server. If not, it may still lead to one, as a virtual address does.</summary>
    private bool NamesAServer(AgentSession joined)
    {
        var current = joined.Servers.SelectMany(static server => server.Dies, static (_, die) => die.Grpc);
        return options.Servers.SelectMany(Resolve).Intersect(current.SelectMany(Resolve)).Any();

        IEnumerable<(System.Net.IPAddress, int)> Resolve(HostPort server) =>
            names.Of(server).Select(address => (address, server.Port));
    }
}
