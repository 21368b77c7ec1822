using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>What operators want no notices of: asked for, taken back, listed.</summary>
internal sealed class MuteOperations(StatusFeed feed, StatusView view, ClusterClient cluster)
{
    /// <summary>So much later than now is an error of the caller's clock or of his units.</summary>
    private static readonly TimeSpan LongestMute = TimeSpan.FromDays(366);

    public async Task<V1.MuteReply> MuteAsync(V1.Mute request, AuditDetails audit, CancellationToken stop)
    {
        var now = ClusterTime.Now;
        var until = (long)Math.Min(request.UntilUnixMs, long.MaxValue);
        if (until <= now.ToUnixTimeMilliseconds() || until > (now + LongestMute).ToUnixTimeMilliseconds())
        {
            throw Refused(
                StatusCode.InvalidArgument,
                $"a mute must end within the next {LongestMute.TotalDays:F0} days; the cluster's time is {now:u}"
            );
        }

        var status = await feed.ReadCurrentAsync(cluster, stop);
        var nodes = request.NodeName.Length == 0 ? [] : status.Nodes.All(request.NodeName);
        var entry = new EntryPayload.Muted(
            nodes.Count == 0 ? null : nodes[0],
            new([.. request.Kinds.Distinct().Select(EventsService.AnyKind)]),
            until,
            request.Maintenance,
            audit
        )
        {
            MoreNodes = [.. nodes.Skip(1)],
        };
        return await CommitAsync(entry, stop);
    }

    /// <param name="hosts">The nodes for which it ends; empty: all.</param>
    public async Task<V1.UnmuteReply> UnmuteAsync(ulong id, string hosts, AuditDetails audit, CancellationToken stop)
    {
        var index = new LogIndex((long)Math.Min(id, long.MaxValue));
        var status = await feed.ReadCurrentAsync(cluster, stop);
        if (!status.State.NotificationRules.Mutes.ContainsKey(index))
        {
            throw NotActive(id);
        }

        var entry = new EntryPayload.Unmuted(index, audit) { Nodes = hosts.Length == 0 ? [] : status.Nodes.All(hosts) };
        await cluster.CommitOrThrowAsync(entry, stop);

        // The master appends nothing if another operator was first.
        var state = (await feed.ReadAsync().WaitAsync(stop)).State;
        var rest = state.NotificationRules.Mutes.GetValueOrDefault(index);
        if (MuteRules.EntryOf(state, entry) is not { } ended)
        {
            throw rest is null
                ? NotActive(id)
                : Refused(
                    StatusCode.NotFound,
                    $"mute {id} does not cover {NodeResolver.Shown(entry.Nodes.Select(view.Name))}, or has already ended there"
                );
        }

        return new()
        {
            Hosts = HostList.Compress(ended.Nodes.Select(view.Name)),
            Rest = rest is null ? null : Of(index, rest),
        };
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

    private async Task<V1.MuteReply> CommitAsync(EntryPayload.Muted entry, CancellationToken stop)
    {
        await cluster.CommitOrThrowAsync(entry, stop);

        // If the caller had this mute already, the master's answer can arrive before the mute does.
        var state = await feed.WatchAsync(stop)
            .Select(static status => status.State)
            .FirstAsync(state => Find(state) is not null || state.Audit.Find(entry) is not null, stop);
        return Find(state) is { } index
            ? new V1.MuteReply { Mute = Of(index, state.NotificationRules.Mutes[index]) }
            : throw Refused(StatusCode.FailedPrecondition, "another operator has already removed the mute");

        LogIndex? Find(ClusterState state) =>
            state.NotificationRules.IndexOf(entry) ?? MuteRules.Satisfying(state.NotificationRules, entry);
    }

    private V1.Mute Of(LogIndex index, EntryPayload.Muted muted) =>
        MuteMessages.Of(index, muted, HostList.Compress(muted.AllNodes.Select(view.Name)));

    private static RpcException NotActive(ulong id) =>
        Refused(StatusCode.NotFound, $"no mute {id} is active: it has already ended, or is unknown");

    private static RpcException Refused(StatusCode code, string why) => new(new Status(code, why));
}
