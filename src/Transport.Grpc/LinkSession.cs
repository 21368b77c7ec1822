using ClusterRas.Protocol;

namespace ClusterRas.Transport.Grpc;

/// <summary>The queue and connections of a link from when it opens until it closes. There is usually one connection.</summary>
internal sealed class LinkSession
{
    private static readonly TimeSpan LingerMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StuckAfter = TimeSpan.FromMilliseconds(100);

    private readonly Lock gate = new();
    private readonly GrpcLink link;
    private LinkConnection[] newestFirst = [];
    private Task pumpingFrames = Task.CompletedTask;
    private Task pumping = Task.CompletedTask;

    public LinkSession(GrpcLink link, int queueFramesMax)
    {
        this.link = link;
        Queue = new(queueFramesMax);
        Urgent = new(Queue, TrySendDatagram);
    }

    public LinkQueue Queue { get; }

    public UrgentLane Urgent { get; }

    /// <summary>Whether the session refuses further frames and connections.</summary>
    public bool IsFinishing { get; private set; }

    /// <summary>Newest first.</summary>
    public IReadOnlyList<LinkConnection> Connections => Volatile.Read(ref newestFirst);

    /// <summary>The newest connection, if any, even if it is closing.</summary>
    public LinkConnection? Newest => Volatile.Read(ref newestFirst) is [var newest, ..] ? newest : null;

    /// <summary>The connection to send on; null if all are closing.</summary>
    public LinkConnection? Current
    {
        get
        {
            foreach (var connection in Volatile.Read(ref newestFirst))
            {
                if (!connection.IsOver)
                {
                    return connection;
                }
            }

            return null;
        }
    }

    public void Start(RunningTasks running)
    {
        var pump = new LinkPump(link, this);
        pumpingFrames = Task.Run(pump.RunAsync);
        pumping = Task.WhenAll(pumpingFrames, Task.Run(pump.RunBulkAsync));
        running.Add(pumping);
    }

    public void Add(LinkConnection connection)
    {
        lock (gate)
        {
            newestFirst = [connection, .. newestFirst];
        }
    }

    /// <returns>True: it was the last one.</returns>
    public bool Remove(LinkConnection connection)
    {
        lock (gate)
        {
            newestFirst = [.. newestFirst.Where(one => one != connection)];
            return newestFirst.Length == 0;
        }
    }

    public void Abort(string reason)
    {
        foreach (var connection in Connections)
        {
            connection.Abort(reason);
        }
    }

    public void BeginFinish()
    {
        IsFinishing = true;
        Queue.Complete();
    }

    /// <summary>Flushes the queue for at most a second, and then closes all connections.</summary>
    public async Task FinishAsync(string reason)
    {
        await pumping.WaitAsync(LingerMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Abort only if ordinary frames are stuck. Unfinished bulk data is abandoned, and the peer still sees a clean close.
        if (!pumpingFrames.IsCompleted)
        {
            Abort(reason);
            return;
        }

        await Task.WhenAll(Connections.Select(connection => connection.RetireAsync(reason)));
    }

    /// <summary>
    /// Closes older connections once the newer one has carried frames or a timeout has passed. If one node dialled both, that node closes
    /// the older. If each dialled one, the lower node does. Otherwise each side could close a different connection, leaving none.
    /// </summary>
    public async Task ReplaceAsync(LinkConnection newer, GrpcTransportOptions options, CancellationToken stop)
    {
        var older = Connections.SkipWhile(one => one != newer).Skip(1).ToArray();
        var writes = Array.ConvertAll(older, one => one.FrameWrite);
        await Task.WhenAny(newer.Ended, Task.Delay(StuckAfter, stop));
        for (var at = 0; at < older.Length && !newer.IsOver; at++)
        {
            // A write is stuck on the older connection, as when the network is cut under load. That blocks the queue for the newer one too.
            if (!writes[at].IsCompleted)
            {
                older[at].Abort("stuck, and there is a newer connection");
            }
        }

        await Task.WhenAny(newer.Proven, newer.Ended, Task.Delay(options.ReplaceAfter, stop));
        await Task.WhenAll(older.Select(EndAsync));

        async Task EndAsync(LinkConnection one)
        {
            // Let a bulk transfer finish. It would otherwise start over, and on a slow rail it may be what made the link suspect in the
            // first place.
            await one.Bulk.WhenAtRestAsync(options.BulkStallsAfter, stop);
            if (stop.IsCancellationRequested || newer.IsOver || one.IsOver)
            {
                return;
            }

            if (one.IsDialled == newer.IsDialled ? one.IsDialled : link.IsFirstDialler && !link.IsSelf)
            {
                await one.RetireAsync("replaced by a newer connection");
            }
            else if (one.Bulk.IsSending && newer.Proven.IsCompleted)
            {
                // The peer's close may never arrive, and all other bulk data waits behind this transfer.
                one.Abort("its bulk is stuck, and there is a newer connection");
            }
        }
    }

    // Until a frame has come on the connection, the peer may not have installed its key.
    private bool TrySendDatagram(Frame frame, Instant now) =>
        !IsFinishing
        && Current is { HasReceived: true, Ciphers.Outgoing: { } cipher }
        && link.StaleFor(frame, now) is null
        && link.Beats.TrySendUrgent(frame, cipher, now);
}
