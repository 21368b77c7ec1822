using System.Buffers.Binary;
using System.Security.Cryptography;
using ClusterRas.Protocol;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;
using static System.FormattableString;

namespace ClusterRas.Etcd;

/// <summary>One cluster's keys in etcd: turns each <see cref="StoreRequest"/> into etcd requests.</summary>
/// <param name="cluster">The cluster's name in the topology.</param>
public sealed class EtcdLog(EtcdConnection etcd, string cluster, EtcdLogCodec codec)
{
    // Below etcd's defaults of 1.5 MiB and 128 operations. A server with lower limits lowers batchMax.
    private const int BatchBytesMax = 256 * 1024;
    private const int ChunkBytes = 32 * 1024;
    private const int PageKeys = 500;
    private const int ImportAttemptsMax = 5;
    private static readonly TimeSpan BulkTimeout = TimeSpan.FromSeconds(10);

    private int batchMax = 120;

    /// <summary>The common prefix of its keys.</summary>
    public string Directory { get; } = EtcdKeys.Cluster(etcd.Settings.Prefix, cluster);

    private ByteString HeadKey => field ??= Key("head");

    /// <summary>Carries out a request and returns its result.</summary>
    /// <exception cref="EtcdException">etcd failed, or holds unreadable data.</exception>
    public async Task<StoreEvent> ExecuteAsync(StoreRequest request, CancellationToken stop)
    {
        try
        {
            return request switch
            {
                StoreRequest.Read read => await ReadAsync(read, stop),
                StoreRequest.Swap swap => await SwapAsync(swap, stop),
                StoreRequest.Signal signal => await SignalAsync(signal.Value, stop),
                StoreRequest.Upload upload => new StoreEvent.Uploaded(await UploadAsync(upload.Snapshot, stop)),
            };
        }
        catch (InvalidDataException error)
        {
            throw Unreadable(error);
        }
    }

    /// <summary>Creates the cluster's log from a ledger. It appears in one transaction, or not at all.</summary>
    /// <returns>False: etcd already has another log under this name, which was not changed.</returns>
    public Task<bool> ImportAsync(ClusterId id, Term term, Snapshot whole, CancellationToken stop) =>
        ImportAsync(id, term, whole, replaced: default, stop);

    /// <param name="replaced">A cluster whose log may be overwritten, even while its master runs.</param>
    /// <inheritdoc cref="ImportAsync(ClusterId, Term, Snapshot, CancellationToken)"/>
    public async Task<bool> ImportAsync(
        ClusterId id,
        Term term,
        Snapshot whole,
        ClusterId replaced,
        CancellationToken stop
    )
    {
        var head = new StoreHead(id, 1, term, whole.LastIndex)
        {
            Snapshot = new(whole.LastIndex, Hash(codec.WriteSnapshot(whole))),
        };
        var request = new RangeRequest { Key = HeadKey };
        for (var attempt = 0; attempt < ImportAttemptsMax; attempt++)
        {
            if (!IsReplaceable(await ReadHeadAsync()))
            {
                break;
            }

            await UploadAsync(whole, stop);

            // Read again, because a running master keeps changing the head.
            var present = await ReadHeadAsync();
            if (IsReplaceable(present) && await SwapAsync(new(present, head, []), stop) is StoreEvent.Changed)
            {
                return true;
            }
        }

        // An earlier attempt may have succeeded without an answer.
        return (await etcd.RangeAsync(request, stop)).Kvs is [var found] && found.Value == StoreValues.Write(head);

        bool IsReplaceable(StoreHead? present) => present is null || present.Cluster == replaced;

        async Task<StoreHead?> ReadHeadAsync()
        {
            var reply = await etcd.RangeAsync(request, stop);
            try
            {
                return reply.Kvs is [var pair] ? StoreValues.ReadHead(pair) : null;
            }
            catch (InvalidDataException error)
            {
                throw Unreadable(error);
            }
        }
    }

    /// <summary>Passes on changes and signals from now on. It never resumes at a revision, so etcd may compact at any time.</summary>
    internal Task WatchAsync(Action<StoreEvent> post, CancellationToken stop) =>
        etcd.WatchAsync(
            new WatchCreateRequest
            {
                Key = Key(""),
                RangeEnd = Key("snapshot/"),
                Filters = { WatchCreateRequest.Types.FilterType.Nodelete },
            },
            response =>
            {
                if (response.Created || !TryPost(response, post))
                {
                    post(new StoreEvent.Missed());
                }
            },
            stop
        );

