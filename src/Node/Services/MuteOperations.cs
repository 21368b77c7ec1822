using ClusterRas.Fabric;
using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Starts, ends and lists mutes and maintenance windows.</summary>
internal sealed class MuteOperations(StatusFeed feed, StatusView view, ClusterClient cluster, CommandExecutor commands)
{
    /// <summary>So much later than now is an error of the caller's clock or of his units.</summary>
    private static readonly TimeSpan LongestMute = TimeSpan.FromDays(366);

    public async Task<V1.MuteReply> MuteAsync(V1.MuteRequest request, ServerCallContext context)
    {
        var mute = request.Mute ?? new V1.Mute();
        if (mute is { Maintenance: true, NodeName: "" } && !request.AllNodes)
        {
            const string Refusal = "the host list is empty; for the whole cluster, use rasctl maintenance --all";
            throw Refused(StatusCode.InvalidArgument, Refusal);
        }

        if (mute is { Drain: true, Maintenance: false })
        {
            throw Refused(StatusCode.InvalidArgument, "only a maintenance window can drain its nodes");
        }

        // The HTTP API takes a duration, so each attempt has another end.
        var timeless = new V1.Mute(mute) { UntilUnixMs = 0 };
        var call = commands.Begin(context, timeless, mute.By, mute.Why);
        EquatableArray<EventKind> kinds = [.. mute.Kinds.Distinct().Select(EventsService.AnyKind)];
        var outcome = await commands.RunAsync(call, status => (CommandPlan)Request(status, CheckedEnd(mute)));
        if (outcome.Change is { Payload: EntryPayload.Muted muted } entry)
        {
            return new() { Mute = Of(entry.Index, muted) };
        }

        // The caller had this mute already. Without a ticket, the master's answer can arrive before that mute does.
        var current = await feed.ReadCurrentAsync(cluster, call.Stop);
        var rules = current.State.NotificationRules;
        return MuteRules.Satisfying(rules, Request(current, until: 0)) is { } index
            ? new() { Mute = Of(index, rules.Mutes[index]) }
            : throw Refused(StatusCode.FailedPrecondition, "another operator has already removed the mute");

        EntryPayload.Muted Request(NodeStatus status, long until)
        {
            if (mute.Drain)
            {
                OutageOrders.RequireFeature(status, "maintenance with a drain");
            }

            var nodes = mute.NodeName.Length == 0 ? [] : status.Nodes.All(mute.NodeName);
            return new(nodes.Count == 0 ? null : nodes[0], kinds, until, mute.Maintenance, call.Audit)
            {
                MoreNodes = [.. nodes.Skip(1)],
                Drains = mute.Drain,
            };
        }
    }

    public async Task<V1.UnmuteReply> UnmuteAsync(V1.UnmuteRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Why);
        var index = new LogIndex((long)Math.Min(request.Id, long.MaxValue));
        var outcome = await commands.RunAsync(call, Prepare);
        var rest = Active(outcome.After);
        if (outcome.Change?.Payload is not EntryPayload.Unmuted ended)
        {
            throw rest is null
                ? NotActive(request.Id)
                : Refused(
                    StatusCode.NotFound,
                    $"mute {request.Id} does not cover {NodeResolver.Shown(Named(outcome.After).Select(view.Name))}, or has already ended there"
                );
        }

        return new()
        {
            Hosts = HostList.Compress(ended.Nodes.Select(view.Name)),
            Rest = rest is null ? null : Of(index, rest),
        };

        CommandPlan Prepare(NodeStatus status) =>
            Active(status) is not null ? new EntryPayload.Unmuted(index, call.Audit) { Nodes = Named(status) }
            : HasExisted(status.State, index) ? (CommandPlan)new CommandPlan.Nothing()
            : throw NotActive(request.Id);

        EntryPayload.Muted? Active(NodeStatus status) =>
            status.State.NotificationRules.Mutes.GetValueOrDefault(index) is { } mute
            && mute.UntilUnixMs > ClusterTime.UnixMs
                ? mute
                : null;

        EquatableArray<NodeId> Named(NodeStatus status) =>
            request.Hosts.Length == 0 ? [] : status.Nodes.All(request.Hosts);
    }

    public async Task<V1.ListMutesReply> ListAsync(CancellationToken stop)
    {
        var (status, isCurrent) = await feed.TryReadCurrentAsync(cluster, stop);
        var now = ClusterTime.UnixMs;
        var reply = new V1.ListMutesReply
        {
            Caller = Security.Caller.AuditName ?? "",
            Unconfirmed = !isCurrent,
            CanEndForHosts = true,
        };
        reply.Mutes.AddRange(
            status.State.NotificationRules.Active(now).Reverse().Select(one => Of(one.Index, one.Mute))
        );
        reply.Channels.AddRange(status.State.NotificationRules.ActiveChannels);
        if (status.CopyAge is { } age)
        {
            reply.AgeMs = (ulong)Math.Max(0, age.TotalMilliseconds);
        }

        return reply;
    }

    /// <summary>False also for a mute that ended long ago, which is then refused like a mistyped id.</summary>
    private static bool HasExisted(ClusterState state, LogIndex mute) =>
        state.NotificationRules.Mutes.ContainsKey(mute)
        || state.Audit.Entries.Exists(entry => entry.Payload is EntryPayload.Unmuted end && end.Mute == mute);

    private static RpcException NotActive(ulong id) =>
        Refused(StatusCode.NotFound, $"no mute {id} is active: it has already ended, or is unknown");

    private static long CheckedEnd(V1.Mute mute)
    {
        var (now, until) = (ClusterTime.Now, (long)Math.Min(mute.UntilUnixMs, long.MaxValue));
        return until > now.ToUnixTimeMilliseconds() && until <= (now + LongestMute).ToUnixTimeMilliseconds()
            ? until
            : throw Refused(
                StatusCode.InvalidArgument,
                $"a mute must end within the next {LongestMute.TotalDays:F0} days; the cluster's time is {now:u}"
            );
    }

    private V1.Mute Of(LogIndex index, EntryPayload.Muted muted) =>
        MuteMessages.Of(index, muted, HostList.Compress(muted.AllNodes.Select(view.Name)));

    private static RpcException Refused(StatusCode code, string why) => new(new Status(code, why));
}
