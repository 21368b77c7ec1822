using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Reports whose sender still waits. A new core finds them in the outbox, but acks one only if it is submitted again.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class UnackedReports
{
    /// <summary>Beyond this the oldest is forgotten: after a restart it is still delivered, but may not be acked.</summary>
    private const int TrackedMax = 4096;

    private readonly Queue<Input.Raised> reports = new();

    // A released report stays listed until its window ends, so that a late copy does not lead to a second ack.
    private readonly Dictionary<ReportId, bool> isReleased = [];

    public void Note(Input input, Instant now)
    {
        // A sysSentry driver (KeepsCopies) repeats its records itself.
        if (
            input
                is Input.Raised
                {
                    Report: { WindowEnds: not null, Event.Waiter: not Waiter.Nobody },
                    Device: not { KeepsCopies: true }
                } raised
            && isReleased.TryAdd(raised.Report.Id, false)
        )
        {
            reports.Enqueue(raised);
        }
        else if (input is Input.Released released && isReleased.ContainsKey(released.Report))
        {
            isReleased[released.Report] = true;
        }

        while (reports.TryPeek(out var oldest) && (reports.Count > TrackedMax || now >= oldest.Report.WindowOverAt))
        {
            isReleased.Remove(reports.Dequeue().Report.Id);
        }
    }

    /// <summary>Those whose window is open, oldest first.</summary>
    public List<Input.Raised> At(Instant now) =>
        [.. reports.Where(raised => !isReleased[raised.Report.Id] && now < raised.Report.WindowOverAt)];
}
