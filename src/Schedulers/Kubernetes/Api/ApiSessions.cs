namespace ClusterRas.Schedulers;

/// <summary>A connection, and the credential to use on it.</summary>
/// <param name="Revision">Counts the changes of <paramref name="Config"/>.</param>
internal sealed record ApiSession(Kubeconfig Config, int Revision, ApiCredential Credential, HttpMessageInvoker Http);

/// <summary>Keeps the session up to date with the kubeconfig, its files and its plugin. Thread-safe.</summary>
/// <param name="read">May block.</param>
internal sealed class ApiSessions(Func<Kubeconfig> read, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RenewBefore = TimeSpan.FromSeconds(10);

    // Longer than a plugin may run, so that its own error is the one that is shown.
    private static readonly TimeSpan OpenWithin = TimeSpan.FromSeconds(35);

    private readonly Lock gate = new();
    private readonly CancellationTokenSource disposal = new();
    private Task<ApiSession>? latest;
    private ApiSession? current;
    private long readAt;
    private bool isRejected;

    /// <exception cref="SchedulerException">The kubeconfig or its plugin does not work.</exception>
    public async Task<ApiSession> GetAsync(CancellationToken stop)
    {
        Task<ApiSession> session;
        lock (gate)
        {
            if (latest is null || (latest.IsCompleted && (isRejected || time.GetElapsedTime(readAt) >= ReadEvery)))
            {
                var (before, mustRenew) = (current, isRejected);
                isRejected = false;
                latest = Task.Run(() => OpenAsync(before, mustRenew), CancellationToken.None);
            }

            session = latest;
        }

        try
        {
            return await session.WaitAsync(OpenWithin, time, stop);
        }
        catch (TimeoutException)
        {
            throw new SchedulerException($"the kubeconfig was not read within {OpenWithin.TotalSeconds} s");
        }
    }

    /// <summary>The server has not accepted its credential, so the next session gets a new one.</summary>
    public void Reject(ApiSession session)
    {
        lock (gate)
        {
            isRejected |= session.Credential == current?.Credential && latest is { IsCompleted: true };
        }
    }

    public void Dispose()
    {
        disposal.Cancel();
        current?.Http.Dispose();
    }

    private async Task<ApiSession> OpenAsync(ApiSession? before, bool mustRenew)
    {
        try
        {
            // A hung disk must not block the thread pool.
            var config = await Task.Factory.StartNew(
                read,
                disposal.Token,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
            var credential = await CredentialAsync(config, mustRenew ? null : before);
            var staysConnected =
                before?.Config.Endpoint == config.Endpoint && before.Credential.Certificate == credential.Certificate;
            var http = staysConnected ? before!.Http : ApiTransport.Create(config.Endpoint, credential);
            var revision = (before?.Revision ?? 0) + (before?.Config == config ? 0 : 1);
            if (!staysConnected)
            {
                // Requests that are under way still finish.
                before?.Http.Dispose();
            }

            lock (gate)
            {
                return current = new(config, revision, credential, http);
            }
        }
        finally
        {
            lock (gate)
            {
                readAt = time.GetTimestamp();
            }
        }
    }

    private async Task<ApiCredential> CredentialAsync(Kubeconfig config, ApiSession? before)
    {
        if (config.Plugin is null)
        {
            return config.Credential;
        }

        var isExpiring = before?.Credential.Expires <= time.GetUtcNow() + RenewBefore;
        return before?.Config == config && !isExpiring
            ? before.Credential
            : await config.Plugin.RunAsync(config.Endpoint, disposal.Token);
    }
}
