namespace ClusterRas.Protocol;

/// <summary>Records of a device that are older than this process. The one before may have acked them, and what its kernel had shown by then, or leaves behind, is read here.</summary>
/// <remarks>To ack that would release a later event (D3). A kernel that waits yet shows another copy.</remarks>
internal sealed class OlderRecords(Instant startedAt)
{
    private readonly Dictionary<(int Source, ReportId Report), Instant> withheldUntil = [];

    /// <summary>A copy is read; true: it is not to be acked.</summary>
    public bool IsWithheld(Instant now, Report report, DeviceRef? device) =>
        device is { KeepsCopies: true, Source: var source }
        && report.RaisedAt < startedAt
        && (
            withheldUntil.TryAdd((source, report.Id), now + ReporterMachine.CopyWithin)
            || now <= withheldUntil[(source, report.Id)]
        );

    /// <summary>A device was closed, nobody knows for how long: what is read now may have been shown meanwhile.</summary>
    public void OnDeviceReopened(Instant now, DeviceRef device)
    {
        foreach (var record in withheldUntil.Keys.Where(record => record.Source == device.Source).ToArray())
        {
            withheldUntil[record] = now + ReporterMachine.CopyWithin;
        }
    }

    /// <summary>This process stood still: what it reads now may have been shown at any time since its last step.</summary>
    public void OnPaused(TimeSpan sinceLastStep)
    {
        foreach (var (report, until) in withheldUntil.ToArray())
        {
            withheldUntil[report] = until + sinceLastStep;
        }
    }
}
