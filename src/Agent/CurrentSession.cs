using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Agent;

/// <summary>The agent's newest session. Thread-safe.</summary>
internal sealed class CurrentSession(LocalOptions options)
{
    private readonly TaskCompletionSource joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource historyChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile AgentSession? last;
    private volatile AgentSession? rejected;
    private volatile Wire.V1.AgentHistory? history;

    /// <summary>Of this boot or an earlier one; null: none.</summary>
    public AgentSession? Last
    {
        get => last;
        set
        {
            (last, History) = (value, value?.Reply.History);
            if (Value is not null)
            {
                joined.TrySetResult();
            }
        }
    }

    /// <summary>Null: the agent has not joined in this boot.</summary>
    public AgentSession? Value => last is { } session && session.Boot.Id == options.Boot ? session : null;

    /// <summary>From the last join or self-check.</summary>
    public Wire.V1.AgentHistory? History
    {
        get => history;
        set
        {
            history = value;
            Interlocked
                .Exchange(ref historyChanged, new(TaskCreationOptions.RunContinuationsAsynchronously))
                .SetResult();
        }
    }

    public HistoryId HistoryId => HistoryId.Parse(history?.HistoryId);

    /// <summary>A server did not accept the credential.</summary>
    public bool IsRejected => last is { } session && session == rejected;

    public void Reject(AgentSession session) => rejected = session;

    /// <summary>Waits until a join or a self-check shows another history.</summary>
    public async Task<HistoryId> WhenHistoryDiffersAsync(HistoryId known, CancellationToken stop)
    {
        while (true)
        {
            var next = Volatile.Read(ref historyChanged).Task;
            if (HistoryId is var current && current != known)
            {
                return current;
            }

            await next.WaitAsync(stop);
        }
    }

    /// <summary>Waits until the agent has joined in this boot.</summary>
    public async Task<AgentSession> WaitAsync(CancellationToken stop)
    {
        await joined.Task.WaitAsync(stop);
        return last!;
    }
}
