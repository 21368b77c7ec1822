namespace ClusterRas.Protocol;

/// <summary>The handler declarations that this process has confirmed, so that it can declare them again if they are dropped (H1).</summary>
/// <remarks>
/// A handler is declared once the log has it, and connected while it can be called on a node. Before it connects, the node confirms
/// its declaration. The node uses its own copy of the state for that, or no handler could connect while there is no master. That copy may
/// not yet show that the handler was dropped while the node was down. A master that cannot hear the node may also drop it at any time.
/// </remarks>
internal sealed class DeclaredHere
{
    private readonly Dictionary<string, EntryPayload.HandlerDeclared> granted = [];

    public void Note(EntryPayload.HandlerDeclared proposal) => granted[proposal.Handler.Name] = proposal;

    /// <summary>
    /// Forgets handlers that are neither connected nor declared. Both are checked because a handler connects only after it is confirmed.
    /// </summary>
    public void Retain(EquatableArray<string> connected, ClusterState state)
    {
        foreach (var name in granted.Keys.Where(name => !connected.Contains(name) && !state.Handlers.ContainsKey(name)))
        {
            granted.Remove(name);
        }
    }

    /// <summary>
    /// The declaration of a connected handler that the state no longer has; null if it is declared, or was never confirmed here.
    /// </summary>
    public EntryPayload.HandlerDeclared? Dropped(string connected, ClusterState state) =>
        state.Handlers.ContainsKey(connected) ? null : granted.GetValueOrDefault(connected);
}
