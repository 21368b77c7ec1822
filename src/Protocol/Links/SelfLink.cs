using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Heartbeats that a node sends to itself, through the same transport and receive queue as those of its peers.</summary>
/// <remarks>They keep an overloaded node from blaming its peers. If one returns late, the peers' heartbeats were delayed here too. Once it
/// returns, everything that arrived before it was sent has been processed, so no sign of life from that time is still queued.</remarks>
internal sealed class SelfLink(NodeId self)
{
    /// <summary>Beyond this many outstanding heartbeats, the oldest is assumed lost.</summary>
    private const int UnderwayMax = 16;

    private readonly Queue<(ulong Number, Instant SentAt, TimeSpan Paused)> underway = new();
    private ulong number;
    private Instant arrivedAt;

    /// <summary>Everything that reached this process before this instant has been processed.</summary>
    public Instant TakenUpTo { get; private set; }

    public LinkId Id { get; } = new(self, new Die(0), TransportKind.Grpc);

    /// <summary>A heartbeat sent at or after this instant has not returned yet.</summary>
    public bool IsUnderway(Instant since) => underway.Any(beat => beat.SentAt >= since);

    public void Send(Instant now, BootIdentity boot, StepContext step)
    {
        underway.Enqueue((++number, now, TimeSpan.Zero));
        if (underway.Count > UnderwayMax)
        {
            underway.Dequeue();
        }

        step.Emit(new Effect.Send(Id, new Frame(number, 0, 0, new Message.Heartbeat(boot, []))));
    }

    /// <returns>The queueing delay of a returned heartbeat, without our pauses and without time already counted for the previous one. Null
    /// if the heartbeat is not outstanding.</returns>
    public TimeSpan? OnArrived(Instant now, ulong arrived)
    {
        while (underway.TryPeek(out var beat) && beat.Number <= arrived)
        {
            underway.Dequeue();
            if (beat.Number == arrived)
            {
                // Two heartbeats can wait in the queue at the same time. Count that time only once.
                var waitedFrom = Instant.Max(beat.SentAt, arrivedAt);
                (TakenUpTo, arrivedAt) = (beat.SentAt, now);
                return now - waitedFrom - beat.Paused;
            }
        }

        return null;
    }

    /// <summary>Excludes a time in which this process did not run from the queueing delay.</summary>
    /// <remarks><c>SentAt</c> must not move: frames that arrived during the pause are queued behind the heartbeat, so its return says
    /// nothing of them.</remarks>
    public void OnPaused(TimeSpan pause)
    {
        for (var left = underway.Count; left > 0; left--)
        {
            var beat = underway.Dequeue();
            underway.Enqueue(beat with { Paused = beat.Paused + pause });
        }
    }
}
