using ClusterRas.Evidence.Bmc;

namespace ClusterRas.Evidence.Power;

/// <summary>Finds a restart by somebody else in a BMC's event log, because firmware can start for minutes in silence.</summary>
internal static class RestartWatch
{
    // Below it, a timestamp counts from the BMC's own start.
    private const long FirstDate = 0x20000000;

    /// <summary>The newest restart, unless it is known to be older than the delay; null: none.</summary>
    /// <param name="before">Where the log ended while the node ran; null: unknown.</param>
    /// <param name="clock">The BMC's clock now.</param>
    public static SelRecord? Find(List<SelRecord> records, SelPosition? before, long clock, TimeSpan delay)
    {
        var known = before?.IndexIn(records) ?? -1;
        if (SelCauses.LastRestartOf(records[(known + 1)..]) is not { } restart)
        {
            return null;
        }

        var isOld =
            restart.Time is { } time && time < FirstDate == clock < FirstDate && clock - time >= delay.TotalSeconds;
        return isOld ? null : restart;
    }
}
