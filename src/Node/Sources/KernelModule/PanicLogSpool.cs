using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>What kernels have sent beside their reports, by event, until it is attached. Only this index is in memory. Thread-safe.</summary>
internal sealed class PanicLogSpool(DatagramSpool files, BootKeyCache keys, EvidenceCounters counters)
{
    private const int EventsPerNodeMax = 4;

    private readonly Lock gate = new();
    private readonly Dictionary<KernelEventId, SpooledEvent> events = [];
    private readonly Dictionary<NodeId, int> eventsOfNode = [];
    private readonly Channel<SpooledEvent> pending = Channel.CreateUnbounded<SpooledEvent>();
    private volatile bool isLoaded;

    /// <summary>Each event once. The reader returns it with <see cref="Finish"/> or <see cref="PutBack"/>.</summary>
    public ChannelReader<SpooledEvent> Pending => pending.Reader;

    public bool IsLoaded => isLoaded;

    /// <summary>Takes a verified piece of a log, or a report that says why its kernel does not wait. It never waits for the disk.</summary>
    public void Add(ReadOnlySpan<byte> datagram, byte[] bootKey, Instant at)
    {
        lock (gate)
        {
            if (Find(KernelDatagram.ReadEvent(datagram), bootKey, at, unixMs: null) is { } item)
            {
                Keep(item, datagram, restored: null);
            }
        }
    }

    /// <summary>Takes over what an earlier process has left, once. It waits for the disk.</summary>
    public void Load()
    {
        try
        {
            if (!isLoaded)
            {
                files.Load(Restore);
            }
        }
        finally
        {
            isLoaded = true;
        }
    }

    /// <summary>The pieces that can still be read and verified. It may wait for the disk.</summary>
    public PanicLog Read(SpooledEvent item)
    {
        SpoolPlace[] places;
        lock (gate)
        {
            places = [.. item.Pieces];
        }

        var log = new PanicLog(item.Id.Nonce, item.LogLength, item.BootKey);
        files.Read(places, datagram =>
        {
            if (
                LogPiece.Parse(datagram) is null
                || !BootKeyCache.IsSigned(datagram, item.BootKey)
                || !log.Add(datagram)
            )
            {
                item.LossReason = ", because the server could not read its spool";
                Count("unreadable");
            }
        });
        return log;
    }

    public bool HasWholeLog(KernelEventId id)
    {
        lock (gate)
        {
            return events.GetValueOrDefault(id) is { LogLength: > 0, Missing: 0 };
        }
    }

    /// <summary>How many datagrams of an event have come. A <see cref="Read"/> that follows has them all.</summary>
    public int ArrivalsOf(SpooledEvent item)
    {
        lock (gate)
        {
            return item.Arrivals;
        }
    }

    /// <summary>Deletes an event, unless more of it has come meanwhile.</summary>
    /// <param name="arrivals">From <see cref="ArrivalsOf"/>.</param>
    public void Finish(SpooledEvent item, int arrivals)
    {
        lock (gate)
        {
            if (item.Arrivals != arrivals)
            {
                PutBack(item);
                return;
            }

            events.Remove(item.Id);
            if (--eventsOfNode[item.Id.Node] == 0)
            {
                eventsOfNode.Remove(item.Id.Node);
            }

            files.Release([.. item.Pieces, item.Report]);
        }
    }

    public void PutBack(SpooledEvent item) => pending.Writer.TryWrite(item);

    private bool Restore(ReadOnlySpan<byte> datagram, long unixMs, SpoolPlace place)
    {
        if (
            (LogPiece.Parse(datagram)?.Event ?? KernelDatagram.Parse(datagram)?.Event) is not { } id
            || keys.KeyOf(datagram, id.Node, id.Boot) is not { } key
        )
        {
            Count("unreadable");
            return false;
        }

        lock (gate)
        {
            if (Find(id, key, MonotonicClock.Now, unixMs) is not { } item)
            {
                return false;
            }

            (item.IsRestored, item.LossReason) = (true, " before the server restarted");
            return Keep(item, datagram, place);
        }
    }

    private SpooledEvent? Find(KernelEventId id, byte[] bootKey, Instant at, long? unixMs)
    {
        if (!events.TryGetValue(id, out var item))
        {
            var count = eventsOfNode.GetValueOrDefault(id.Node);
            if (count >= EventsPerNodeMax)
            {
                Count("overflow");
                return null;
            }

            events.Add(id, item = new(id, bootKey, unixMs ?? ClusterTime.UnixMs) { ChangedAt = at });
            eventsOfNode[id.Node] = count + 1;
            PutBack(item);
        }

        item.Arrivals++;
        item.ChangedAt = Instant.Max(item.ChangedAt, at);
        return item;
    }

    /// <param name="restored">Where the datagram already is.</param>
    /// <returns>It is new, and has a place.</returns>
    private bool Keep(SpooledEvent item, ReadOnlySpan<byte> datagram, SpoolPlace? restored) =>
        LogPiece.Parse(datagram) is { } piece
            ? KeepPiece(item, piece, datagram, restored)
            : KeepReason(item, datagram, restored);

    private bool KeepReason(SpooledEvent item, ReadOnlySpan<byte> datagram, SpoolPlace? restored)
    {
        if (item.Reason != NoWaitReason.None || KernelDatagram.Parse(datagram) is not { } report)
        {
            return false;
        }

        item.Reason = report.Reason;
        item.Report = restored ?? Append(item, datagram, SpoolPriority.High) ?? default;
        return item.Report != default;
    }

    private bool KeepPiece(SpooledEvent item, LogPiece piece, ReadOnlySpan<byte> datagram, SpoolPlace? restored)
    {
        if (item.LogLength == 0)
        {
            (item.Pieces, item.Missing, item.LogLength) = (new SpoolPlace[piece.Count], piece.Count, piece.LogLength);
        }

        if (piece.LogLength != item.LogLength || item.Pieces[piece.Index] != default)
        {
            Count("repeated");
            return false;
        }

        // The stack trace is in the tail.
        if (
            (restored ?? Append(item, datagram, piece.IsInTail ? SpoolPriority.High : SpoolPriority.Low))
            is not { } place
        )
        {
            item.LossReason = $", because {files.Refusal}";
            Count("overflow");
            return false;
        }

        item.Pieces[piece.Index] = place;
        item.Missing--;
        Count(restored is null ? "pieces" : "restored");
        return true;
    }

    /// <summary>Members are few, and always have room.</summary>
    private SpoolPlace? Append(SpooledEvent item, ReadOnlySpan<byte> datagram, SpoolPriority priority) =>
        files.Append(datagram, item.UnixMs, item.Id.Node.IsAgent ? priority : SpoolPriority.Always);

    private void Count(string what) => counters.Add(AttachmentSources.KernelModule, what);
}
