using ClusterRas.Protocol;

namespace ClusterRas.Node.Commands;

/// <summary>What an operator's request comes to in the current state.</summary>
internal closed record CommandPlan
{
    /// <summary>The cluster is already as requested.</summary>
    public sealed record Nothing : CommandPlan;

    public sealed record One(EntryPayload.Command Command) : CommandPlan;

    /// <summary>The request is too large for one entry. Its steps must be safe to repeat.</summary>
    /// <param name="RunAsync">Commits the steps, and returns their audit entries.</param>
    public sealed record Steps(Func<Task<List<Entry>>> RunAsync) : CommandPlan;

    public static implicit operator CommandPlan(EntryPayload.Command command) => new One(command);
}
