using System.Collections.Immutable;
using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Security;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>Joins the cluster, and joins again whenever the session may be out of date.</summary>
internal sealed class AgentJoiner(
    AgentOptions options,
    CurrentSession session,
    ServerNames names,
    AgentRails rails,
    ServerContact contact,
    ServerClient servers,
    HeartbeatSender heartbeats,
    ILogger log
)
{
    private const long CheckEveryMs = 5000;
    private const long SpreadMs = 10_000;
    private const long UnheardForMs = 15_000;
    private const long ResolveEveryMs = 600_000;

    private readonly DataFile file = new(options.DataFolder, StoredJoin.FileName, log);
    private readonly HashSet<string> logged = [];
    private ImmutableArray<HostPort> registered = [];
    private byte[] stored = [];
    private long renewAtMs;
    private long notBeforeMs;
    private long? staleAtMs;
    private long heardAtMs;
    private long resolvedAtMs;
    private int failures;
    private int joinsInVain;

    /// <summary>Why the last join failed; empty: it did not.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>It has joined in this boot, and has not been refused since.</summary>
    public bool IsJoined => session.Value is not null && !IsRefused;

    private bool IsRefused { get; set; }

    private IEnumerable<HostPort> AllServers =>
        options.Servers.Concat(
            (session.Last?.Servers ?? []).SelectMany(static server => server.Dies.Select(static die => die.Grpc))
        );

    private ImmutableArray<HostPort> Addresses => [.. rails.All.Select(static rail => rail.Address)];

    /// <summary>Opens the ports and resumes from the data directory, without the network.</summary>
    /// <returns>Whether the directory had a join of this node.</returns>
    /// <exception cref="IOException">A port cannot be opened.</exception>
    public bool Resume()
    {
        session.Last = file.Read(Load);
        rails.Resume(session.Value is null ? [] : registered);
        if (session.Value is { } current)
        {
            heartbeats.Configure(current, rails.All, names);
            log.AgentResumed(options.Name, current.Reply.Cluster);
        }

        return session.Last is not null;
    }

    /// <summary>Runs until cancelled. It also joins after a restart, which renews what was stored.</summary>
    /// <param name="checkedNow">Called after each round.</param>
    public async Task RunAsync(Action checkedNow, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await RunRoundAsync(stop);
                Store();
                checkedNow();
                var waitMs = IsDue() ? Math.Clamp(notBeforeMs - ServerContact.NowMs, 1, CheckEveryMs) : CheckEveryMs;
                await Task.Delay(TimeSpan.FromMilliseconds(waitMs), stop);
            }
        }
        finally
        {
            await file.FlushAsync();
        }
    }

    private AgentSession? Load(byte[] bytes)
    {
        // An image may have been made from a machine that had joined.
        if (
            JsonSerializer.Deserialize(bytes, AgentJson.Default.StoredJoin) is not { } found
            || found.Name != options.Name
            || options.AwaitsName
        )
        {
            return null;
        }

        names.Stored = found.Resolved;
        registered =
        [
            .. found
                .Addresses.Select(Options.AgentFile.ParseAddress)
                .OfType<HostPort>()
                .Where(static address => !address.IsName),
        ];
        return new AgentSession(V1.AgentJoinReply.Parser.ParseFrom(found.Reply));
    }

    private void Store()
    {
        if (session.Value is { } current)
        {
            var join = new StoredJoin(
                options.Name,
                [.. registered.Select(static address => address.ToString())],
                names.Stored,
                current.Reply.ToByteArray()
            );
            var bytes = JsonSerializer.SerializeToUtf8Bytes(join, AgentJson.Default.StoredJoin);
            if (!bytes.AsSpan().SequenceEqual(stored))
            {
                file.Write(stored = bytes);
            }
        }

        file.Retry();
    }

    private bool IsDue()
    {
        var now = ServerContact.NowMs;
        var isHeard = contact.ServersHeard > 0;
        heardAtMs = isHeard ? now : heardAtMs;
        var isStale =
            session.IsRejected
            || now - heardAtMs > UnheardForMs
            || (contact.Revision is { } revision && revision != session.Value?.Reply.Revision);
        joinsInVain = isHeard && !isStale && contact.Revision is not null ? 0 : joinsInVain;

        // All agents notice such a change at once. Joins that do not help, as behind a firewall that drops UDP, get rarer.
        staleAtMs = !isStale
            ? null
            : staleAtMs
                ?? now
                    + (
                        joinsInVain == 0
                            ? Random.Shared.NextInt64(SpreadMs)
                            : RetryDelay.Ms(joinsInVain, SpreadMs, 600_000)
                    );
        return IsRefused || now >= renewAtMs || now >= staleAtMs || !registered.SequenceEqual(Addresses);
    }

    private async Task RunRoundAsync(CancellationToken stop)
    {
        var isJoining = IsDue() && ServerContact.NowMs >= notBeforeMs;
        try
        {
            await FollowNetworkAsync(isJoining, stop);
            if (isJoining)
            {
                await JoinAsync(stop);
                await FollowNetworkAsync(AllServers.Any(server => names.Of(server).Length == 0), stop);
            }
            else if (!IsDue() && staleAtMs is null)
            {
                // The servers are back, and the session is still good.
                (failures, Problem) = (0, "");
                logged.Clear();
            }
        }
        catch (Exception error) when (error is RpcException or CredentialException or IOException or FormatException)
        {
            NoteFailure(error);
        }
    }

    private async Task FollowNetworkAsync(bool resolves, CancellationToken stop)
    {
        // A server that is not heard may have moved.
        var everyMs = contact.ServersHeard < session.Value?.Servers.Length ? ResolveEveryMs / 20 : ResolveEveryMs;
        if (resolves || ServerContact.NowMs - resolvedAtMs >= everyMs)
        {
            await names.RefreshAsync(AllServers, stop);
            resolvedAtMs = ServerContact.NowMs;
        }

        try
        {
            rails.Update(session.Last?.Servers ?? []);
        }
        finally
        {
            if (session.Value is { } current)
            {
                heartbeats.Configure(current, rails.All, names);
            }
        }
    }

    private async Task JoinAsync(CancellationToken stop)
    {
        if (options.AwaitsName)
        {
            throw new IOException($"the host name is still {options.Name}; set it, or set name in agent.json");
        }

        var addresses = Addresses;
        var request = new V1.AgentJoinRequest
        {
            Name = options.Name,
            Addresses = { addresses.Select(static address => address.ToString()) },
            Boot = FormattableString.Invariant($"{options.Boot.Value:x32}"),
            Version = RasdHost.Version,
            Previous = session.Last?.Reply is { } previous
                ? new()
                {
                    Cluster = previous.Cluster,
                    ClusterId = previous.ClusterId,
                    Credential = previous.Credential,
                }
                : null,
        };
        V1.AgentJoinReply? reply = null;
        try
        {
            reply = session.Last is { } last ? await CallAsync(last.Reply.Credential) : null;
        }
        catch (RpcException error)
            when (ServerClient.IsRefusal(error)
                && error.StatusCode != StatusCode.FailedPrecondition
                && File.Exists(options.TokenPath)
            )
        {
            // The credential has expired, or the node was removed: the token decides.
        }

        reply ??= await CallAsync(JoinToken.Read(options.TokenPath));
        var joined = new AgentSession(reply);
        var isNews =
            renewAtMs == 0
            || Problem.Length > 0
            || joined.Node != session.Value?.Node
            || !registered.SequenceEqual(addresses);
        var now = ServerContact.NowMs;
        renewAtMs = now + RetryDelay.Ms(0, (long)Math.Clamp(reply.RenewAfterMs, 1000, int.MaxValue), int.MaxValue);
        joinsInVain += staleAtMs is null ? 0 : 1;
        (registered, heardAtMs, staleAtMs, failures, Problem, IsRefused) = (addresses, now, null, 0, "", false);
        logged.Clear();
        contact.NoteJoin(reply.History is { HasMaster: true } history ? new NodeId((int)history.Master) : null);
        session.Last = joined;
        heartbeats.Configure(joined, rails.All, names);
        Store();
        log.AgentJoined(
            isNews ? LogLevel.Information : LogLevel.Debug,
            reply.Cluster,
            options.Name,
            addresses.Length == 1 ? $"{addresses[0]}" : string.Join(" and ", addresses)
        );

        Task<V1.AgentJoinReply> CallAsync(string bearer) => servers.TryEachAsync(bearer, Send, stop);

        // For each attempt, because the server dates the boot by its uptime.
        AsyncUnaryCall<V1.AgentJoinReply> Send(V1.Agents.AgentsClient client, CallOptions call)
        {
            var host = new HostBoot();
            var details = AgentNode.WireOf(host.Read(), host.UptimeMs);
            return client.JoinAsync(new(request) { Details = details }, call);
        }
    }

    private void NoteFailure(Exception error)
    {
        var isRefusal = error is CredentialException || (error is RpcException call && ServerClient.IsRefusal(call));
        if (
            session.Value is null
            && error is RpcException answer
            && rails.TryBound(answer.Trailers.GetValue(BoundAddresses.Trailer))
        )
        {
            return;
        }

        Problem = Spelling.Plain(error is RpcException failed ? failed.Status.Detail : error.Message, 1000);
        IsRefused |= isRefusal;
        notBeforeMs =
            ServerContact.NowMs
            + (isRefusal ? RetryDelay.Ms(failures++, 2000, 60_000) : RetryDelay.Ms(failures++, 500, 30_000));
        if (logged.Count >= 16 || !logged.Add(Problem))
        {
            return;
        }

        if (isRefusal)
        {
            log.AgentJoinRefused(Problem);
        }
        else
        {
            log.AgentJoinFailed(Problem);
        }
    }
}
