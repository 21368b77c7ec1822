namespace ClusterRas.Protocol;

/// <summary>Records of a device that are older than this process. The one before may have acked them, and what its kernel had shown by then, or leaves behind, is read here.</summary>
/// <remarks>To ack that would release a later event (D3). A kernel that waits yet shows another copy.</remarks>
internal sealed class OlderRecords(Instant startedAt)
{
    private readonly Dictionary<ReportId, Instant> withheldUntil = [];

    /// <summary>A copy is read; true: it is not to be acked.</summary>
    public bool IsWithheld(Instant now, Report report, DeviceRef? device) =>
        device is { KeepsCopies: true }
        && report.RaisedAt < startedAt
        && (withheldUntil.TryAdd(report.Id, now + ReporterMachine.CopyWithin) || now <= withheldUntil[report.Id]);

    /// <summary>This process stood still: what it reads now may have been shown at any time since its last step.</summary>
    public void OnPaused(TimeSpan sinceLastStep)
    {
        foreach (var (report, until) in withheldUntil.ToArray())
        {
            withheldUntil[report] = until + sinceLastStep;
        }
    }
}
