using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>This witness's exchange with one kernel about one event: it resends the ack until the kernel confirms it.</summary>
internal sealed class KernelExchange(KernelDatagram first, byte[] bootKey, Report report)
{
    private const int ReturnPathsMax = 4;

    private readonly HashSet<int> sequences = [];
    private readonly Queue<Action<byte[]>> returnPaths = [];
    private byte[]? ack;
    private Instant releasedAt;
    private Instant resendAt;

    /// <summary>The event.</summary>
    public KernelEventId Event => first.Event;

    /// <summary>What the core was given.</summary>
    public Report Report => report;

    /// <summary>The cluster has answered, and the core waits to hear whether the kernel got the ack.</summary>
    public bool IsAcking => ack is not null;

    /// <summary>The kernel has an ack, from any witness.</summary>
    public bool IsConfirmed { get; private set; }

    /// <summary>The witness has forgotten it.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Takes a verified datagram of this event; false: it is a replay.</summary>
    public bool Take(KernelDatagram datagram, Action<byte[]> reply)
    {
        if (!sequences.Add(datagram.Sequence))
        {
            return false;
        }

        resendAt = default;
        IsConfirmed |= datagram.Type == DatagramType.Receipt;
        if (!HasReturnPath(reply))
        {
            returnPaths.Enqueue(reply);
        }

        if (returnPaths.Count > ReturnPathsMax)
        {
            returnPaths.Dequeue();
        }

        return true;
    }

    /// <summary>The cluster lets the kernel continue.</summary>
    /// <param name="hasLog">The kernel need not send its log again.</param>
    public void Release(IncidentId? incident, bool hasLog, Instant now) =>
        (ack, releasedAt, resendAt) = (first.ToAck(incident?.Index.Value ?? 0, hasLog).Sign(bootKey), now, now);

    /// <summary>Sends the ack if one is owed. Returns the outcome once, when it is known.</summary>
    public ReleaseOutcome? Advance(Instant now)
    {
        if (ack is null)
        {
            return null;
        }

        if (IsConfirmed || now >= report.WindowOverAt)
        {
            ack = null;
            return IsConfirmed ? ReleaseOutcome.Acked : ReleaseOutcome.Failed;
        }

        // Thousands of agents can be owed an ack. Their intervals double, but each new report is answered at once.
        if (Event.Node.IsAgent && now < resendAt)
        {
            return null;
        }

        resendAt = now + (now - releasedAt);
        foreach (var reply in returnPaths)
        {
            reply(ack);
        }

        return null;
    }

    /// <summary>A kernel repeats its report dozens of times from the same address.</summary>
    private bool HasReturnPath(Action<byte[]> reply) =>
        reply.Target is ReturnPath path && returnPaths.Any(known => path.Equals(known.Target));
}
