using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Numbers and deduplicates relayed messages, and remembers the detours that elections have found.</summary>
/// <remarks>A "detour" to a node is the peer that has just relayed a pre-vote or its reply from that node.</remarks>
/// <param name="firstSequence">Random, so that peers do not drop a restarted process's messages as duplicates.</param>
internal sealed class Relay(NodeId self, ulong firstSequence)
{
    private readonly Seen<(NodeId Origin, ulong Sequence)> seen = new(1024);
    private readonly Dictionary<NodeId, (NodeId Through, Instant Until)> detours = [];
    private ulong sequence = firstSequence;

    public ulong NextSequence() => ++sequence;

    /// <summary>False for a duplicate, or for a message that this node originated.</summary>
    public bool IsNew(NodeId origin, ulong number) => origin != self && seen.IsNew((origin, number));

    /// <summary>Remembers that a message from <c>to</c> arrived through a peer, which can probably relay our messages back.</summary>
    public void NoteDetour(NodeId to, NodeId through, Instant until) => detours[to] = (through, until);

    /// <summary>The peer that recently relayed from that node, or null.</summary>
    public NodeId? DetourTo(Instant now, NodeId to) =>
        detours.TryGetValue(to, out var detour) && now < detour.Until ? detour.Through : null;
}
