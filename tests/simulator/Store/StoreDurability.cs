using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator.Store;

/// <summary>S3 on a store: whatever a node commits or acks is in the store, which never loses or replaces an entry.</summary>
internal sealed class StoreDurability : IOracle
{
    private readonly List<Entry> stored = [];

    public string Name => "S3";

    public Topic Sees => Topic.Commit | Topic.FrameSent | Topic.Done;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Swapped swapped => Swapped(swapped),
            Sighting.Decided { Effect: Effect.Committed committed } => Committed(sighting.Node, committed.Entries),
            Sighting.Done { Effect: Effect.Release release } => DurableAnswers.Answered(
                sighting.Node,
                release.Report,
                release.Incident,
                release.Verdict,
                chronicle
            ),
            Sighting.Done { Effect: Effect.Send send }
                when send.ReportedBy(sighting.Node).Message is Message.Answering answer => DurableAnswers.Answered(
                sighting.Node,
                answer.Report,
                answer.Incident,
                answer.Verdict,
                chronicle
            ),
            _ => null,
        };

    private string? Swapped(Sighting.Swapped swapped)
    {
        var (node, head) = (swapped.Node, swapped.Head);
        foreach (var entry in swapped.Entries)
        {
            if (entry.Index.Value != stored.Count + 1)
            {
                return $"{node} writes entry {entry.Index} to a store that ends at {stored.Count}";
            }

            stored.Add(entry);
        }

        return head.LastIndex.Value != stored.Count || head.Snapshot.LastIndex.Value > stored.Count
                ? $"{node} writes {head} to a store that ends at {stored.Count}"
            : !swapped.HasSnapshot
                ? $"{node} replaces the log up to {head.Snapshot.LastIndex} by a snapshot that the store lacks"
            : null;
    }

    private string? Committed(NodeId node, EquatableArray<Entry> entries) =>
        entries.FirstOrDefault(entry => stored.ElementAtOrDefault((int)entry.Index.Value - 1) != entry) is { } missing
            ? $"{node} says that {missing} is committed, but the store does not hold it"
            : null;
}