    private static UInt128 Hash(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(bytes));

    private static string Folder(StoreSnapshot snapshot) =>
        Invariant($"snapshot/{snapshot.LastIndex}-{snapshot.Hash:x}");

    private static RequestOp Put(ByteString key, ByteString value) =>
        new()
        {
            RequestPut = new() { Key = key, Value = value },
        };

    private static RequestOp Delete(ByteString from, ByteString end) =>
        new()
        {
            RequestDeleteRange = new() { Key = from, RangeEnd = end },
        };

    private EtcdException Unreadable(InvalidDataException error) =>
        new($"the log under {Directory} in etcd is damaged or from a newer release: {error.Message}");

    private ByteString Key(string name) => ByteString.CopyFromUtf8(Directory + name);

    private ByteString Key(LogIndex index) => Key(Invariant($"log/{index.Value:D19}"));

    // etcd keeps a transaction's events together and in order: the entries, then the head.
    private bool TryPost(WatchResponse response, Action<StoreEvent> post)
    {
        var entries = new List<KeyValue>();
        try
        {
            foreach (var pair in response.Events.Select(change => change.Kv))
            {
                if (pair.Key == HeadKey)
                {
                    var head = StoreValues.ReadHead(pair);
                    entries.RemoveAll(entry => entry.ModRevision != pair.ModRevision);
                    post(new StoreEvent.Changed(head, Entries(entries, first: null, head)));
                }
                else if (pair.Key.Span[Directory.Length..].StartsWith("log/"u8))
                {
                    entries.Add(pair);
                }
                else if (StoreValues.ReadSignal(pair) is { } signal)
                {
                    post(new StoreEvent.Signalled(signal));
                }
            }

            return true;
        }
        catch (InvalidDataException)
        {
            // The read that follows reports it.
            return false;
        }
    }

    /// <summary>Decodes entries, and checks that none is missing up to the head's last one.</summary>
    /// <param name="first">The index from which they were read; null: they may start anywhere.</param>
    private EquatableArray<Entry> Entries(List<KeyValue> pairs, LogIndex? first, StoreHead head)
    {
        EquatableArray<Entry> entries = [.. pairs.Select(pair => codec.ReadEntry(pair.Value.Memory))];
        var next = first ?? (entries.Count > 0 ? entries[0].Index : head.LastIndex.Next);
        foreach (var entry in entries)
        {
            next = entry.Previous.Value < next.Value ? entry.Index.Next : throw Missing();
        }

        return next.Value > head.LastIndex.Value ? entries : throw Missing();

        InvalidDataException Missing() => new(Invariant($"entry {next} is missing"));
    }

    private async Task<StoreEvent> ReadAsync(StoreRequest.Read read, CancellationToken stop)
    {
        EquatableArray<StoreSignal> signals = [];
        if (read.WithSignals)
        {
            var all = await etcd.RangeAsync(EtcdKeys.Under(Directory + "alive/"), stop);
            signals = [.. all.Kvs.Select(StoreValues.ReadSignal).OfType<StoreSignal>()];
        }

        var found = await etcd.RangeAsync(new() { Key = HeadKey }, stop);
        var head = found.Kvs is [var pair] ? StoreValues.ReadHead(pair) : null;
        if (head is null || head == read.Known)
        {
            return new StoreEvent.Loaded(head, null, [], signals);
        }

        Snapshot? snapshot = null;
        var revision = found.Header.Revision;
        if (head.Snapshot.LastIndex.Value > read.From.Value)
        {
            var folder = Folder(head.Snapshot);
            var chunks = await PagesAsync(Key(folder + "/"), Key(folder + "0"), revision, stop);
            using var whole = new MemoryStream();
            chunks.ForEach(chunk => chunk.Value.WriteTo(whole));
            var bytes = whole.GetBuffer().AsMemory(0, (int)whole.Length);
            snapshot =
                Hash(bytes.Span) == head.Snapshot.Hash
                    ? codec.ReadSnapshot(bytes)
                    : throw new InvalidDataException("its snapshot does not match its hash");
        }

        var first = LogIndex.Max(read.From, head.Snapshot.LastIndex.Next);
        var pairs =
            first.Value > head.LastIndex.Value
                ? []
                : await PagesAsync(Key(first), Key(head.LastIndex.Next), revision, stop);
        return new StoreEvent.Loaded(head, snapshot, Entries(pairs, first, head), signals);
    }

