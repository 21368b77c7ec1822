using System.Globalization;
using System.Net;
using System.Threading.RateLimiting;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Security;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>Registers agents and their boots, and hands out their credentials and keys.</summary>
internal sealed class AgentJoins(
    NodeOptions options,
    CurrentTopology currentTopology,
    StatusFeed feed,
    ClusterClient cluster,
    CoreGateway core,
    JoinRefusals refusals,
    ILoggerFactory logs
) : IDisposable
{
    private const int VersionBytesMax = 64;

    // The core scans its pending requests at every step.
    private readonly ConcurrencyLimiter joins = AgentCall.Limiter(running: 64, waiting: 512);
    private readonly AgentRateLimit rate = new("new boots or addresses");
    private readonly DuplicateWatch duplicates = new();
    private readonly EarlierCluster earlierCluster = new(options, currentTopology, cluster);
    private readonly ILogger log = logs.CreateLogger("agents");

    public void Dispose() => joins.Dispose();

    public async Task<V1.AgentJoinReply> JoinAsync(
        V1.AgentJoinRequest wire,
        Caller caller,
        IPAddress source,
        CancellationToken stop
    )
    {
        // First, because a machine with unusable addresses runs too.
        var boot = ReadClaim(wire);
        if (currentTopology.Nodes.FindNode(wire.Name) is { } claimed)
        {
            core.Post(new Input.NameClaimed(claimed.Id, boot));
        }

        var request = Read(wire, boot, caller, source);
        if (TokenProblem(request, caller) is { } problem)
        {
            var code = caller.Credential is null ? StatusCode.Unauthenticated : StatusCode.PermissionDenied;
            throw await RefuseAsync(request, new(JoinRefusalCause.Token, problem), code, stop);
        }

        RequireWritableLog(request);
        if (caller.TokenDoubt is { } doubt)
        {
            throw AgentCall.Unavailable(doubt);
        }

        await earlierCluster.RecordAsync(wire, stop);
        if (await RefusalAsync(request, stop) is { } refusal)
        {
            throw await RefuseAsync(request, refusal, StatusCode.FailedPrecondition, stop);
        }

        if (ReplyIfJoined(request) is { } renewed)
        {
            return renewed;
        }

        // Only now, because a refusal records the request.
        request = request with { Description = wire.Details is null ? null : AgentCall.Read(wire.Details) };
        var reply = await joins.RunAsync(AgentCall.CommitWithin, limit => CommitAsync(request, limit), stop);
        var version = AgentCall.Line(wire.Version, VersionBytesMax);
        log.AgentAdmitted(request.Name, request.Source, request.Boot, version);
        return reply;
    }

    /// <summary>Checks the name, and returns the boot that claims it.</summary>
    private static BootId ReadClaim(V1.AgentJoinRequest wire)
    {
        if (!DnsLabel.IsValid(wire.Name))
        {
            throw AgentCall.Invalid($"the name must be {DnsLabel.Form}");
        }

        if (
            wire.Boot.Length != 32
            || !UInt128.TryParse(wire.Boot, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var boot)
            || boot == 0
        )
        {
            throw AgentCall.Invalid("the boot id must be 32 hex digits, not all zero");
        }

        return new(boot);
    }

    private static EntryPayload.AgentJoinRequested Read(
        V1.AgentJoinRequest wire,
        BootId boot,
        Caller caller,
        IPAddress source
    )
    {
        EquatableArray<HostPort> addresses = [.. wire.Addresses.Take(Limits.DieCountMax + 1).Select(ReadAddress)];
        if (
            addresses.Count is 0 or > Limits.DieCountMax
            || (addresses is [var one, var other] && (one.Host == other.Host || one.IsLoopback != other.IsLoopback))
        )
        {
            // A server that probed its own loopback would never find the node silent.
            throw AgentCall.Invalid("an agent has one or two different IP addresses; both or neither may be loopback");
        }

        var token = caller.Agent is null ? caller.Credential : null;
        var scope = token?.Scope;
        return new(
            wire.Name,
            addresses,
            AgentCall.HostOf(source),
            boot,
            default,
            caller.Agent?.Node,
            token?.Serial ?? ""
        )
        {
            Terms = scope is null ? default : new(scope.DynamicAddresses, scope.ExpireAfterSeconds * 1000),
        };
    }

    private static HostPort ReadAddress(string text) =>
        HostPort.TryParse(text, out var address)
        && !address.IsLinkLocal
        && IPEndPoint.TryParse(text, out var parsed)
        && !parsed.Address.IsIPv4MappedToIPv6
            ? address
            : throw AgentCall.Invalid(
                "an address must be IP:PORT, and not a wildcard, multicast, link-local or IPv4-mapped one"
            );

    private static string? TokenProblem(EntryPayload.AgentJoinRequested request, Caller caller)
    {
        if (caller.Credential is not { Name: var holder, Scope: var scope })
        {
            return caller.Failure;
        }

        if (caller.Agent is { } agent && agent.Name != request.Name)
        {
            return $"the credential is that of {holder}, not of {request.Name}";
        }

        if (scope?.Admits(request.Name) == false)
        {
            return $"the join token {holder} does not admit the name {request.Name}";
        }

        var outside = request
            .Addresses.Select(static address => address.Host)
            .Prepend(request.Source)
            .FirstOrDefault(host => scope?.Admits(IPAddress.Parse(host.Split('%')[0])) == false);
        return outside is null ? null : $"the join token {holder} does not admit the address {outside}";
    }

    /// <summary>Sends the agent to another server if this one would wait in vain, or judge by an outdated log.</summary>
    private void RequireWritableLog(EntryPayload.AgentJoinRequested request)
    {
        AgentCall.RequireMaster(currentTopology);
        if (currentTopology.IsStorageStalled && !AgentRules.Holds(currentTopology.State, request))
        {
            throw AgentCall.Unavailable("this server cannot write to its disk");
        }
    }

    /// <summary>What this server can decide without the master; null: nothing speaks against the join.</summary>
    private async Task<JoinRefusal?> RefusalAsync(EntryPayload.AgentJoinRequested request, CancellationToken stop)
    {
        var clusterState = currentTopology.State;
        var refusal = AgentRules.Refusal(clusterState, currentTopology.Topology, request);
        var mayBeDuplicate =
            refusal is null or { IsApprovable: true, Cause: not JoinRefusalCause.Duplicate }
            && !clusterState.RefusedJoins.IsApproved(request);
        if (mayBeDuplicate && clusterState.Agents.Find(request.Name) is { Node: var node } && IsOtherBoot(clusterState))
        {
            var status = await feed.ReadAsync().WaitAsync(stop);
            if (IsOtherBoot(status.State) && duplicates.IsDuplicate(status, node, request.Boot))
            {
                return JoinRefusal.OfDuplicate(request.Name);
            }
        }

        return refusal;

        bool IsOtherBoot(ClusterState state) =>
            state.Agents.Find(request.Name) is { } agent
            && state.NodeBoots.GetValueOrDefault(agent.Node)?.Current.Id != request.Boot;
    }

    private async Task<RpcException> RefuseAsync(
        EntryPayload.AgentJoinRequested request,
        JoinRefusal refusal,
        StatusCode code,
        CancellationToken stop
    )
    {
        await refusals.RecordAsync(request, refusal, stop);
        return Refuse(request, refusal.Reason, code);
    }

    private async Task<V1.AgentJoinReply> CommitAsync(EntryPayload.AgentJoinRequested request, CancellationToken stop)
    {
        // The reply is built from this server's view, which can lag behind the commit.
        V1.AgentJoinReply? reply = null;
        while (reply is null)
        {
            var result = await cluster.CommitAsync(PrepareAsync, CommitPolicy.Repeatable, stop);
            if (!result.IsCommitted)
            {
                throw result.Status == CommitStatus.Undecided
                    ? AgentCall.Unavailable(result.Reason)
                    : Refuse(request, result.Reason);
            }
        }

        return reply;

        async Task<Proposal> PrepareAsync(CancellationToken _)
        {
            RequireWritableLog(request);
            if ((reply = ReplyIfJoined(request)) is not null)
            {
                return Proposal.Done;
            }

            var boots = currentTopology.State.Agents.Find(request.Name) is { } known ? await CheckAsync(known) : null;
            return Proposal.Of(request with { After = boots?.CurrentIndex ?? default });
        }

        // Returns the boots that were checked: the master refuses the request if another has joined since.
        async Task<NodeBoots?> CheckAsync(AgentRecord known)
        {
            var status = await feed.ReadAsync().WaitAsync(stop);
            var boots = status.State.NodeBoots.GetValueOrDefault(known.Node);
            if (
                boots?.Current.Id != request.Boot
                && status.HeardAgo(known.Node) - status.AgentsSeenAgo <= AgentTiming.LateAfter
            )
            {
                throw AgentCall.Unavailable($"another boot of {request.Name} is still sending heartbeats");
            }

            rate.Take(known.Node);
            return boots;
        }
    }

    /// <summary>Null: the log lacks the node, its addresses or its boot. Throws if the log rules the join out.</summary>
    private V1.AgentJoinReply? ReplyIfJoined(EntryPayload.AgentJoinRequested request)
    {
        var (state, servers) = (currentTopology.State, currentTopology.Topology);
        if (AgentRules.WhyNot(state, servers, request) is { } reason)
        {
            throw Refuse(request, reason);
        }

        return AgentRules.Holds(state, request) && state.Agents.Find(request.Name) is { } agent
            ? Reply(state, servers, agent, state.NodeBoots[agent.Node])
            : null;
    }

    private RpcException Refuse(
        EntryPayload.AgentJoinRequested request,
        string reason,
        StatusCode code = StatusCode.FailedPrecondition
    )
    {
        log.AgentRefused(request.Name, request.Source, reason);
        Metadata trailers = [];
        if (
            code == StatusCode.FailedPrecondition
            && currentTopology.State.Agents.Find(request.Name) is { } known
            && !known.Addresses.Any(address => address.Host == request.Source)
        )
        {
            // The machine may still have these, behind another address that its routes now prefer.
            trailers.Add(BoundAddresses.Trailer, string.Join(' ', known.Addresses));
        }

        return new(new Status(code, reason), trailers);
    }

    private V1.AgentJoinReply Reply(ClusterState state, Topology servers, AgentRecord agent, NodeBoots boots)
    {
        var (key, node, boot) = (options.ClusterKeys[0], agent.Node, boots.Current);
        var expires = DateTimeOffset.UtcNow + AgentCredentials.Lifetime;
        var reply = new V1.AgentJoinReply
        {
            Cluster = servers.Cluster,
            ClusterId = FormattableString.Invariant($"{AgentCredentials.ClusterOf(state).Value:x32}"),
            Node = (uint)node.Value,
            Life = AgentCall.Write(boot),
            Credential = AgentCredentials.Issue(
                new(node, agent.Name, boots.CurrentIndex, expires),
                AgentCredentials.ClusterOf(state),
                key
            ),
            RenewAfterMs = (ulong)AgentCredentials.RenewAfter.TotalMilliseconds,
            HeartbeatKey = ByteString.CopyFrom(AgentKeys.Heartbeat(key, servers.Cluster, node, boot.Id)),
            KernelKey = ByteString.CopyFrom(BootKey.Derive(key, servers.Cluster, node, boot)),
            Servers =
            {
                servers.Nodes.Select(static server => new V1.AgentServer
                {
                    Node = (uint)server.Id.Value,
                    Name = server.Name,
                    Addresses = { server.Dies.Select(static die => die.Grpc.ToString()) },
                }),
            },
            AgentPort = (uint)servers.Tuning[ClusterOption.AgentPort],
            Revision = AgentKeys.Revision(servers, state, key),
            History = AgentEvidence.HistoryOf(state, node, currentTopology.Master),
        };
        if (servers.Ub.Timeouts.PanicMs is { } panicMs)
        {
            reply.PanicMs = (uint)panicMs;
        }

        if (servers.Ub.Timeouts.KernelRebootMs is { } rebootMs)
        {
            reply.KernelRebootMs = (uint)rebootMs;
        }

        return reply;
    }
}
