using System.Globalization;

namespace ClusterRas.Storage;

/// <summary>Reports a disk operation of the ledger's thread that neither fails nor finishes. Thread-safe.</summary>
/// <remarks>It counts timer ticks within one operation. Neither a long queue nor a pause of the whole process is therefore a hang.</remarks>
/// <param name="stalled">Called once per hang, and never after the call that ends it has returned.</param>
/// <param name="wake">Called when <see cref="IsProbeDue"/> turns true.</param>
internal sealed class HangWatch(TimeSpan hungAfter, Action<string> stalled, Action wake)
{
    internal const int TicksToHang = 15;
    internal const int TicksToProbe = 10;

    private readonly Lock gate = new();
    private bool isBusy;
    private int ticks;
    private string? reported;

    public TimeSpan TickInterval => hungAfter / TicksToHang;

    /// <summary>The ledger has been idle for so long that only a test write can show that its disk works.</summary>
    public bool IsProbeDue
    {
        get
        {
            lock (gate)
            {
                return !isBusy && ticks >= TicksToProbe;
            }
        }
    }

    /// <summary>An operation starts, which ends the one before it.</summary>
    /// <returns>As <see cref="End"/>.</returns>
    public string? Begin() => Restart(busy: true);

    /// <returns>The stall that was reported for the operation, and that the caller must now end; null: it was in time.</returns>
    public string? End() => Restart(busy: false);

    public void Tick()
    {
        lock (gate)
        {
            ticks++;
            if (isBusy && ticks == TicksToHang)
            {
                reported = string.Create(
                    CultureInfo.InvariantCulture,
                    $"its disk hangs, and has not finished a write in {hungAfter.TotalSeconds} s"
                );
                stalled(reported);
            }
            else if (!isBusy && ticks == TicksToProbe)
            {
                wake();
            }
        }
    }

    private string? Restart(bool busy)
    {
        lock (gate)
        {
            var stall = reported;
            (isBusy, ticks, reported) = (busy, 0, null);
            return stall;
        }
    }
}