    private async Task<List<KeyValue>> PagesAsync(
        ByteString from,
        ByteString end,
        long revision,
        CancellationToken stop
    )
    {
        var pairs = new List<KeyValue>();
        while (true)
        {
            var request = new RangeRequest
            {
                Key = from,
                RangeEnd = end,
                Revision = revision,
                Limit = PageKeys,
            };
            var page = await etcd.CallAsync((kv, options) => kv.RangeAsync(request, options), BulkTimeout, stop);
            pairs.AddRange(page.Kvs);
            if (!page.More)
            {
                return pairs;
            }

            from = ByteString.CopyFrom([.. pairs[^1].Key.Span, 0]);
        }
    }

    private async Task<StoreEvent> SwapAsync(StoreRequest.Swap swap, CancellationToken stop)
    {
        while (true)
        {
            var (request, result) = Transaction(swap);
            try
            {
                var response = await etcd.TxnAsync(request, stop);
                return response.Succeeded ? result : new StoreEvent.Missed();
            }
            catch (EtcdException error) when (error.IsTooLarge && result.Entries.Count > 1)
            {
                batchMax = result.Entries.Count / 2;
            }
        }
    }

    private (TxnRequest Request, StoreEvent.Changed Result) Transaction(StoreRequest.Swap swap)
    {
        var request = new TxnRequest();
        request.Compare.Add(
            swap.Expected is { } expected
                ? new Compare
                {
                    Key = HeadKey,
                    Target = Compare.Types.CompareTarget.Value,
                    Value = StoreValues.Write(expected),
                }
                : new Compare
                {
                    Key = HeadKey,
                    Target = Compare.Types.CompareTarget.Create,
                    CreateRevision = 0,
                }
        );
        var (count, bytes) = (0, 0);
        foreach (var entry in swap.Entries.Take(batchMax))
        {
            var value = codec.WriteEntry(entry);
            bytes += value.Length;
            if (count > 0 && bytes > BatchBytesMax)
            {
                break;
            }

            request.Success.Add(Put(Key(entry.Index), UnsafeByteOperations.UnsafeWrap(value)));
            count++;
        }

        var head = count == 0 ? swap.Head : swap.Head with { LastIndex = swap.Entries[count - 1].Index };
        request.Success.Add(Put(HeadKey, StoreValues.Write(head)));
        if (head.Snapshot != (swap.Expected?.Snapshot ?? default))
        {
            // The replaced entries, older snapshots, and whatever interrupted uploads have left.
            request.Success.Add(Delete(Key("log/"), Key(head.Snapshot.LastIndex.Next)));
            request.Success.Add(Delete(Key("snapshot/"), Key(Folder(head.Snapshot) + "/")));
            request.Success.Add(Delete(Key(Folder(head.Snapshot) + "0"), Key("snapshot0")));
        }

        return (request, new StoreEvent.Changed(head, [.. swap.Entries.Take(count)]));
    }

    private async Task<StoreEvent> SignalAsync(StoreSignal signal, CancellationToken stop)
    {
        var request = new PutRequest
        {
            Key = Key(Invariant($"alive/{signal.Node.Value}")),
            Value = StoreValues.Write(signal),
        };
        var response = await etcd.PutAsync(request, stop);
        return new StoreEvent.Signalled(signal with { Revision = response.Header.Revision });
    }

    private async Task<StoreSnapshot> UploadAsync(Snapshot snapshot, CancellationToken stop)
    {
        var bytes = codec.WriteSnapshot(snapshot);
        var name = new StoreSnapshot(snapshot.LastIndex, Hash(bytes));
        foreach (var (number, chunk) in bytes.Chunk(ChunkBytes).Index())
        {
            var request = new PutRequest
            {
                Key = Key(Invariant($"{Folder(name)}/{number:D6}")),
                Value = UnsafeByteOperations.UnsafeWrap(chunk),
            };
            await etcd.CallAsync((kv, options) => kv.PutAsync(request, options), BulkTimeout, stop);
        }

        return name;
    }
}
