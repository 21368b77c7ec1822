using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>What this node knows, for whoever watches: read from the loop when something has changed, at most 20 times a second.</summary>
internal sealed class StatusFeed(
    CoreGateway core,
    Func<PanicReportingStatus> panicReporting,
    LinkRejections rejections,
    TopologyFileWatch topologyFile,
    Security.CertificateWatcher? certificates = null,
    ClusterRas.Evidence.EvidenceCounters? evidence = null,
    ProblemBoard? problems = null
)
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    private readonly Lock gate = new();
    private readonly Lock sharing = new();
    private TaskCompletionSource changed = Fresh();
    private Task<NodeStatus>? shared;

    /// <summary>How often the core has been replaced.</summary>
    public int Restarts => core.Restarts;

    /// <summary>The state now, from between two steps.</summary>
    public Task<NodeStatus> ReadAsync() => core.AskAsync(Snapshot);

    /// <summary>The same for callers that come in thousands. They share a snapshot that is still to be taken.</summary>
    /// <remarks>So it is never older than the call, but may precede an input that the caller has only posted.</remarks>
    public Task<NodeStatus> ReadSharedAsync()
    {
        lock (sharing)
        {
            return shared ??= core.AskAsync(
                (machine, now) =>
                {
                    lock (sharing)
                    {
                        shared = null;
                    }

                    return Snapshot(machine, now);
                }
            );
        }
    }

    /// <summary>The state once this node is in sync with a master.</summary>
    public async Task<NodeStatus> ReadInSyncAsync(CancellationToken stop)
    {
        while (true)
        {
            var status = await ReadAsync().WaitAsync(stop);
            if (status.CopyAge is not null)
            {
                return status;
            }

            // A heartbeat that only confirms the copy is not announced as a change.
            await Task.Delay(Pace, stop);
        }
    }

    /// <summary>What this node has left, for operators who recover a cluster.</summary>
    public Task<SurvivorState> ReadSurvivorAsync() => core.AskAsync((machine, now) => machine.Survivor(now));

    /// <summary>Something may look different now; from any thread.</summary>
    public void Touch()
    {
        TaskCompletionSource waiting;
        lock (gate)
        {
            waiting = changed;
            changed = Fresh();
        }

        waiting.TrySetResult();
    }

    /// <summary>Done when something may look different from now on.</summary>
    public Task ChangedAsync()
    {
        lock (gate)
        {
            return changed.Task;
        }
    }

    /// <summary>The state now, and then whenever it has changed.</summary>
    public async IAsyncEnumerable<NodeStatus> WatchAsync(
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken stop
    )
    {
        while (true)
        {
            Task next;
            lock (gate)
            {
                next = changed.Task;
            }

            yield return await ReadAsync().WaitAsync(stop);
            await next.WaitAsync(stop);
            await Task.Delay(Pace, stop);
        }
    }

    private NodeStatus Snapshot(NodeMachine machine, Instant now)
    {
        var status = rejections.AddTo(machine.Status(now));
        return status with
        {
            File = topologyFile.StandingOf(status),
            PanicReporting = panicReporting(),
            Problems = problems?.ProblemsOf(status) ?? [],
            InputsShed = core.FramesShed,
            EvidenceCounts = evidence?.Read() ?? [],
            CertificateExpiresUnixSeconds = certificates?.Current.Credential.Expires.ToUnixTimeSeconds(),
        };
    }

    private static TaskCompletionSource Fresh() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
