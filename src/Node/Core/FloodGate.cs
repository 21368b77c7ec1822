using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>
/// Rate-limits device reports of one kind for which no kernel waits, such as a storm of memory errors. This leaves time for panic reports,
/// on this node and on every voter.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
/// <param name="shed">Called for each dropped report. The oldest is dropped first.</param>
internal sealed class FloodGate(EventKind kind, Action<ReportId> shed)
{
    /// <summary>This many reports pass at once after a quiet second. After that, one passes per millisecond.</summary>
    internal const int Burst = 1000;

    /// <summary>About a minute's worth of reports.</summary>
    internal const int WaitingMax = 65_536;

    // Queued reports are released in batches, to share frames and an fsync. A turn releases only one batch, so a slow loop takes fewer.
    private const int TurnMax = 32;
    private static readonly TimeSpan Each = TimeSpan.FromMilliseconds(1);

    private readonly Queue<Input.Raised> waiting = new();
    private Instant spentUntil;

    /// <summary>When <see cref="Take"/> can release the next batch.</summary>
    public Instant NextTurn => waiting.Count == 0 ? Instant.Never : spentUntil + (Each * TurnMax);

    /// <summary>Queues the report if it exceeds the rate limit. Returns false if it may pass now.</summary>
    public bool TryHold(Instant now, Input.Raised report)
    {
        if (report.Device is null || report.Report.Event.Kind != kind || (waiting.Count == 0 && TrySpend(now, 1)))
        {
            return false;
        }

        // Drop the device, so that no ack is written to it. Nobody waits for one, and by the time the report is released its msgid may
        // belong to a panic (D2).
        waiting.Enqueue(report with { Device = null });
        Keep(WaitingMax);
        return true;
    }

    /// <summary>Returns the next batch in arrival order, or nothing if it is not due yet.</summary>
    public Input.Raised[] Take(Instant now) => waiting.Count > 0 && TrySpend(now, TurnMax) ? Dequeue(TurnMax) : [];

    /// <summary>At shutdown, returns the newest reports so that they can be stored in the outbox.</summary>
    public Input.Raised[] TakeLast()
    {
        Keep(Burst);
        return Dequeue(Burst);
    }

    private bool TrySpend(Instant now, int count)
    {
        var until = Instant.Max(spentUntil, now - (Each * Burst)) + (Each * count);
        spentUntil = until <= now ? until : spentUntil;
        return until <= now;
    }

    private Input.Raised[] Dequeue(int countMax) =>
        [.. Enumerable.Range(0, Math.Min(countMax, waiting.Count)).Select(_ => waiting.Dequeue())];

    private void Keep(int count)
    {
        while (waiting.Count > count)
        {
            shed(waiting.Dequeue().Report.Id);
        }
    }
}
