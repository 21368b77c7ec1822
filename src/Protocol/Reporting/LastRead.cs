using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Which word each device gave last under each msgid: an ack for an older one would let that one's waiter go (D2).</summary>
internal sealed class LastRead
{
    private readonly Dictionary<(int Source, ulong Msgid), ReportId> reports = [];
    private readonly Dictionary<(int Source, ulong Msgid), int> cases = [];

    public void Note(DeviceRef device, ReportId reportId) => reports[(device.Source, reportId.High)] = reportId;

    /// <summary>Another event has this word's msgid on its device now.</summary>
    public bool HasAnotherThan(ReportCase known) =>
        known.Device is { } device
        && reports.TryGetValue((device.Source, known.Report.Id.High), out var last)
        && last != known.Report.Id;

    /// <summary>The word is forgotten, and with the last one of its msgid what is known of that.</summary>
    /// <remarks>While others are known, an ack for one that was overtaken would reach what has overtaken it.</remarks>
    public void Forget(ReportCase known)
    {
        if (known.ReadFrom is { } source && Count(source, known, -1) == 0)
        {
            reports.Remove((source, known.Report.Id.High));
        }
    }

    /// <summary>Sets <see cref="ReportCase.ReadFrom"/>; null leaves it.</summary>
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
