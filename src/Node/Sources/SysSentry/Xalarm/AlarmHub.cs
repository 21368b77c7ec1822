using System.Collections.Immutable;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>What the subscribers made of an event.</summary>
internal readonly record struct AlarmOutcome(HandlerOutcome Outcome, ulong Result, string Message);

/// <summary>Sends alarms to the connected peers and matches their acks. Thread-safe; never blocks.</summary>
internal sealed class AlarmHub(TimeProvider time, ILogger log)
{
    /// <summary>Rounds to wait for a subscriber to reconnect.</summary>
    private const int GraceRounds = 2;

    // The kernel repeats at this rate too, and subscribers may rely on that to retry.
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly List<Request> requests = [];
    private ImmutableList<AlarmPeer> peers = [];
    private TaskCompletionSource changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ImmutableList<AlarmPeer> Peers => Volatile.Read(ref peers);

    /// <summary>Completes when a peer next connects, registers or leaves.</summary>
    public Task Changed => Volatile.Read(ref changed).Task;

    public void Touch() =>
        Interlocked.Exchange(ref changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    public void Add(AlarmPeer peer)
    {
        ImmutableInterlocked.Update(ref peers, all => all.Add(peer));
        Touch();
    }

    public void Remove(AlarmPeer peer)
    {
        ImmutableInterlocked.Update(ref peers, all => all.Remove(peer));
        Touch();
    }

    /// <summary>Sends to every peer: libxalarm filters by itself, and does not announce changes to its filter.</summary>
    public void Broadcast(byte[] frame) => Peers.ForEach(peer => peer.Send(frame));

    public void Publish(AlarmText alarm) => Broadcast(AlarmFrame.Write(alarm, time.GetUtcNow()));

    /// <summary>Sends an event now and once a second, until the first ack, until no peer may ack, or until cancelled.</summary>
    public Task<AlarmOutcome> AskAsync(DeviceRecord record, CancellationToken stop) =>
        AskAsync(record, yields: false, stop);

    /// <inheritdoc cref="AskAsync(DeviceRecord, CancellationToken)"/>
    /// <param name="yields">It may be one of thousands, so a peer that is behind gets it in a later round and loses no other alarm.</param>
    public async Task<AlarmOutcome> AskAsync(DeviceRecord record, bool yields, CancellationToken stop)
    {
        var alarm = AlarmText.OfEvent(record)!;
        var frame = AlarmFrame.Write(alarm, time.GetUtcNow());
        var request = new Request(alarm.Id, record.Msgid);
        lock (gate)
        {
            requests.Add(request);
        }

        try
        {
            var hadSubscriber = false;
            for (var idleRounds = 0; ; )
            {
                var present = Peers;
                var mayAck = present.Exists(peer => peer.Acks(alarm.Id) != false);
                hadSubscriber |= present.Exists(peer => peer.Acks(alarm.Id) == true);
                idleRounds = mayAck ? 0 : idleRounds + 1;
                if (idleRounds > GraceRounds)
                {
                    break;
                }

                lock (gate)
                {
                    var ready = yields ? present.FindAll(request.HasRoomAt) : present;
                    request.Recipients.UnionWith(ready.Select(peer => peer.Identity));
                    ready.ForEach(peer => peer.Send(frame));
                }

                if (!hadSubscriber && !mayAck)
                {
                    break;
                }

                Task round = request.Ack.Task.WaitAsync(Round, time, stop);
                await round.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (request.Ack.Task.IsCompleted)
                {
                    return await request.Ack.Task;
                }

                if (stop.IsCancellationRequested)
                {
                    return new(HandlerOutcome.TimedOut, 0, "no subscriber acked in time");
                }
            }

            return hadSubscriber
                ? new(HandlerOutcome.Failed, 0, "the subscribers disconnected without an ack")
                : new(HandlerOutcome.Absent, 0, "no subscriber");
        }
        finally
        {
            lock (gate)
            {
                requests.Remove(request);
            }
        }
    }

    /// <summary>Waits for the outcome of <see cref="AskAsync(DeviceRecord, CancellationToken)"/>.</summary>
    /// <param name="patience">How long to wait if the only peers are unregistered and have never acked: they may only listen.</param>
    /// <returns>Null if that time ran out.</returns>
    public async Task<AlarmOutcome?> WaitAsync(
        Task<AlarmOutcome> asked,
        AlarmId id,
        TimeSpan patience,
        CancellationToken stop
    )
    {
        var unknown = Peers.FindAll(peer => peer.Acks(id) is null);
        var hadSubscriber = Peers.Exists(peer => peer.Acks(id) == true);
        Task wait = asked.WaitAsync(patience, time, stop);
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        if (asked.IsCompleted || unknown.IsEmpty || hadSubscriber || Peers.Exists(peer => peer.Acks(id) == true))
        {
            return await asked.WaitAsync(stop);
        }

        // A listener must not stall every reclaim and panic. A veto is always waited for, because a power-off cannot be undone.
        if (id != AlarmId.PowerOff)
        {
            unknown.FindAll(peer => peer.Acks(id) is null).ForEach(peer => peer.Learn(id, false));
            Touch();
        }

        return null;
    }

    /// <summary>Counts an alarm if it acks a pending event that its sender was sent.</summary>
    public void Receive(AlarmText alarm, PeerIdentity sender)
    {
        if (AlarmAck.Parse(alarm) is not { } ack)
        {
            if (AlarmAck.IsAck(alarm.Id))
            {
                SentryLog.Refused(
                    log,
                    sender.Process,
                    $"ack {(int)alarm.Id} has the malformed text {Fabric.Spelling.Shown(alarm.Text)}"
                );
            }

            return;
        }

        // Even a late ack shows that the process is worth waiting for next time.
        var own = Peers.FindAll(peer => peer.Identity == sender);
        if (!own.IsEmpty && !own.Exists(peer => peer.Acks(ack.Event) == true))
        {
            own.ForEach(peer => peer.Learn(ack.Event, true));
            Touch();
        }

        lock (gate)
        {
            foreach (var request in requests.Where(request => request.Id == ack.Event && request.Msgid == ack.Msgid))
            {
                if (request.Recipients.Contains(sender))
                {
                    request.Ack.TrySetResult(
                        new(HandlerOutcome.Done, ack.Result, $"acked by process {sender.Process}")
                    );
                }
                else
                {
                    SentryLog.Refused(
                        log,
                        sender.Process,
                        $"it acked event {ack.Msgid}, which it was not sent; ack from the process that connected"
                    );
                }
            }
        }
    }

    private sealed class Request(AlarmId id, ulong msgid)
    {
        public AlarmId Id => id;
        public ulong Msgid => msgid;
        public HashSet<PeerIdentity> Recipients { get; } = [];
        public TaskCompletionSource<AlarmOutcome> Ack { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Repeats get less room than first copies, or they could keep those out for good.
        public bool HasRoomAt(AlarmPeer peer) =>
            peer.Queued < AlarmPeer.QueueFramesMax / (Recipients.Contains(peer.Identity) ? 8 : 2);
    }
}
