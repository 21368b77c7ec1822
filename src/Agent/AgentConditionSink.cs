using ClusterRas.Codec;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Evidence.Store;
using ClusterRas.Local.Conditions;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>An agent has a server commit its conditions.</summary>
internal sealed class AgentConditionSink(CurrentSession session, ServerClient servers) : IConditionSink
{
    private static readonly TimeSpan RefusedReadDelay = TimeSpan.FromSeconds(10);

    private ulong commitIndex;

    public async Task<ConditionLog> ReadAsync(IReadOnlyList<long> incidents, CancellationToken stop)
    {
        var request = new V1.AgentConditionsRequest
        {
            Incidents = { incidents.Select(static number => (ulong)number) },
        };
        while (true)
        {
            try
            {
                var reply = await CallAsync(request, stop);
                var active = reply.Active.Select(
                    (one, at) =>
                        (ConditionEntries.Read(one), IncidentOf(reply, reply.ActiveIncidents.ElementAtOrDefault(at)))
                );
                return new(await BootAsync(stop), [.. active])
                {
                    History = HistoryId.Parse(reply.HistoryId),
                    Lost = [.. reply.LostIncidents.Select(static number => (long)number)],
                };
            }
            catch (RpcException)
            {
                // Such as a feature level that is held back.
                await Task.Delay(RefusedReadDelay, stop);
            }
        }
    }

    public Task<HistoryId> WhenHistoryDiffersAsync(HistoryId known, CancellationToken stop) =>
        session.WhenHistoryDiffersAsync(known, stop);

    public async Task<(string Refusal, ConditionIncident? Incident)> SetAsync(
        Condition condition,
        string? trace,
        CancellationToken stop
    )
    {
        var current = ConditionBounds.Fit(condition) with { Boot = await BootAsync(stop) };
        var request = new V1.AgentConditionsRequest
        {
            Condition = ConditionEntries.Write(current),
            Trace = trace is null ? "" : AttachmentBounds.Head(trace, Attachment.MaxTextBytes),
        };
        return await ChangeAsync(request, stop);
    }

    public async Task<string> ClearAsync(string type, string subject, CancellationToken stop)
    {
        var request = new V1.AgentConditionsRequest
        {
            Condition = new() { Type = type, Subject = subject },
            Cleared = true,
        };
        return (await ChangeAsync(request, stop)).Refusal;
    }

    private static ConditionIncident? IncidentOf(V1.AgentConditions reply, ulong number) =>
        number == 0 ? null : new(HistoryId.Parse(reply.HistoryId).Cluster, (long)number);

    private async Task<BootId> BootAsync(CancellationToken stop) => (await session.WaitAsync(stop)).Boot.Id;

    private async Task<(string Refusal, ConditionIncident? Incident)> ChangeAsync(
        V1.AgentConditionsRequest request,
        CancellationToken stop
    )
    {
        try
        {
            var reply = await CallAsync(request, stop);
            return ("", IncidentOf(reply, reply.Incident));
        }
        catch (RpcException error)
        {
            return (error.Status.Detail.Length > 0 ? error.Status.Detail : error.StatusCode.ToString(), null);
        }
    }

    private async Task<V1.AgentConditions> CallAsync(V1.AgentConditionsRequest request, CancellationToken stop)
    {
        request.CommitIndex = Volatile.Read(ref commitIndex);
        var reply = await servers.CallAsync((client, call) => client.SyncConditionsAsync(request, call), stop);
        Volatile.Write(ref commitIndex, reply.CommitIndex);
        return reply;
    }
}
