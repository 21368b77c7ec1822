namespace ClusterRas.Protocol;

/// <summary>Withholds the ack from device records that were raised before this process started (D3).</summary>
/// <remarks>
/// sysSentry's kernel leaves one copy of a record behind after its ack. The previous process may have sent that ack, and a second one
/// would release a later event. So copies are not acked during a delay of <see cref="ReporterMachine.CopyWithin"/>. A kernel that still
/// waits keeps repeating the record, so a copy that comes after the delay is safe to ack.
/// </remarks>
internal sealed class OlderRecords(Instant startedAt)
{
    private readonly Dictionary<(int Source, ReportId Report), Instant> withheldUntil = [];

    /// <summary>Whether this copy must not be acked. The delay starts with the first copy that is read.</summary>
    public bool IsWithheld(Instant now, Report report, DeviceRef? device) =>
        device is { KeepsCopies: true, Source: var source }
        && report.RaisedAt < startedAt
        && (
            withheldUntil.TryAdd((source, report.Id), now + ReporterMachine.CopyWithin)
            || now <= withheldUntil[(source, report.Id)]
        );

    /// <summary>Restarts the delay, because a leftover copy may have stayed unread for as long as the device was closed.</summary>
    public void OnDeviceReopened(Instant now, DeviceRef device)
    {
        foreach (var record in withheldUntil.Keys.Where(record => record.Source == device.Source).ToArray())
        {
            withheldUntil[record] = now + ReporterMachine.CopyWithin;
        }
    }

    /// <summary>Extends the delay by a pause of this process, during which a leftover copy may have stayed unread.</summary>
    public void OnPaused(TimeSpan sinceLastStep)
    {
        foreach (var (report, until) in withheldUntil.ToArray())
        {
            withheldUntil[report] = until + sinceLastStep;
        }
    }
}
