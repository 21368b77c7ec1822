using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources;

/// <summary>A record that may still be answered.</summary>
/// <param name="Report">The word made of its first copy, whose window is the one that counts.</param>
/// <param name="Bytes">The 88 bytes as read, which the answer repeats.</param>
internal sealed record HeldRecord(Report Report, byte[] Bytes)
{
    /// <summary>What its last copy says.</summary>
    public EventReport Last { get; init; } = Report.Event;

    /// <summary>Its copies are about one victim.</summary>
    /// <remarks>
    /// A dying node speaks once for each of its DIEs, whose addresses differ, and its kernel has one CNA: where the first
    /// rail breaks, the next copy names the second DIE.
    /// </remarks>
    public bool IsOfOneVictim =>
        Last.VictimCna == Report.Event.VictimCna
        && (Last.VictimCna is not null || Last.VictimEid == Report.Event.VictimEid);
}

/// <summary>The last record read with each msgid, for a kernel matches answers by that number alone (D2).</summary>
/// <remarks>Not safe for threads.</remarks>
internal sealed class HeldRecords(int limit)
{
    private readonly OrderedDictionary<ulong, HeldRecord> byMsgid = [];

    /// <summary>Forgets everything: the descriptor is gone (D1).</summary>
    public void Clear() => byMsgid.Clear();

    /// <summary>A record was read, whether or not it is raised: from now on its msgid means this one.</summary>
    public void Remember(Report report, ReadOnlySpan<byte> bytes)
    {
        var msgid = report.Id.High;
        if (byMsgid.TryGetValue(msgid, out var held) && held.Report.Id == report.Id)
        {
            byMsgid[msgid] = held with { Last = report.Event };
            return;
        }

        byMsgid.Remove(msgid);
        if (byMsgid.Count >= limit)
        {
            byMsgid.RemoveAt(LeastMissed(report.RaisedAt));
        }

        byMsgid.Add(msgid, new HeldRecord(report, bytes.ToArray()));
    }

    /// <summary>The record to answer, if an answer would reach it and nothing else.</summary>
    /// <returns>Null: another event has the number now, or the record was pushed out by newer ones.</returns>
    public HeldRecord? Find(ReportId report) =>
        byMsgid.TryGetValue(report.High, out var held) && held.Report.Id == report && held.IsOfOneVictim ? held : null;

    /// <summary>The oldest for which nobody waits; else the oldest that is no last word; else the oldest.</summary>
    private int LeastMissed(Instant now)
    {
        int? noted = null;
        for (var at = 0; at < byMsgid.Count; at++)
        {
            var old = byMsgid.GetAt(at).Value.Report;
            if (old.Event.Waiter == Waiter.Nobody || old.WindowEnds <= now)
            {
                return at;
            }

            noted ??= old.Event.Kind.IsOnlyNoted() ? at : null;
        }

        return noted ?? 0;
    }
}
