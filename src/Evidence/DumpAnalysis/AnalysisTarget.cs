using ClusterRas.Evidence.Dumps;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.DumpAnalysis;

/// <summary>The vmcore that an operator's request means, and the nodes to ask.</summary>
/// <param name="Earlier">Its analysis so far; null: none.</param>
public sealed record AnalysisTarget(Attachment Dump, Attachment? Earlier)
{
    /// <summary>The newest complete vmcore of the incident; null: none, for <paramref name="reason"/>.</summary>
    public static AnalysisTarget? Of(Incident incident, out string reason)
    {
        var dump = incident
            .Attachments.Select(record => record.Attachment)
            .Where(one => one.Type == AttachmentTypes.Dump)
            .MaxBy(one => (one.State == AttachmentStates.Complete, one.State != AttachmentStates.Deleted, one.UnixMs));
        reason = dump?.State switch
        {
            null => $"incident {incident.Id} has no vmcore; check kdump and dump_dirs with rasctl doctor",
            AttachmentStates.Complete => "",
            AttachmentStates.Incomplete => "the vmcore is still being saved",
            AttachmentStates.Deleted => $"{dump.Location} has been deleted",
            _ => $"{dump.Location} is truncated after {dump.Size} bytes and cannot be analyzed; "
                + "check the space and the network of the dump target",
        };
        return reason == "" ? new(dump!, DumpMatch.Recorded(incident, AttachmentTypes.Analysis, dump!.Name)) : null;
    }

    /// <summary>The live nodes, starting with the one that analyzed it last and the one that found it.</summary>
    public IEnumerable<NodeId> Candidates(ClusterView status) =>
        LiveNodes(status).OrderBy(node => (node != Earlier?.Collector, node != Dump.Collector));

    internal static IEnumerable<NodeId> LiveNodes(ClusterView status) => status.LiveMembers.Select(node => node.Id);
}
