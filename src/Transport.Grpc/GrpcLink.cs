using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Wire.V1;
using Frame = ClusterRas.Protocol.Frame;

namespace ClusterRas.Transport.Grpc;

/// <summary>One link, which outlives its connections. It is either closed or has a session.</summary>
/// <param name="first">The address to dial; null for a peer that connected to us without being in our topology.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphores hold no handle: nobody asks them for one.")]
internal sealed class GrpcLink(GrpcTransport transport, LinkId id, GrpcLinkAddress? first)
{
    // Held during calls to the sink, so that Opened and Closed cannot be reordered.
    private readonly Lock gate = new();
    private readonly SemaphoreSlim arriving = new(1);
    private readonly SemaphoreSlim bulkArriving = new(1);
    private readonly ConcurrentDictionary<AcceptedConnection, bool> arrivals = [];
    private readonly CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(transport.Ending);
    private volatile GrpcLinkAddress? address = first;
    private LinkSession? session;
    private LinkLoss? lastLoss;
    private ulong numbers;
    private TaskCompletionSource down = Signal(isSet: true);
    private TaskCompletionSource up = Signal(isSet: false);
    private volatile bool isEnding;

    public LinkId Id { get; } = id;

    /// <summary>Where the next attempt dials.</summary>
    public GrpcLinkAddress Address => address ?? throw new InvalidOperationException($"nobody dials {Id}");

    /// <summary>Cancelled when this link or the whole transport ends.</summary>
    public CancellationToken Ending => ending.Token;

    /// <summary>The lower node dials, which avoids duplicate connections. The other node dials only as a fallback.</summary>
    public bool IsFirstDialler => transport.Self.CompareTo(Id.Peer) <= 0;

    /// <summary>Whether the link leads to this node, so that both ends of each connection belong to it.</summary>
    public bool IsSelf => transport.Self == Id.Peer;

    public Instant Now => transport.Options.Clock();

    public bool IsOpen => Volatile.Read(ref session) is not null;

    /// <summary>The newest connection; null: none.</summary>
    public LinkConnection? Newest => Volatile.Read(ref session)?.Newest;

    public int ConnectionCount => Volatile.Read(ref session)?.Connections.Count ?? 0;

    /// <summary>How long ago an answer or handler start was decided, if that is too long to send it; else null.</summary>
    public TimeSpan? StaleFor(Frame frame, Instant now) =>
        now - Freshness.DecidedAt(frame.Message) is { } age && age > transport.Options.FreshFor ? age : null;

    public ulong NextNumber() => Interlocked.Increment(ref numbers);

    public BeatLane Beats { get; } = new(transport.Options, id.Peer);

    public SendOutcome Send(Frame frame) =>
        Volatile.Read(ref session) is not { } open ? SendOutcome.LinkDown
        : Beats.TrySend(frame) ? SendOutcome.Queued
        : open.Urgent.Send(frame, Now);

    /// <summary>Stops using datagrams for a while, because the link is suspect.</summary>
    public void Doubt()
    {
        Beats.Doubt();
        Volatile.Read(ref session)?.Urgent.FallBack(Now);
    }

    /// <summary>Called when the peer has sent the key to put in datagrams for it.</summary>
    public void BeginBeats(ulong key)
    {
        // Also on the accepting side, which needs the last address if DNS is away when it has to dial.
        var at =
            address is { } known
            && transport.Resolver.ResolveAsync(known) is { IsCompletedSuccessfully: true, Result: [var host, ..] }
                ? new IPEndPoint(host, known.Peer.Port)
                : null;
        Beats.Begin(transport.Beats.Of(Id.Die), at, key);
    }

    /// <summary>Handles a datagram that carries this link's key.</summary>
    public ValueTask TakeBeat(Beat beat)
    {
        if (!Beats.TryNote(beat) || beat.Frame is null)
        {
            return ValueTask.CompletedTask;
        }

        if (!FrameCodec.TryFromWire(beat.Frame, Now, out var frame, out var reason))
        {
            Dropped(reason);
            return ValueTask.CompletedTask;
        }

        return SmallTalk.Is(frame.Message) ? DatagramArrivedAsync(frame) : ValueTask.CompletedTask;
    }

    /// <summary>Handles an encrypted frame. One that no open connection has the key for is dropped.</summary>
    public ValueTask TakeUrgent(ReadOnlySpan<byte> bytes)
    {
        Span<byte> plain = stackalloc byte[bytes.Length - FrameCipher.OverheadBytes];
        foreach (var connection in Volatile.Read(ref session)?.Connections ?? [])
        {
            if (connection.Ciphers.Incoming?.TryOpen(bytes, plain) != true)
            {
                continue;
            }

            if (FrameCodec.TryDecode(plain, Now, out var frame, out var reason))
            {
                return DatagramArrivedAsync(frame);
            }

            Dropped(reason);
        }

        return ValueTask.CompletedTask;
    }

    public Task WhenDownAsync(CancellationToken stop) => Volatile.Read(ref down).Task.WaitAsync(stop);

    public Task WhenUpAsync(CancellationToken stop) => Volatile.Read(ref up).Task.WaitAsync(stop);

