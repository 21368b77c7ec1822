namespace ClusterRas.Evidence.Doctor;

/// <summary>The agents that share a result.</summary>
/// <param name="Hosts">The whole host list.</param>
/// <param name="AgeSeconds">Of the oldest results.</param>
public sealed record AgentGroup(int Count, string Hosts, int AgeSeconds);

/// <summary>The doctor's results for one node.</summary>
/// <param name="Error">Why the node could not be asked; empty if it answered.</param>
public sealed record NodeReport(string Node, IReadOnlyList<CheckResult> Checks, string Error = "")
{
    /// <summary>Set if the report stands for agents with the same findings.</summary>
    public AgentGroup? Agents { get; init; }

    /// <summary>The worst result.</summary>
    public CheckStatus Status => CheckStatuses.Worst(Checks.Select(check => check.Status));
}
