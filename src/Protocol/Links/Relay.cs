using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Numbers relayed messages and remembers the ones that came by, and the ways that an election has found.</summary>
/// <param name="firstSequence">Random: a restarted process must not repeat numbers that peers have seen.</param>
internal sealed class Relay(NodeId self, ulong firstSequence)
{
    private readonly Seen<(NodeId Origin, ulong Sequence)> seen = new(1024);
    private readonly Dictionary<NodeId, (NodeId Through, Instant Until)> detours = [];
    private ulong sequence = firstSequence;

    public ulong NextSequence() => ++sequence;

    /// <summary>False for what has come by before, or is our own.</summary>
    public bool IsNew(NodeId origin, ulong number) => origin != self && seen.IsNew((origin, number));

    /// <summary>Something of that node has come through this peer.</summary>
    public void NoteDetour(NodeId to, NodeId through, Instant until) => detours[to] = (through, until);

    /// <summary>The peer through which that node was reached lately; null: none.</summary>
    public NodeId? DetourTo(Instant now, NodeId to) =>
        detours.TryGetValue(to, out var detour) && now < detour.Until ? detour.Through : null;
}
