using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>This witness's exchange with one kernel about one event: it resends the ack until the kernel confirms it.</summary>
internal sealed class KernelExchange(KernelDatagram first, byte[] bootKey, Report report)
{
    private const int ReturnPathsMax = 4;

    private readonly HashSet<int> sequences = [];
    private readonly Queue<Action<byte[]>> returnPaths = [];
    private byte[]? ack;
    private bool isConfirmed;

    /// <summary>The event.</summary>
    public KernelEventId Event => first.Event;

    /// <summary>What the core was given.</summary>
    public Report Report => report;

    /// <summary>The cluster has answered, and the core waits to hear whether the kernel got the ack.</summary>
    public bool IsAcking => ack is not null;

    /// <summary>The witness has forgotten it.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Takes a verified datagram of this event; false: it is a replay.</summary>
    public bool Take(KernelDatagram datagram, Action<byte[]> reply)
    {
        if (!sequences.Add(datagram.Sequence))
        {
            return false;
        }

        isConfirmed |= datagram.Type == DatagramType.Receipt;
        returnPaths.Enqueue(reply);
        if (returnPaths.Count > ReturnPathsMax)
        {
            returnPaths.Dequeue();
        }

        return true;
    }

    /// <summary>The cluster lets the kernel continue.</summary>
    public void Release(IncidentId? incident) => ack = first.ToAck(incident?.Index.Value ?? 0).Sign(bootKey);

    /// <summary>Sends the ack if one is owed. Returns the outcome once, when it is known.</summary>
    public ReleaseOutcome? Advance(Instant now)
    {
        if (ack is null)
        {
            return null;
        }

        if (isConfirmed || now >= report.WindowOverAt)
        {
            ack = null;
            return isConfirmed ? ReleaseOutcome.Acked : ReleaseOutcome.Failed;
        }

        foreach (var reply in returnPaths)
        {
            reply(ack);
        }

        return null;
    }
}
