using ClusterRas.Protocol;

namespace ClusterRas.Node.Commands;

/// <summary>A command that is done, or has changed nothing.</summary>
/// <param name="After">A status that includes the command.</param>
/// <param name="Changes">Its audit entries.</param>
internal sealed record CommandOutcome(NodeStatus After, List<Entry> Changes)
{
    /// <summary>The last audit entry; null: nothing has changed.</summary>
    public Entry? Change => Changes.LastOrDefault();

    /// <summary>The index of <see cref="Change"/>; 0: nothing has changed.</summary>
    public ulong Index => (ulong)(Change?.Index.Value ?? 0);
}
