using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7, D1 to D3, their other half: a record is given up as overtaken only where its ack could reach somebody else.</summary>
/// <remarks>One that its device has shown again, after it was opened anew or to another process, has a waiter who can be let go.</remarks>
internal sealed class OwedReleases : IOracle
{
    // What the process before may have acked is shown no more after that.
    private static readonly TimeSpan CopiesEnd = TimeSpan.FromSeconds(1.5);

    private readonly ProcessTable<Reader> readers = new(static _ => new Reader());

    public string Name => "S7";

    public Topic Sees => Topic.Taken | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (readers.See(sighting) is not { } here)
        {
            return null;
        }

        if (sighting is Sighting.Took took)
        {
            here.Take(took);
        }

        return
            sighting
                is Sighting.Decided
                {
                    Effect: Effect.Note
                    {
                        Diagnostic: DiagnosticEvent.ReleaseDone
                        {
                            Outcome: ReleaseOutcome.Overtaken,
                            Report: var reportId
                        }
                    }
                }
            && here.IsOwed(reportId)
            ? $"{sighting.Node} gives {reportId} up as overtaken, which is the last that its device has shown under that number"
            : null;
    }

    private sealed class Reader
    {
        private readonly Dictionary<ReportId, Instant> firstRead = [];
        private readonly Dictionary<(int Source, ulong Msgid), ReportId?> waiterByMsgid = [];
        private Instant? runsSince;
        private Instant wake = Instant.Never;
        private Instant pausedUntil;
        private bool isReportedByRunner;

        public bool IsOwed(ReportId reportId) => !isReportedByRunner && waiterByMsgid.ContainsValue(reportId);

        public void Take(Sighting.Took took)
        {
            runsSince ??= took.Now;
            pausedUntil = took.Now - Hearing.StoodStill > wake ? took.Now : pausedUntil;
            wake = took.NextWake;
            isReportedByRunner = took.Input is Input.Released;
            if (took.Input is Input.DeviceReopened reopened)
            {
                Forget(reopened.Device.Source);
            }
            else if (took.Input is Input.Raised { Device: { } device, Report: var report })
            {
                firstRead.TryAdd(report.Id, took.Now);
                var waits =
                    !device.KeepsCopies
                    || report.RaisedAt >= runsSince
                    || took.Now - Instant.Max(firstRead[report.Id], pausedUntil) > CopiesEnd;
                waiterByMsgid[(device.Source, report.Id.High)] = waits ? report.Id : null;
            }
        }

        private void Forget(int source)
        {
            foreach (var number in waiterByMsgid.Keys.Where(number => number.Source == source).ToArray())
            {
                waiterByMsgid.Remove(number);
            }
        }
    }
}
