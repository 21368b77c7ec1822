using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Holds every revocation that this server has seen in any ledger, has them enforced, and saves them.</summary>
internal sealed class RevocationKeeper
{
    /// <summary>The most sign-outs that wait for the log. One more is not kept, since dropping another would revive that session.</summary>
    public const int PendingSignOutsMax = 1024;

    private static readonly TimeSpan RetryEvery = TimeSpan.FromSeconds(2);

    private readonly RevocationFile file;
    private readonly Action<RevocationSet> enforce;
    private readonly ILogger log;
    private readonly Lock gate = new();
    private volatile RevocationSet known;
    private volatile string? writeError;
    private volatile bool hasDamagedCopy;
    private TaskCompletionSource changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RevocationSet? saved;
    private RevocationRecord logged = RevocationRecord.Empty;
    private long loggedEndUnixMs;

    /// <param name="enforce">Gets the revocations now and after each change.</param>
    public RevocationKeeper(RevocationFile file, Action<RevocationSet> enforce, ILogger log)
    {
        (this.file, this.enforce, this.log) = (file, enforce, log);
        known = file.Read(out var damage);
        saved = damage is null ? known : null;
        if (damage is not null)
        {
            log.RevocationFileFailed("read", file.Path, damage);
        }

        enforce(known);
    }

    public RevocationSet Known => known;

    /// <summary>Refuses what the log has revoked, from the next request on. Called after each step of the core, so it does no I/O.</summary>
    public void Follow(ClusterState state)
    {
        var endUnixMs = state.LostHistory.CredentialsEndedUnixMs;
        if (ReferenceEquals(state.Revocations, logged) && endUnixMs == loggedEndUnixMs)
        {
            return;
        }

        lock (gate)
        {
            (logged, loggedEndUnixMs) = (state.Revocations, endUnixMs);
            Use(known.With(state, ClusterTime.UnixMs));
        }
    }

    /// <summary>Refuses a session on this server, before the log has its end.</summary>
    /// <returns>False: <see cref="PendingSignOutsMax"/> wait already.</returns>
    public bool TryEnd(string id, EndedSession session)
    {
        lock (gate)
        {
            var now = ClusterTime.UnixMs;
            var live = known.With(ClusterState.Empty, now);
            if (live.Sessions.Keys.Count(one => !logged.Sessions.Contains(one)) >= PendingSignOutsMax)
            {
                return false;
            }

            Use(live with { Sessions = live.Sessions.SetItem(id, session) });
            return true;
        }
    }

    /// <summary>Saves each change, and once more when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            Task next;
            lock (gate)
            {
                next = changed.Task;
            }

            Save();
            await next.WaitAsync(RetryEvery, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Save();
    }

    public IEnumerable<HealthProblem> Problems(string node)
    {
        if (writeError is { } reason)
        {
            yield return HealthProblem.Warning(
                "revocations_file",
                node,
                $"{node} cannot save its revocations, so they would be lost with the ledger: {reason}",
                "free or repair the disk of its data directory"
            );
        }
        else if (hasDamagedCopy)
        {
            yield return HealthProblem.Warning(
                "revocations_file",
                node,
                $"the saved revocations of {node} were damaged, so it may lack some that are not in the ledger",
                $"if the ledger was lost too, repeat the revocations since its backup; then delete {file.DamagedPath}"
            );
        }
    }

    private void Use(RevocationSet next)
    {
        enforce(known = next);
        changed.SetResult();
        changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private void Save()
    {
        try
        {
            var current = known;
            if (current != saved)
            {
                file.Write(current, keepsDamaged: saved is null);
                (saved, writeError) = (current, null);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (writeError is null)
            {
                log.RevocationFileFailed("write", file.Path, error.Message);
            }

            writeError = error.Message;
        }

        hasDamagedCopy = File.Exists(file.DamagedPath);
    }
}
