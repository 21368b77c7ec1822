using ClusterRas.Protocol;

namespace ClusterRas.Etcd;

/// <summary>Encodes entries and snapshots. The readers throw <see cref="InvalidDataException"/>.</summary>
public sealed record EtcdLogCodec(
    Func<Entry, byte[]> WriteEntry,
    Func<ReadOnlyMemory<byte>, Entry> ReadEntry,
    Func<Snapshot, byte[]> WriteSnapshot,
    Func<ReadOnlyMemory<byte>, Snapshot> ReadSnapshot
);
