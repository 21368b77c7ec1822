using System.Security.Cryptography;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Services;

/// <summary>Has the master close an incident. It appends the entry only while the incident is open.</summary>
internal sealed class IncidentClosing(StatusFeed feed, ClusterClient cluster)
{
    /// <returns>The incident afterwards, and whether this call has closed it. Null: the core, which drops only closed ones, lacks it.</returns>
    /// <exception cref="RpcException">The master refuses.</exception>
    public async Task<(Incident? Incident, bool IsChange)> CloseAsync(
        ulong id,
        AuditDetails audit,
        CancellationToken stop
    )
    {
        var state = (await feed.ReadCurrentAsync(cluster, stop)).State;
        var incident = Find(state, id);
        if (incident is not { IsOpen: true })
        {
            return (incident, false);
        }

        var entry = new EntryPayload.Closed(incident.Id, CloseReason.Operator, audit.By)
        {
            Why = audit.Why,
            Request = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)),
        };
        await cluster.CommitOrThrowAsync(entry, stop);

        state = (await feed.ReadAsync().WaitAsync(stop)).State;
        return (Find(state, id), state.Audit.Find(entry) is not null);
    }

    private static Incident? Find(ClusterState state, ulong id) =>
        state.Incidents.GetValueOrDefault(new(new LogIndex((long)Math.Min(id, long.MaxValue))));
}