    /// <summary>Adds a connection that has completed its opening handshake, as the newest.</summary>
    /// <returns>False if the link is closing.</returns>
    public bool TryAdd(LinkConnection connection)
    {
        lock (gate)
        {
            if (isEnding || session is { IsFinishing: true })
            {
                return false;
            }

            transport.Running.Add(connection.Ended);
            transport.Log.ConnectionOpen(Id, connection.Number, connection.IsDialled);
            if (session is { } present)
            {
                present.Add(connection);
                transport.Running.Add(
                    Task.Run(() => present.ReplaceAsync(connection, transport.Options, transport.Ending))
                );
                return true;
            }

            var opened = new LinkSession(this, transport.Options.QueueFramesMax);
            opened.Add(connection);
            lastLoss = null;
            down = Signal(isSet: false);
            Volatile.Write(ref session, opened);
            transport.Sink.Opened(Id);
            opened.Start(transport.Running);
            up.TrySetResult();
            return true;
        }
    }

    public void Remove(LinkConnection connection)
    {
        lock (gate)
        {
            transport.Log.ConnectionEnd(Id, connection.Number, connection.IsDialled, connection.Reason);
            if (session is { } present && present.Remove(connection))
            {
                if (connection.IsEndedWell && !present.IsFinishing)
                {
                    transport.Sink.ClosedByPeer(Id);
                }

                Leave(present);
            }
        }
    }

    /// <summary>Answers the peer's opening message and adds its connection.</summary>
    /// <returns>False: the link is being closed.</returns>
    public async Task<bool> TryAdmitAsync(AcceptedConnection connection, Func<Task> answer)
    {
        arrivals[connection] = true;
        var isIn = false;
        try
        {
            // Answer before adding the connection, because frames may be sent on it from then on.
            await answer();
            isIn = TryAdd(connection);
        }
        finally
        {
            connection.NoteAdmitted(isIn);
            arrivals.TryRemove(connection, out _);
        }

        return isIn;
    }

    /// <summary>Finds the newest connection to which the peer gave this number, including one that is still being admitted.</summary>
    public AcceptedConnection? FindAccepted(ulong number) =>
        arrivals
            .Keys.Concat(Volatile.Read(ref session)?.Connections.OfType<AcceptedConnection>() ?? [])
            .FirstOrDefault(connection => connection.Number == number);

    /// <summary>Reports a failed dial, unless the last one failed in the same way.</summary>
    public void NoteFailed(LinkLoss loss, string reason)
    {
        lock (gate)
        {
            if (session is null && !isEnding && lastLoss != loss)
            {
                transport.Log.AttemptFailed(Id, loss, reason);
                Lose(loss);
            }
        }
    }

    public void Close(string reason)
    {
        lock (gate)
        {
            if (session is { IsFinishing: false } present)
            {
                present.BeginFinish();
                transport.Running.Add(Task.Run(() => present.FinishAsync(reason)));
            }
        }
    }

    /// <summary>Changes the address to dial. Existing connections stay open.</summary>
    /// <returns>False if the address is unchanged.</returns>
    public bool Move(GrpcLinkAddress next)
    {
        if (address == next)
        {
            return false;
        }

        address = next;
        return true;
    }

    /// <summary>Aborts the link's connections and refuses new ones.</summary>
    /// <remarks>The sink is notified before this returns, because a new link with the same id may open right afterwards.</remarks>
    public void End(string reason)
    {
        lock (gate)
        {
            isEnding = true;
            if (session is { } present)
            {
                present.Abort(reason);
                Leave(present);
            }
        }

        transport.Beats.Forget(this);
        transport.Running.Add(ending.CancelAsync());
    }

    public ValueTask ArrivedAsync(Frame frame, CancellationToken stop) => ArrivedAsync(arriving, frame, stop);

    public ValueTask BulkArrivedAsync(Frame frame, CancellationToken stop) => ArrivedAsync(bulkArriving, frame, stop);

    public void Dropped(string reason) => transport.Sink.Dropped(Id, reason);

    public void DroppedStale(TimeSpan age)
    {
        transport.NoteStale();
        Dropped($"decided {age.TotalMilliseconds:0} ms ago");
    }

    private static TaskCompletionSource Signal(bool isSet)
    {
        var signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (isSet)
        {
            signal.SetResult();
        }

        return signal;
    }

    // Two connections of one link may both have frames, and the sink takes one at a time.
    private async ValueTask ArrivedAsync(SemaphoreSlim turn, Frame frame, CancellationToken stop)
    {
        await turn.WaitAsync(stop);
        try
        {
            if (isEnding)
            {
                return;
            }

            Volatile.Read(ref session)?.Urgent.Note(frame, Now);
            await transport.Sink.ArrivedAsync(Id, frame, stop);
        }
        finally
        {
            turn.Release();
        }
    }

    private ValueTask DatagramArrivedAsync(Frame frame)
    {
        lock (gate)
        {
            session?.Urgent.Note(frame, Now);
            return session is null ? ValueTask.CompletedTask : transport.Sink.ArrivedAsync(Id, frame, Ending);
        }
    }

    private void Leave(LinkSession present)
    {
        present.BeginFinish();
        Volatile.Write(ref session, null);
        Lose(LinkLoss.Closed);
        up = Signal(isSet: false);
        down.TrySetResult();
    }

    private void Lose(LinkLoss loss)
    {
        lastLoss = loss;
        transport.Sink.Closed(Id, loss);
    }
}
