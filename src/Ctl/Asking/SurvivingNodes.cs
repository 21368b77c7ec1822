using System.Collections.Immutable;

namespace ClusterRas.Ctl.Asking;

/// <summary>The surviving and the lost nodes, as the operator names them.</summary>
internal sealed record SurvivingNodes(ImmutableArray<string> Survivors, ImmutableArray<string> Lost, AskPlan Plan)
{
    /// <summary>Checks the two lists against the topology.</summary>
    /// <exception cref="RefusedException">They are invalid. The message lists every mistake.</exception>
    public static SurvivingNodes Read(AskPlan plan, string lostText, string? survivorsText)
    {
        if (plan.IsOneNode || plan.Topology is not { } topology)
        {
            throw RefusedException.Usage("recover asks every survivor: --node and --address cannot be given.");
        }

        ImmutableArray<string> known =
        [
            .. plan.Endpoints.Select(endpoint => endpoint.NodeName!).Distinct().Order(StringComparer.Ordinal),
        ];
        var lost = Names(lostText);
        var survivors = survivorsText is null ? [.. known.Except(lost)] : Names(survivorsText);
        if (known is [var only] && lost is [var named] && named == only && survivors.All(name => name == only))
        {
            // The only server was restored from a backup: what is lost is its former disk.
            return new(known, lost, plan);
        }

        if (!known.Except(lost).Any())
        {
            throw RefusedException.Usage(
                "--lost names every node, but one must survive.\n"
                    + "  leave out the node with the newest data, even if it was restored from a backup, and keep its rasd running"
            );
        }

        var mistakes = new List<string>();
        foreach (var (option, names) in new[] { ("--lost", lost), ("--survivors", survivors) })
        {
            if (names.IsEmpty)
            {
                mistakes.Add($"{option} is empty; expected comma-separated node names");
            }

            mistakes.AddRange(
                names
                    .Except(known)
                    .Select(name =>
                        $"{option}: {topology.Path} has no node \"{name}\"; it has {string.Join(", ", known)}"
                    )
            );
        }

        mistakes.AddRange(lost.Intersect(survivors).Select(name => $"{name} cannot be lost and a survivor"));
        return mistakes.Count == 0
            ? new SurvivingNodes(survivors, lost, plan)
            : throw RefusedException.Usage(string.Join("\n  ", mistakes));
    }

    /// <summary>Connects to all survivors in parallel.</summary>
    /// <exception cref="RefusedException">Some do not answer. The message lists them.</exception>
    public async Task<AskedSurvivors> AskAsync(CancellationToken stop)
    {
        var attempts = await Task.WhenAll(Survivors.Select(new EachServer(Plan, stop).TryAsync));
        stop.ThrowIfCancellationRequested();
        var silent = attempts
            .Where(attempt => attempt.Reached is null)
            .Select(attempt => $"  {attempt.Found}")
            .ToArray();
        var asked = new AskedSurvivors(
            [.. attempts.Select(attempt => attempt.Reached).OfType<ReachedNode>()],
            [.. Lost.Except(Survivors)]
        );
        if (silent.Length > 0)
        {
            asked.Dispose();
            throw RefusedException.No(
                $"not every survivor answers:\n{string.Join('\n', silent)}\n"
                    + "  list permanently lost nodes in --lost, and the running ones in --survivors"
            );
        }

        return asked;
    }

    private static ImmutableArray<string> Names(string text) =>
        [.. HostArgument.Servers(text).Distinct().Order(StringComparer.Ordinal)];
}
