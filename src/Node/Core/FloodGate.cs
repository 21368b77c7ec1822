using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Lets a device's words of one kind, for which nobody waits, to the core at a pace that leaves time for deaths, here and at every voter (ADR 62).</summary>
/// <remarks>Not safe for threads.</remarks>
/// <param name="shed">Told of each word that is given up: the oldest that waits.</param>
internal sealed class FloodGate(EventKind kind, Action<ReportId> shed)
{
    /// <summary>So many pass at once after a quiet second; then one in each millisecond.</summary>
    internal const int Burst = 1000;

    /// <summary>So many may wait: about a minute.</summary>
    internal const int WaitingMax = 65_536;

    // Those that have waited go together, to share frames and an fsync; and no more, so that a slow loop takes fewer.
    private const int TurnMax = 32;
    private static readonly TimeSpan Each = TimeSpan.FromMilliseconds(1);

    private readonly Queue<Input.Raised> waiting = new();
    private Instant spentUntil;

    /// <summary>When <see cref="Take"/> has more.</summary>
    public Instant NextTurn => waiting.Count == 0 ? Instant.Never : spentUntil + (Each * TurnMax);

    /// <returns>False: it passes now.</returns>
    public bool TryHold(Instant now, Input.Raised report)
    {
        if (report.Device is null || report.Report.Event.Kind != kind || (waiting.Count == 0 && TrySpend(now, 1)))
        {
            return false;
        }

        // Without its device: nothing is answered there, and by its turn its msgid may be a panic's (D2).
        waiting.Enqueue(report with { Device = null });
        Keep(WaitingMax);
        return true;
    }

    /// <summary>Those whose turn it is, in their order.</summary>
    public Input.Raised[] Take(Instant now) => waiting.Count > 0 && TrySpend(now, TurnMax) ? Dequeue(TurnMax) : [];

    /// <summary>At an end: the newest, for the outbox.</summary>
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
