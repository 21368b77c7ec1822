using System.Buffers.Binary;
using System.Security.Cryptography;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Store;

/// <summary>One cluster's keys in etcd, as <c>EtcdLog</c> uses them. Each method is one linearizable request.</summary>
/// <param name="batchMax">Most entries of one transaction.</param>
internal sealed class StoreModel(int batchMax)
{
    private readonly SortedDictionary<long, Entry> log = [];
    private readonly Dictionary<StoreSnapshot, Snapshot> snapshots = [];
    private readonly SortedDictionary<NodeId, StoreSignal> signals = [];
    private StoreHead? head;

    /// <summary>Raised for each swap and signal, in the order of revisions.</summary>
    public event Action<StoreEvent>? Written;

    /// <summary>Counts the writes.</summary>
    public long Revision { get; private set; }

    /// <summary>The faults that have begun.</summary>
    public List<Fault.StoreFault> Faults { get; } = [];

    public EquatableArray<StoreSignal> Signals => [.. signals.Values];

    public bool Holds(StoreSnapshot snapshot) => snapshot == default || snapshots.ContainsKey(snapshot);

    /// <summary>The head, and what the reader lacks at this revision; without signals.</summary>
    public StoreEvent.Loaded Read(StoreRequest.Read read) =>
        head is null || head == read.Known
            ? new(head, null, [], [])
            : new(
                head,
                head.Snapshot.LastIndex.Value > read.From.Value ? snapshots[head.Snapshot] : null,
                [.. log.Values.Where(entry => entry.Index.Value >= read.From.Value)],
                []
            );

    public StoreEvent Swap(StoreRequest.Swap swap)
    {
        if (head != swap.Expected)
        {
            return new StoreEvent.Missed();
        }

        EquatableArray<Entry> entries = [.. swap.Entries.Take(batchMax)];
        head = entries.Count == 0 ? swap.Head : swap.Head with { LastIndex = entries[^1].Index };
        foreach (var entry in entries)
        {
            log[entry.Index.Value] = entry;
        }

        if (head.Snapshot != (swap.Expected?.Snapshot ?? default))
        {
            log.Keys.Where(index => index <= head.Snapshot.LastIndex.Value)
                .ToList()
                .ForEach(index => log.Remove(index));
            snapshots.Keys.Where(name => name != head.Snapshot).ToList().ForEach(name => snapshots.Remove(name));
        }

        Revision++;
        return Publish(new StoreEvent.Changed(head, entries));
    }

    public StoreEvent Signal(StoreSignal signal) =>
        Publish(new StoreEvent.Signalled(signals[signal.Node] = signal with { Revision = ++Revision }));

    public StoreEvent Upload(Snapshot snapshot)
    {
        var hash = BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(SnapshotCodec.Encode(snapshot)));
        var name = new StoreSnapshot(snapshot.LastIndex, hash);
        snapshots[name] = snapshot;
        Revision++;
        return new StoreEvent.Uploaded(name);
    }

    private StoreEvent Publish(StoreEvent news)
    {
        Written?.Invoke(news);
        return news;
    }
}
