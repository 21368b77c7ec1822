using Microsoft.Win32.SafeHandles;
using static ClusterRas.Node.Sources.KernelModule.SpoolSegment;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>What a spool that is filling up refuses first.</summary>
internal enum SpoolPriority
{
    /// <summary>Refused beyond three quarters of a limit.</summary>
    Low,

    /// <summary>Refused at a limit.</summary>
    High,

    /// <summary>Never refused. The caller bounds these.</summary>
    Always,
}

/// <summary>Keeps datagrams in files until they are released. Thread-safe.</summary>
/// <remarks>An append only copies to memory, and one thread writes behind it. What the disk does not take is read from memory.</remarks>
internal sealed class DatagramSpool(string directory, PanicLogBudget budget)
{
    private const int SpareBuffersMax = 4;

    private static readonly TimeSpan WriteEvery = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan RetryEvery = TimeSpan.FromSeconds(1);

    private readonly object gate = new();
    private readonly List<SpoolSegment> buffered = [];
    private readonly Queue<SpoolSegment> obsolete = new();
    private readonly Stack<NativeBuffer> spare = new();
    private SpoolSegment? writing;
    private int segmentCount;
    private bool isWriterIdle;
    private volatile string? writeError;
    private volatile string? loadError;

    public delegate void Reader(ReadOnlySpan<byte> datagram);

    /// <returns>The datagram is kept, and its place will be released.</returns>
    public delegate bool Restorer(ReadOnlySpan<byte> datagram, long unixMs, SpoolPlace place);

    /// <summary>Why the files cannot be written, or could not be loaded; null: all is well.</summary>
    public string? Problem => writeError ?? loadError;

    /// <summary>Why datagrams are refused, for the incident that loses them.</summary>
    public string Refusal
    {
        get
        {
            lock (gate)
            {
                return IsWithin(segmentCount + 1, budget.Spool, SpoolPriority.Low)
                    ? "the server's disk was full, failing or too slow"
                    : "the server's spool was full";
            }
        }
    }

    /// <summary>Never waits for the disk. Null: there is no room.</summary>
    public SpoolPlace? Append(ReadOnlySpan<byte> datagram, long unixMs, SpoolPriority priority)
    {
        lock (gate)
        {
            var segment = buffered is [.., { Filled: < SlotCount, Used: > 0 } last] ? last : null;
            var added = segment is null ? 1 : 0;
            if (
                !IsWithin(segmentCount + added, budget.Spool, priority)
                || !IsWithin(buffered.Count + added, budget.Unwritten, priority)
            )
            {
                return null;
            }

            if (segment is null)
            {
                segment = new(Path.Combine(directory, $"{Guid.CreateVersion7():N}{Extension}"))
                {
                    Buffer = spare.TryPop(out var buffer) ? buffer : new(Length),
                };
                buffered.Add(segment);
                segmentCount++;
            }

            Encode(segment.Buffer!.Span[(segment.Filled * SlotLength)..], datagram, unixMs);
            segment.Used++;
            WakeWriter();
            return new(segment, segment.Filled++);
        }
    }

    /// <summary>Passes on what these places hold, unverified, or nothing for one that cannot be read. It may wait for the disk.</summary>
    public void Read(ReadOnlySpan<SpoolPlace> places, Reader take)
    {
        Span<byte> slot = stackalloc byte[SlotLength];
        (SpoolSegment? Segment, SafeFileHandle? File) open = default;
        try
        {
            foreach (var (segment, index) in places)
            {
                if (segment is not null)
                {
                    var length = TryCopy(segment, index, slot) ? SlotLength : ReadFile(segment, index, slot);
                    take(Decode(slot[..length], out _));
                }
            }
        }
        finally
        {
            open.File?.Dispose();
        }

        int ReadFile(SpoolSegment segment, int index, Span<byte> into)
        {
            try
            {
                if (open.Segment != segment)
                {
                    var file = segment.OpenRead();
                    open.File?.Dispose();
                    open = (segment, file);
                }

                return RandomAccess.Read(open.File!, into, (long)index * SlotLength);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                return 0;
            }
        }
    }

    /// <summary>A file is deleted once all its places are released.</summary>
    public void Release(ReadOnlySpan<SpoolPlace> places)
    {
        lock (gate)
        {
            foreach (var (segment, _) in places)
            {
                if (segment is not null && --segment.Used == 0)
                {
                    segmentCount--;
                    if (segment.HasFile)
                    {
                        obsolete.Enqueue(segment);
                    }

                    FreeBuffer(segment);
                    WakeWriter();
                }
            }
        }
    }

    /// <summary>Offers what an earlier process has left. Call it once, before <see cref="Write"/>.</summary>
    public void Load(Restorer restore)
    {
        string[] paths = [];
        if (Directory.Exists(directory))
        {
            loadError = Try(() => paths = Directory.GetFiles(directory, "*" + Extension));
        }

        var content = new byte[paths.Length > 0 ? Length : 0];
        foreach (var path in paths.Order(StringComparer.Ordinal))
        {
            loadError = Try(() => Load(new(path) { HasFile = true }, content, restore)) ?? loadError;
        }
    }

