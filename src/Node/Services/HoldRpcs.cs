using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>An operator's release of held actions.</summary>
internal sealed class HoldRpcs(StatusFeed feed, ClusterClient cluster)
{
    public async Task<V1.ReleaseActionsReply> ReleaseAsync(
        V1.ReleaseActionsRequest request,
        AuditDetails audit,
        CancellationToken stop
    )
    {
        if (request.All == request.Incidents.Count > 0)
        {
            throw Refused(StatusCode.InvalidArgument, "set either incidents or all");
        }

        var status = await feed.ReadAsync().WaitAsync(stop);
        if (status.Master is null)
        {
            throw Refused(StatusCode.FailedPrecondition, "this node knows no master; try again, or ask another node");
        }

        List<IncidentId> ids = request.All
            ? [.. ActionHold.HeldIn(status.State).Select(static incident => incident.Id)]
            : [.. request.Incidents.Distinct().Select(id => Releasable(status.State, id))];
        foreach (var part in ids.Chunk(EntryPayload.HoldDecided.IncidentsMax))
        {
            var release = new EntryPayload.HoldDecided([.. part], IsHeld: false, audit);
            await cluster.CommitOrThrowAsync(release, stop);
        }

        var after = (await feed.ReadAsync().WaitAsync(stop)).State;
        var released = ids.Where(id => after.Incidents.GetValueOrDefault(id)?.Hold.LiftedAt is not null);
        return new() { Incidents = { released.Select(static id => (ulong)id.Index.Value) } };
    }

    private static IncidentId Releasable(ClusterState state, ulong id) =>
        state.Incidents.GetValueOrDefault(new IncidentId(new LogIndex((long)Math.Min(id, long.MaxValue)))) switch
        {
            null => throw Refused(StatusCode.NotFound, $"incident {id} is closed or unknown, so nothing was released"),
            { IsHeld: false, Hold.LiftedAt: null } => throw Refused(
                StatusCode.FailedPrecondition,
                $"incident {id} is not held, so nothing was released; rasctl events list shows which are"
            ),
            var incident => incident.Id,
        };

    private static RpcException Refused(StatusCode code, string why) => new(new Status(code, why));
}
