using System.CommandLine;

namespace ClusterRas.Ctl.Asking;

/// <summary>Finds a node that answers.</summary>
/// <remarks>
/// Endpoints are tried in order. After a refusal the next is tried at once. If one is merely slow, the next is tried in parallel, so that a
/// frozen node at the head of the list does not use up the whole timeout.
/// </remarks>
internal static class Reach
{
    public const ulong StaleAfterMs = 10_000;

    private static readonly TimeSpan NextAfterMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Connects to the first node that answers, and prints a note if that was not the first choice.</summary>
    /// <exception cref="RefusedException">No node answers.</exception>
    public static async Task<ReachedNode> AnyAsync(AskPlan plan, Surroundings surroundings, CancellationToken stop)
    {
        if (plan.Credentials?.Node is { } own && plan.Endpoints.Any(endpoint => endpoint.NodeName == own))
        {
            // No other node accepts this certificate.
            plan = plan with
            {
                Endpoints = plan.Endpoints.RemoveAll(endpoint => endpoint.NodeName != own),
                Advice = plan.Advice ?? "check systemctl status rasd, or ask other nodes with --credentials",
            };
        }

        var failed = new List<Attempt>();
        if (await TryAsync(plan, failed, stop) is not { } reached)
        {
            stop.ThrowIfCancellationRequested();
            throw Nobody(plan, failed);
        }

        if (reached.Endpoint != plan.Endpoints[0])
        {
            var first = failed.Find(attempt => attempt.Endpoint == plan.Endpoints[0]);
            surroundings.Note($"asked {reached.Title}; {plan.Endpoints[0]}: {first?.Found}");
        }

        CheckIdentity(reached, plan, surroundings);
        return reached;
    }

    /// <summary>Connects to a server that the command line allows.</summary>
    /// <param name="tryLast">A node that may be hung or about to crash.</param>
    public static Task<ReachedNode> ConnectAsync(
        this AskingOptions asking,
        ParseResult parsed,
        Surroundings surroundings,
        CancellationToken stop,
        string? tryLast = null
    ) => AnyAsync(asking.Plan(parsed, surroundings).Last(tryLast), surroundings, stop);

    /// <summary>Like <see cref="ConnectAsync"/>, for a command that needs only <see cref="ReachedNode.Status"/>.</summary>
    public static Task<ReachedNode> ConnectForStatusAsync(
        this AskingOptions asking,
        ParseResult parsed,
        Surroundings surroundings,
        CancellationToken stop
    ) => AnyAsync(asking.Plan(parsed, surroundings) with { IsStatusEnough = true }, surroundings, stop);

    /// <summary>Like <see cref="ConnectAsync"/>, and warns if the server's copy of the ledger may be behind.</summary>
    public static async Task<ReachedNode> ConnectToReadAsync(
        this AskingOptions asking,
        ParseResult parsed,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var reached = await asking.ConnectAsync(parsed, surroundings, stop);
        if (reached.Status is not { HasAgeMs: true, AgeMs: <= StaleAfterMs })
        {
            var cause =
                reached.Status.HasAgeMs ? $"last heard from the master {Text.Spans.OfMs(reached.Status.AgeMs)} ago"
                : reached.Status.Master is { HasNode: true } ? "is still catching up"
                : "has no master";
            surroundings.Note($"{reached.Title} {cause}; this may be out of date, and lacks unconfirmed changes.");
        }

        return reached;
    }

    /// <summary>Tries each endpoint once.</summary>
    /// <param name="failed">Filled with those that gave no answer.</param>
    /// <returns>Null: nobody answered in time, or <paramref name="stop"/> was cancelled.</returns>
    public static async Task<ReachedNode?> TryAsync(AskPlan plan, List<Attempt> failed, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        over.CancelAfter(plan.Within);
        var nextAfter = TimeSpan.FromTicks(
            Math.Min(NextAfterMax.Ticks, plan.Within.Ticks / (plan.Endpoints.Length + 1))
        );
        var running = new List<Task<Attempt>>();
        ReachedNode? reached = null;
        var tried = 0;
        while (
            reached is null && (running.Count > 0 || (tried < plan.Endpoints.Length && !over.IsCancellationRequested))
        )
        {
            var waits = new List<Task>(running);
            if (tried < plan.Endpoints.Length && !over.IsCancellationRequested)
            {
                var attempt = Attempt.MakeAsync(plan.Endpoints[tried++], plan, over.Token);
                running.Add(attempt);
                waits.Add(attempt);
            }

            if (tried < plan.Endpoints.Length)
            {
                waits.Add(Task.Delay(nextAfter, over.Token));
            }

            if (await Task.WhenAny(waits) is Task<Attempt> ended)
            {
                running.Remove(ended);
                reached = Taken(await ended, failed);
            }
        }

        await over.CancelAsync();
        foreach (var slower in await Task.WhenAll(running))
        {
            slower.Reached?.Dispose();
            failed.Add(slower.Reached is null ? slower : slower with { Found = "answered later" });
        }

        return reached;
    }

    private static ReachedNode? Taken(Attempt attempt, List<Attempt> failed)
    {
        if (attempt.Reached is null)
        {
            failed.Add(attempt);
        }

        return attempt.Reached;
    }

    private static RefusedException Nobody(AskPlan plan, List<Attempt> failed)
    {
        var lines = plan.Endpoints.Select(endpoint =>
            $"  {endpoint}: {failed.Find(attempt => attempt.Endpoint == endpoint)?.Found ?? "not tried before the timeout"}"
        );
        if (failed.Exists(attempt => attempt.IsDenied))
        {
            return RefusedException.No($"cannot log in:\n{string.Join('\n', lines)}\n  {plan.DenialAdvice}");
        }

        if (failed.Exists(attempt => attempt.IsBehind))
        {
            return RefusedException.No(
                $"no server can tell whether the token is revoked:\n{string.Join('\n', lines)}\n"
                    + "  try again, see rasctl health, or use a certificate instead of the token"
            );
        }

        var advice = plan.IsOneNode
            ? "check that rasd runs there, or omit --node and --address to try other nodes"
            : "check that rasd is running and that this is the right topology file";
        return RefusedException.No($"no node answers:\n{string.Join('\n', lines)}\n  {plan.Advice ?? advice}");
    }

    private static void CheckIdentity(ReachedNode reached, AskPlan plan, Surroundings surroundings)
    {
        var name = reached.Status.NodeName;
        if (reached.Endpoint.NodeName is { } meant && name.Length > 0 && name != meant)
        {
            var found =
                $"{reached.Endpoint} calls itself {reached.Name}: the topology file and the address do not agree.";
            if (plan.IsOneNode)
            {
                reached.Dispose();
                throw RefusedException.No($"{found}\n  compare the file with the one that rasd was started with");
            }

            surroundings.Note(found);
        }

        var digest = reached.Status.TopologyDigest;
        if (plan.Topology is { } topology && digest.Length > 0 && digest != topology.Digest)
        {
            surroundings.Note($"{reached.Title} uses a topology that differs from {topology.Path}.");
        }
    }
}
