using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>Attaches a dump to some incidents and later completes it. Collectors on several nodes race for the same key.</summary>
internal sealed class AttachmentCollector(Cluster cluster, Host host, AgentProcess process, Prng chance)
{
    private static readonly TimeSpan StepWithin = TimeSpan.FromSeconds(1);

    public void See(Effect.Committed committed)
    {
        foreach (var entry in committed.Entries)
        {
            if (entry.Payload is EntryPayload.Opened && chance.Chance(1, cluster.Plan.Shape.NodeCount))
            {
                var (incident, first) = (new IncidentId(entry.Index), chance.Below(StepWithin));
                cluster.Agenda.After(first, () => Attach(incident, AttachmentStates.Incomplete));
                cluster.Agenda.After(first + chance.Below(StepWithin), () =>
                    Attach(incident, AttachmentStates.Complete)
                );
            }
        }
    }

    private void Attach(IncidentId id, string state)
    {
        if (
            cluster.Now >= cluster.Plan.FaultsEnd
            || process.Status?.State.Incidents.GetValueOrDefault(id) is not { } incident
        )
        {
            return;
        }

        var next = new Attachment(
            AttachmentTypes.Dump,
            AttachmentSources.Kdump,
            (long)cluster.Now.TotalMilliseconds,
            "vmcore"
        )
        {
            State = state,
            Collector = host.Node,
        };
        var current = AttachmentRules.Current(incident, next);
        if (current is null || AttachmentRules.IsNews(current.Attachment, next))
        {
            process.Give(
                new Input.Asked(chance.NextBits(), new EntryPayload.Attached(id, next, current?.Index ?? default))
            );
        }
    }
}
