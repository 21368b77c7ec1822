using System.Security.Cryptography;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Services;

/// <summary>Has the master close an incident. It appends the entry only while the incident is open.</summary>
internal sealed class IncidentClosing(StatusFeed feed, ClusterClient cluster)
{
    /// <returns>The incident afterwards, and whether this call has closed it. Null: the core, which drops only closed ones, lacks it.</returns>
    /// <exception cref="RpcException">The master refuses.</exception>
    public async Task<(Incident? Incident, bool IsChange)> CloseAsync(ulong id, Warrant warrant, CancellationToken stop)
    {
        var book = (await feed.ReadCurrentAsync(cluster, stop)).Book;
        var incident = Find(book, id);
        if (incident is not { IsOpen: true })
        {
            return (incident, false);
        }

        var entry = new EntryPayload.Closed(incident.Id, CloseReason.Operator, warrant.By)
        {
            Why = warrant.Why,
            Request = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)),
        };
        await cluster.CommitOrThrowAsync(entry, stop);

        book = (await feed.ReadAsync().WaitAsync(stop)).Book;
        return (Find(book, id), book.Audit.Find(entry) is not null);
    }

    private static Incident? Find(IncidentBook book, ulong id) =>
        book.Incidents.GetValueOrDefault(new(new LogIndex((long)Math.Min(id, long.MaxValue))));
}
