using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Store;

/// <summary>Which texts the cluster keeps, and on which nodes.</summary>
public static class TextPlacement
{
    /// <summary>Live nodes that hold each text.</summary>
    public const int Copies = 3;

    /// <summary>Beyond this total, the node with most text loses that of its oldest incidents.</summary>
    public const long MaxBytes = 1L << 30;

    /// <summary>The digests of the texts to keep.</summary>
    public static HashSet<string> Retained(IncidentBook book, long maxBytes = MaxBytes)
    {
        var texts = book
            .Incidents.Values.Where(static incident => incident.Attachments.Count > 0)
            .Reverse()
            .SelectMany(
                static incident => incident.Attachments,
                static (incident, record) => (incident.Victim, record.Attachment)
            );
        texts = FairShare.Order(texts, static text => text.Victim, static text => text.Attachment.Size);

        var retained = new HashSet<string>();
        foreach (var (_, attachment) in texts)
        {
            if (
                attachment.Sha256.Length > 0
                && !retained.Contains(attachment.Sha256)
                && (maxBytes -= attachment.Size) >= 0
            )
            {
                retained.Add(attachment.Sha256);
            }
        }

        return retained;
    }

    /// <summary>This node and its live peers, in ring order from a place that the digest picks. The first ones hold the text.</summary>
    public static IEnumerable<NodeId> Ring(NodeStatus status, string digest)
    {
        var nodes = status.Map.Topology.Nodes;
        return Enumerable
            .Range(Convert.ToInt32(digest[..4], 16), nodes.Length)
            .Select(at => at % nodes.Length)
            .Where(at => nodes[at].Id == status.Node || IsLive(at))
            .Select(at => nodes[at].Id);

        // A node that has just panicked still looks up, and a copy to it would hold its own stack trace back.
        bool IsLive(int at) =>
            status.Health[at] is NodeHealth.Up or NodeHealth.Degraded && status.Book.OpenFatal(nodes[at].Id) is null;
    }
}
