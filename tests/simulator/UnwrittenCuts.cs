using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator;

/// <summary>Cuts of one process's log that are on their way to its disk, which has more than the log until then.</summary>
internal sealed class UnwrittenCuts
{
    private readonly List<LogIndex> cuts = [];
    private Entry? appendedSince;

    public void NoteDecided(DiskWrite write)
    {
        if (write.TruncateFrom is { } from)
        {
            cuts.Add(from);
            appendedSince = null;
        }

        appendedSince = write.Append is [.., var last] ? last : appendedSince;
    }

    public void NoteStored(DiskWrite write)
    {
        if (write.TruncateFrom is { } from)
        {
            cuts.Remove(from);
        }
    }

    /// <summary>How far the log reaches at least.</summary>
    public (Term Term, LogIndex Index) EndOf(DiskImage disk)
    {
        if (cuts.Count > 0 && appendedSince is { } last)
        {
            return (last.Term, last.Index);
        }

        var end = cuts.Select(static from => new LogIndex(from.Value - 1)).Append(disk.LastIndex).Min();
        return (disk.Find(end)?.Term ?? disk.Snapshot?.LastTerm ?? default, end);
    }
}
