namespace ClusterRas.Protocol;

/// <summary>The handlers of which this process has said that they are declared (H1).</summary>
/// <remarks>It says so by its own book, or none could run while there is no master. That book may not have read yet that one was dropped while this
/// node was away; and a master that does not hear this node may drop one at any time.</remarks>
internal sealed class DeclaredHere
{
    private readonly Dictionary<string, EntryPayload.HandlerDeclared> granted = [];

    public void Note(EntryPayload.HandlerDeclared proposal) => granted[proposal.Handler.Name] = proposal;

    /// <summary>Forgets what is neither connected nor in the book. One that was granted a moment ago is not connected yet.</summary>
    public void Retain(EquatableArray<string> connected, ClusterState state)
    {
        foreach (var name in granted.Keys.Where(name => !connected.Contains(name) && !state.Handlers.ContainsKey(name)))
        {
            granted.Remove(name);
        }
    }

    /// <summary>The declaration of a connected handler that the book has no more; null: it has one of that name, or none was granted here.</summary>
    public EntryPayload.HandlerDeclared? Dropped(string connected, ClusterState state) =>
        state.Handlers.ContainsKey(connected) ? null : granted.GetValueOrDefault(connected);
}
