using System.Collections.Concurrent;
using System.Security.Cryptography;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Tracks callers that have made a proposal and wait for it to be committed or refused.</summary>
internal sealed class ProposalRegistry
{
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<Effect.Granted>> waiting = new();

    /// <summary>Posts an input that is answered by <see cref="Effect.Granted"/>. Features use <see cref="ClusterClient"/>.</summary>
    public async Task<Effect.Granted> AskAsync(Func<ulong, Input> input, Action<Input> post, CancellationToken stop)
    {
        var nonce = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
        var answer = new TaskCompletionSource<Effect.Granted>(TaskCreationOptions.RunContinuationsAsynchronously);
        waiting[nonce] = answer;
        try
        {
            post(input(nonce));
            return await answer.Task.WaitAsync(stop);
        }
        finally
        {
            waiting.TryRemove(nonce, out _);
            if (!answer.Task.IsCompletedSuccessfully)
            {
                // The caller has stopped waiting. Withdraw the proposal, so that it does not take effect later without anyone knowing.
                post(new Input.Withdrawn(nonce));
            }
        }
    }

    /// <summary>Fails the pending requests, which the next core knows nothing about.</summary>
    public void Interrupt()
    {
        foreach (var caller in waiting.Values)
        {
            caller.TrySetException(new CoreRestartedException());
        }
    }

    /// <summary>Wakes the caller with the core's result.</summary>
    public void Answer(Effect.Granted granted)
    {
        if (waiting.TryGetValue(granted.Nonce, out var caller))
        {
            caller.TrySetResult(granted);
        }
    }
}
