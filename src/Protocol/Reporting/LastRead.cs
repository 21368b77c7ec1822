using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>
/// The last report that each sysSentry device delivered with each msgid, the kernel's number for a record (<c>ReportId.High</c>).
/// The driver matches acks by msgid alone, so an ack for an older report would release the waiter of the newer one (D2).
/// </summary>
internal sealed class LastRead
{
    private readonly Dictionary<(int Source, ulong Msgid), ReportId> reports = [];

    // How many known reports have each msgid; see Forget.
    private readonly Dictionary<(int Source, ulong Msgid), int> cases = [];

    public void Note(DeviceRef device, ReportId reportId) => reports[(device.Source, reportId.High)] = reportId;

    /// <summary>Whether the device has since delivered a different report with the same msgid.</summary>
    public bool HasAnotherThan(ReportCase known) =>
        known.Device is { } device
        && reports.TryGetValue((device.Source, known.Report.Id.High), out var last)
        && last != known.Report.Id;

    /// <summary>
    /// Forgets a report. The entry for its msgid stays while any other report with that msgid is known, because an older one would
    /// otherwise look safe to ack again.
    /// </summary>
    public void Forget(ReportCase known)
    {
        if (known.ReadFrom is { } source && Count(source, known, -1) == 0)
        {
            reports.Remove((source, known.Report.Id.High));
        }
    }

    /// <summary>Forgets a report that was read but not kept, unless a known report has the same msgid.</summary>
    public void Discard(DeviceRef device, ReportId reportId)
    {
        var key = (device.Source, reportId.High);
        if (!cases.ContainsKey(key))
        {
            reports.Remove(key);
        }
    }

    /// <summary>Sets <see cref="ReportCase.ReadFrom"/>, unless the source is null.</summary>
    public void NoteSource(ReportCase known, int? source)
    {
        if (source is { } now && known.ReadFrom != now)
        {
            if (known.ReadFrom is { } before)
            {
                Count(before, known, -1);
            }

            known.ReadFrom = now;
            Count(now, known, 1);
        }
    }

    private int Count(int source, ReportCase known, int change)
    {
        var key = (source, known.Report.Id.High);
        var count = cases.GetValueOrDefault(key) + change;
        if (count > 0)
        {
            cases[key] = count;
        }
        else
        {
            cases.Remove(key);
        }

        return Math.Max(count, 0);
    }
}
