using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Dumps;

/// <summary>Finds the node and the incident of a dump. Its name has no boot id, and its time is in an unknown zone.</summary>
internal static class DumpMatch
{
    private const long ClockSkewMsMax = 120_000;

    /// <summary>For an incident that a diskless node dates by its next boot, which follows the dump.</summary>
    private const long DumpAndBootMsMax = 3_600_000;

    public static NodeId? NodeOf(Dump dump, ClusterView status, Func<string, IPAddress[]> resolve)
    {
        var topology = status.Nodes;
        if (dump.Group != "")
        {
            return topology.FindNode(dump.Group)?.Id;
        }

        if (!IPAddress.TryParse(dump.Host, out var address))
        {
            return dump.Host == "" ? status.Node : topology.FindHost(dump.Host)?.Id;
        }

        if (topology.FindHost(dump.Host) is { Id.IsAgent: true } agent)
        {
            return agent.Id;
        }

        var owners = topology
            .Nodes.TakeWhile(static node => !node.Id.IsAgent)
            .Where(node => node.Dies.Any(die => resolve(die.Grpc.Host).Contains(address)));
        return owners.ToList() is [var only] ? only.Id : null;
    }

    /// <param name="failures">Those of the dump's node, newest first.</param>
    /// <param name="isGrowing">It is being written now, whatever the clocks say.</param>
    /// <param name="allowSkew">Its own incident has had time to open, so a near miss is a clock error.</param>
    public static Incident? IncidentOf(
        Dump dump,
        List<Incident> failures,
        BootId? currentBoot,
        bool isGrowing,
        bool allowSkew
    )
    {
        var ended = failures.FindAll(incident =>
            incident.Closed is null or CloseReason.Rebooted or CloseReason.Operator
        );
        return failures.Find(incident => Recorded(incident, AttachmentTypes.Dump, dump.Name) is not null)
            ?? ended.Find(incident => isGrowing && incident.IsOpen)
            ?? ended.Find(incident => Distance(incident) <= 0)
            ?? ended
                .Where(incident =>
                    allowSkew
                    && Distance(incident)
                        <= (
                            incident.IsFoundAtBoot && dump.StartedUnixMs < incident.OpenedUnixMs
                                ? DumpAndBootMsMax
                                : ClockSkewMsMax
                        )
                    && !incident.Attachments.Any(record => record.Attachment.Type == AttachmentTypes.Dump)
                )
                .MinBy(Distance);

        // From the time in which the node was down. An operator may close an incident before that ends.
        long? Distance(Incident incident) =>
            dump.StartedUnixMs >= incident.OpenedUnixMs
                ? incident.IsOpen || (incident.Boot.Id == currentBoot && !incident.IsOutlived)
                    ? 0
                    : dump.StartedUnixMs - incident.ClosedUnixMs
                : incident.OpenedUnixMs - dump.StartedUnixMs;
    }

    /// <summary>A file's time, moved into the outage if its writer's clock was wrong.</summary>
    public static long TimeIn(Incident incident, long fileUnixMs, long nowUnixMs)
    {
        var rejoined = incident.Closed == CloseReason.Rebooted ? incident.ClosedUnixMs : null;
        var latest = Math.Min(nowUnixMs, rejoined - 1 ?? long.MaxValue);
        var earliest = incident.IsFoundAtBoot ? 0 : incident.OpenedUnixMs ?? 0;
        return fileUnixMs < earliest - ClockSkewMsMax ? latest : Math.Min(Math.Max(fileUnixMs, earliest), latest);
    }

    public static Attachment? Recorded(Incident incident, string type, string name) =>
        incident
            .Attachments.FirstOrDefault(record => record.Attachment.Key == (type, AttachmentSources.Kdump, name))
            ?.Attachment;
}
