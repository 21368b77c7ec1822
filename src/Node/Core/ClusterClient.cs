using System.Diagnostics;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The one way to commit an entry. Waits through elections, and repeats a request if the caller says that this is safe.</summary>
/// <remarks>A cancelled token withdraws the request and throws; a deadline withdraws it and returns <see cref="CommitResult.TimedOut"/>.</remarks>
internal sealed class ClusterClient(ProposalRegistry requests, Action<Input> post)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    // On a busy cluster a healthy voter is often one entry behind, but only for a moment.
    private static readonly TimeSpan CatchUpDelay = TimeSpan.FromMilliseconds(20);

    public Task<CommitResult> CommitAsync(EntryPayload entry, CommitPolicy policy, CancellationToken stop) =>
        CommitAsync(_ => Task.FromResult(Proposal.Of(entry)), policy, stop);

    /// <param name="prepare">Called before each attempt, so that the entry is based on the current state.</param>
    public Task<CommitResult> CommitAsync(
        Func<CancellationToken, Task<Proposal>> prepare,
        CommitPolicy policy,
        CancellationToken stop
    ) => WithinAsync(policy.Deadline, limit => RepeatAsync(prepare, policy, limit), stop);

    /// <summary>Sends, once, an order or question that is not a log entry. "Committed" then means granted.</summary>
    /// <param name="input">Creates the input from its nonce. The core answers it with <see cref="Effect.Granted"/>.</param>
    /// <exception cref="CoreRestartedException">The outcome is unknown.</exception>
    public Task<CommitResult> AskAsync(Func<ulong, Input> input, TimeSpan deadline, CancellationToken stop) =>
        WithinAsync(deadline, async limit => CommitResult.Of(await requests.AskAsync(input, post, limit)), stop);

    private static async Task<CommitResult> WithinAsync(
        TimeSpan deadline,
        Func<CancellationToken, Task<CommitResult>> run,
        CancellationToken stop
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(deadline);
        try
        {
            return await run(limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            return CommitResult.TimedOut;
        }
    }

    private async Task<CommitResult> RepeatAsync(
        Func<CancellationToken, Task<Proposal>> prepare,
        CommitPolicy policy,
        CancellationToken stop
    )
    {
        var running = Stopwatch.StartNew();
        while (true)
        {
            var proposal = await prepare(stop);
            if (proposal.Entry is not { } entry)
            {
                return proposal.Result;
            }

            var result = await AttemptAsync(entry, policy, stop);
            TimeSpan? pause = result.Status switch
            {
                CommitStatus.TryAgain or CommitStatus.TimedOut when policy.IsRepeatSafe => RetryDelay,
                CommitStatus.SuccessorBehind when running.Elapsed < policy.CatchUpWithin => CatchUpDelay,
                _ => null,
            };
            if (pause is null)
            {
                return result;
            }

            await Task.Delay(pause.Value, stop);
        }
    }

    private async Task<CommitResult> AttemptAsync(EntryPayload entry, CommitPolicy policy, CancellationToken stop)
    {
        try
        {
            return await AskAsync(Request, policy.AttemptTimeout, stop);
        }
        catch (CoreRestartedException restart) when (policy.IsRepeatSafe)
        {
            return new(CommitStatus.TryAgain, restart.Message);
        }

        Input Request(ulong nonce) => new Input.Asked(nonce, entry) { OnlyIn = policy.OnlyIn };
    }
}
