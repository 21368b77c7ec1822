using System.Collections.Concurrent;

namespace ClusterRas.Schedulers;

/// <summary>Changes nodes with <c>scontrol update</c>. Those that get the same state together share one process. Thread-safe.</summary>
/// <remarks>A host list takes only one reason, and each of ours names its incident. So each reason is a line of a script.</remarks>
internal sealed class SlurmNodeWriter(Client scontrol, SlurmNodeReader reader, TimeProvider time)
{
    // Slurm has no conditional update, so a change must follow its checks closely.
    private static readonly TimeSpan QueuedMax = TimeSpan.FromSeconds(2);

    // By state, so that a mark never waits for drains.
    private readonly ConcurrentDictionary<string, SharedCall<Change, HashSet<string>>> batches = [];

    // A shared command does not say why it failed for a node, so that node's next one is its own.
    private readonly ConcurrentDictionary<string, bool> failedInBatch = [];

    /// <param name="reason">Of <see cref="PlainText"/>; null: the node returns to service.</param>
    /// <exception cref="SchedulerException">With <see cref="SchedulerException.IsConflict"/>: check the node again, and repeat.</exception>
    public async Task UpdateAsync(string name, string state, string? reason, CancellationToken stop)
    {
        var change = new Change(name, reason, time.GetTimestamp());
        if (failedInBatch.TryRemove(name, out _))
        {
            await UpdateAloneAsync(name, state, reason, stop);
            return;
        }

        var batch = batches.GetOrAdd(state, _ => new((changes, token) => UpdateTogetherAsync(state, changes, token)));
        if (!(await batch.JoinAsync(change, stop)).Contains(name))
        {
            failedInBatch[name] = true;
            throw new SchedulerException("scontrol has not changed it") { IsConflict = true };
        }
    }

    /// <summary>For a reason that may have any characters.</summary>
    public async Task UpdateAloneAsync(string name, string state, string? reason, CancellationToken stop)
    {
        try
        {
            string[] arguments = ["update", $"NodeName={name}", $"State={state}"];
            await scontrol(reason is null ? arguments : [.. arguments, $"Reason=\"{reason}\""], "", stop);
        }
        catch (SchedulerException error) when (error.Message.Contains("Invalid node state", StringComparison.Ordinal))
        {
            throw new SchedulerException(error.Message) { IsConflict = true };
        }
    }

    /// <summary>Sets a node down that Slurm has told to reboot, so that it stays down afterwards.</summary>
    /// <remarks>Only RESUME makes Slurm forget that order. It also marks the node as not responding, so no job starts before the second line.</remarks>
    /// <param name="reason">Of <see cref="PlainText"/>.</param>
    public Task ReplaceRebootAsync(string name, string reason, CancellationToken stop) =>
        scontrol(
            [],
            $"update NodeName={name} State=RESUME\nupdate NodeName={name} State=DOWN Reason=\"{reason}\"\n",
            stop
        );

    private static bool HasTakenEffect(string state, Change change, SlurmNode node) =>
        change.Reason is null
            ? !node.IsOutOfService
            : node.IsOutOfService
                && (node.IsDown || state != "DOWN")
                && node.Reason.StartsWith(change.Reason.TrimEnd(), StringComparison.Ordinal);

    /// <returns>The nodes that have changed.</returns>
    private async Task<HashSet<string>> UpdateTogetherAsync(
        string state,
        IReadOnlyList<Change> queued,
        CancellationToken stop
    )
    {
        var changes = queued.Where(one => time.GetElapsedTime(one.CheckedAt) < QueuedMax).ToList();
        if (changes is [])
        {
            return [];
        }

        if (changes is [var only])
        {
            await UpdateAloneAsync(only.Name, state, only.Reason, stop);
            return [only.Name];
        }

        var lines =
            from change in changes
            group change.Name by change.Reason into same
            let reason = same.Key is null ? "" : $" Reason=\"{same.Key}\""
            select $"update NodeName={string.Join(',', same)} State={state}{reason}\n";
        try
        {
            await scontrol([], string.Concat(lines), stop);
        }
        catch (SchedulerException)
        {
            // scontrol continues after a line that fails, so only the nodes themselves tell the outcome.
        }

        var nodes = await reader.ReadAsync([.. changes.Select(static one => one.Name)], stop);
        return
        [
            .. changes
                .Where(one => nodes[one.Name].Any(node => HasTakenEffect(state, one, node)))
                .Select(static one => one.Name),
        ];
    }

    private sealed record Change(string Name, string? Reason, long CheckedAt);
}
