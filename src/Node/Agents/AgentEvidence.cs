using System.Text;
using System.Threading.RateLimiting;
using ClusterRas.Codec;
using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>Serves the collectors that run on an agent. Each sees and changes only its own node's boots and incidents.</summary>
internal sealed class AgentEvidence(CurrentTopology currentTopology, IEvidenceSink sink, ClusterClient cluster)
    : IDisposable
{
    private const int OutagesMax = 8;
    private const int CatchUpChecks = 20;

    private static readonly TimeSpan CatchUpDelay = TimeSpan.FromMilliseconds(50);

    // Attachments are large and slow, and have their own queue.
    private readonly ConcurrencyLimiter attachments = AgentCall.Limiter(running: 8, waiting: 64);
    private readonly ConcurrencyLimiter boots = AgentCall.Limiter(running: 32, waiting: 256);
    private readonly AgentRateLimit rate = new("attachments and boot records");

    public void Dispose()
    {
        attachments.Dispose();
        boots.Dispose();
    }

    public static V1.AgentHistory HistoryOf(ClusterState state, NodeId node, NodeId? master)
    {
        var boots = state.NodeBoots[node];
        var history = new V1.AgentHistory
        {
            FeatureLevel = (uint)state.FeatureLevel,
            HistoryId = $"{HistoryId.Of(state)}",
            CheckEveryMs = AgentChecks.IntervalMs(state.Agents.Active.Count),
            Current = AgentCall.Write(boots.Current),
            CurrentIndex = (ulong)boots.CurrentIndex.Value,
            Previous = boots.Previous is { } previous ? AgentCall.Write(previous) : null,
            PreviousIndex = (ulong)(boots.PreviousIndex?.Value ?? 0),
            Details = state.Boots.Of(node, boots.Current.Id) is { } boot ? BootEntries.Write(boot.Details, null) : null,
            Outages =
            {
                state.FatalIncidentsOf(node).Where(static one => !one.IsDrill).TakeLast(OutagesMax).Select(Write),
            },
        };
        if (master is { } known)
        {
            history.Master = (uint)known.Value;
        }

        return history;
    }

    public async Task DescribeBootAsync(V1.BootDetails wire, AgentIdentity agent, CancellationToken stop)
    {
        var state = currentTopology.State;
        var nodeBoots = state.NodeBoots[agent.Node];
        if (nodeBoots.CurrentIndex.Value > agent.Joined.Value)
        {
            throw AgentCall.Refused("the credential is from an earlier boot; join first");
        }

        var (details, uptimeMs) = AgentCall.Read(wire);
        if (state.Boots.Of(agent.Node, nodeBoots.Current.Id)?.Details != details)
        {
            var request = new EntryPayload.BootDescribed(agent.Node, nodeBoots.Current.Id, details, uptimeMs);
            await CommitAsync(boots, agent.Node, limit => ProposeAsync(request, limit), stop);
        }
    }

    public Task RecordUncleanEndAsync(V1.AgentUncleanEnd wire, NodeId node, CancellationToken stop)
    {
        var ended = AgentCall.Read(wire.Ended, currentTopology.State.NodeBoots[node]);
        var request = UncleanEnd.Request(node, ended, (long)AgentCall.Age(wire.AgeMs).TotalMilliseconds);
        return CommitAsync(boots, node, limit => ProposeAsync(request, limit), stop);
    }

    public Task AttachAsync(V1.AgentAttachRequest request, NodeId node, CancellationToken stop)
    {
        if (request.Attachment is not { } wire || !(IsFromAgent(wire.Type, wire.Source) || IsOfCondition(wire)))
        {
            throw AgentCall.Denied(
                "an agent may attach only its pstore records, dumps, boot times, watchdog resets and the evidence of its conditions"
            );
        }

        if (Encoding.UTF8.GetByteCount(request.Text) > Attachment.MaxTextBytes)
        {
            throw AgentCall.Invalid($"a text has at most {Attachment.MaxTextBytes} bytes");
        }

        var isDump = wire.Type == AttachmentTypes.Dump;
        if (
            isDump
            && wire.State is not (AttachmentStates.Complete or AttachmentStates.Failed or AttachmentStates.Stalled)
        )
        {
            throw AgentCall.Invalid("a running node's dump is complete, failed or stalled");
        }

        var id = new IncidentId(new LogIndex((long)request.Incident));
        var attachment = new Attachment(wire.Type, wire.Source, (long)wire.UnixMs, wire.Summary)
        {
            Name = wire.Name,
            State = wire.State,
            Location = wire.Location,
            Size = isDump ? (long)wire.Size : 0,
            Cause = wire.Cause,
            Signature = wire.Signature,
            Note = wire.Note,
            Collector = node,
        };
        return CommitAsync(
            attachments,
            node,
            async limit =>
            {
                var incident = await RequireOwnAsync(id, node, limit);
                if (
                    attachment.Source == AttachmentSources.Kdump
                    && AttachmentRules.Current(incident, attachment) is { } current
                    && !IsOwn(current.Attachment, node)
                )
                {
                    // A server watches the same directory, and follows the dump from now on.
                    return "";
                }

                return await sink.AttachAsync(id, attachment, request.Text, limit) ?? "";
            },
            stop
        );
    }

    private static bool IsFromAgent(string type, string source) =>
        (source, type)
            is
                (AttachmentSources.Host, AttachmentTypes.Boot or AttachmentTypes.Watchdog)
                or
                (
                    AttachmentSources.Pstore,
                    AttachmentTypes.KernelLog
                        or AttachmentTypes.Console
                        or AttachmentTypes.StackTrace
                )
                or
                (
                    AttachmentSources.Kdump,
                    AttachmentTypes.Dump
                        or AttachmentTypes.KernelLog
                        or AttachmentTypes.StackTrace
                );

    private static bool IsOfCondition(V1.Attachment attachment) =>
        attachment
            is {
                Source: AttachmentSources.Host,
                Type: AttachmentTypes.KernelLog or AttachmentTypes.Collector or AttachmentTypes.CollectorFiles
            };

    private static bool IsOwn(Attachment attachment, NodeId agent) =>
        IsFromAgent(attachment.Type, attachment.Source)
        && (attachment.Source != AttachmentSources.Kdump || attachment.Collector == agent);

    private static V1.AgentOutage Write(Incident incident)
    {
        var outage = new V1.AgentOutage
        {
            Incident = (ulong)incident.Id.Index.Value,
            Kind = (V1.EventKind)incident.Kind,
            Life = AgentCall.Write(incident.Boot),
            Closed = (V1.CloseReason)(incident.Closed ?? 0),
            ClosedIndex = (ulong)(incident.ClosedAt?.Value ?? 0),
            FoundAtBoot = incident.IsFoundAtBoot,
            Outlived = incident.IsOutlived,
            PresumedShutdown = incident.IsPresumedShutdown,

            // The others may name other nodes, or the site's console servers and dump stores.
            Attachments =
            {
                incident
                    .Attachments.Select(static record => record.Attachment)
                    .Where(one => IsOwn(one, incident.Victim))
                    .Select(AttachmentEntries.Write),
            },
        };
        if (incident.OpenedUnixMs is { } opened)
        {
            outage.OpenedUnixMs = (ulong)opened;
        }

        if (incident.ClosedUnixMs is { } closed)
        {
            outage.ClosedUnixMs = (ulong)closed;
        }

        return outage;
    }

    /// <summary>Waits briefly, because the agent may know the incident from a server that is ahead. Another node's is refused like a missing one.</summary>
    private async Task<Incident> RequireOwnAsync(IncidentId id, NodeId node, CancellationToken stop)
    {
        for (var check = 0; ; check++)
        {
            if (currentTopology.State.Incidents.GetValueOrDefault(id) is { } incident && incident.Victim == node)
            {
                return incident;
            }

            if (check == CatchUpChecks)
            {
                throw AgentCall.Denied($"this node has no incident {id}");
            }

            await Task.Delay(CatchUpDelay, stop);
        }
    }

    private async Task CommitAsync(
        ConcurrencyLimiter limiter,
        NodeId node,
        Func<CancellationToken, Task<string>> commit,
        CancellationToken stop
    )
    {
        AgentCall.RequireMaster(currentTopology);
        rate.Take(node);
        if (await limiter.RunAsync(AgentCall.CommitWithin, commit, stop) is { Length: > 0 } refusal)
        {
            throw AgentCall.Refused(refusal);
        }
    }

    private async Task<string> ProposeAsync(EntryPayload request, CancellationToken stop) =>
        (await cluster.CommitAsync(request, CommitPolicy.Repeatable, stop)).Reason;
}
