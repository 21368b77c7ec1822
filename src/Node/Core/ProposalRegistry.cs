using System.Collections.Concurrent;
using System.Security.Cryptography;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Operators and programs that wish an entry and wait until it is committed.</summary>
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
                // Nobody is there any more to hear what came of it, so nothing shall come of it later.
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

    /// <summary>The core says what became of a wish.</summary>
    public void Answer(Effect.Granted granted)
    {
        if (waiting.TryGetValue(granted.Nonce, out var caller))
        {
            caller.TrySetResult(granted);
        }
    }
}