    /// <summary>Writes and deletes files until cancelled.</summary>
    public void Write(CancellationToken stop)
    {
        using var stopping = stop.Register(() =>
        {
            lock (gate)
            {
                WakeWriter();
            }
        });
        while (!stop.IsCancellationRequested)
        {
            writeError = Flush();
            stop.WaitHandle.WaitOne(writeError is null ? WriteEvery : RetryEvery);
            lock (gate)
            {
                isWriterIdle = writeError is null && obsolete.Count == 0 && Unwritten() is null;
                if (isWriterIdle && !stop.IsCancellationRequested)
                {
                    Monitor.Wait(gate);
                }
            }
        }
    }

    /// <summary>Brings the files up to date. Only one thread may call it.</summary>
    /// <returns>Why it failed; null: it did not.</returns>
    public string? Flush()
    {
        while (true)
        {
            SpoolSegment? gone;
            lock (gate)
            {
                obsolete.TryDequeue(out gone);
            }

            if (gone is not null)
            {
                // A file that stays is loaded after the next start, and deleted then.
                _ = Try(() => File.Delete(gone.Path));
            }

            var isBehind = false;
            if (Try(() => isBehind = WriteNext()) is { } error && gone is null)
            {
                return error;
            }

            if (!isBehind && gone is null)
            {
                return null;
            }
        }
    }

    private static bool IsWithin(int segments, long limit, SpoolPriority priority) =>
        priority == SpoolPriority.Always
        || (long)segments * Length <= (priority == SpoolPriority.Low ? limit / 4 * 3 : limit);

    private static string? Try(Action io)
    {
        try
        {
            io();
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }

    private void Load(SpoolSegment segment, byte[] content, Restorer restore)
    {
        using var file = segment.OpenRead();
        var length = RandomAccess.Read(file, content, 0);

        // All slots count as used until they have been offered, so that the file outlasts this loop.
        var unused = new List<SpoolPlace> { new(segment, SlotCount) };
        var count = (length + SlotLength - 1) / SlotLength;
        lock (gate)
        {
            segment.Used = count + 1;
            segmentCount++;
        }

        for (var index = 0; index < count; index++)
        {
            var slot = content.AsSpan((index * SlotLength)..Math.Min(length, (index + 1) * SlotLength));
            if (!restore(Decode(slot, out var unixMs), unixMs, new(segment, index)))
            {
                unused.Add(new(segment, index));
            }
        }

        Release([.. unused]);
    }

    private bool TryCopy(SpoolSegment segment, int index, Span<byte> slot)
    {
        lock (gate)
        {
            segment.Buffer?.Span.Slice(index * SlotLength, SlotLength).CopyTo(slot);
            return segment.Buffer is not null;
        }
    }

    private SpoolSegment? Unwritten() => buffered.Find(static segment => segment.Written < segment.Filled);

    /// <returns>It has completed a file, so more may be waiting.</returns>
    private bool WriteNext()
    {
        SpoolSegment? segment;
        int filled;
        bool isLarge;
        lock (gate)
        {
            if ((writing = segment = Unwritten()) is null)
            {
                return false;
            }

            (filled, segment!.HasFile) = (segment.Filled, true);
            isLarge = (long)segmentCount * Length > budget.PageCache;
        }

        var written = segment.Written;
        try
        {
            if (written == 0)
            {
                RequireRoom();
            }

            var slots = segment.Buffer!.Span[(written * SlotLength)..(filled * SlotLength)];
            segment.Write(slots, written, startsWriteback: isLarge && filled == SlotCount);
            written = filled;
            return filled == SlotCount;
        }
        finally
        {
            lock (gate)
            {
                (writing, segment.Written) = (null, written);
                if (segment.Used == 0 || written == SlotCount)
                {
                    FreeBuffer(segment);
                }
            }
        }
    }

    private void RequireRoom()
    {
        if (!OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(directory, Files.AtomicFile.OwnerOnly | UnixFileMode.UserExecute);
        }

        // ramfs reports no size.
        if (new DriveInfo(directory) is { TotalSize: > 0 } drive && drive.AvailableFreeSpace < budget.DiskReserve)
        {
            throw new IOException($"{directory} has less than {budget.DiskReserve >> 20} MiB free");
        }
    }

    private void FreeBuffer(SpoolSegment segment)
    {
        if (segment != writing && segment.Buffer is { } buffer)
        {
            segment.Buffer = null;
            buffered.Remove(segment);
            spare.Push(buffer);
        }

        while (spare.Count > (segmentCount == 0 ? 0 : SpareBuffersMax))
        {
            spare.Pop().Dispose();
        }
    }

    private void WakeWriter()
    {
        if (isWriterIdle)
        {
            isWriterIdle = false;
            Monitor.Pulse(gate);
        }
    }
}
