using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence;

/// <summary>Counts what collectors receive, drop and reject. Thread-safe.</summary>
public sealed class EvidenceCounters
{
    private readonly ConcurrentDictionary<(string Source, string What), StrongBox<long>> counts = new();

    /// <summary>Both names become metric labels, so they must be constants.</summary>
    public void Add(string source, string what, long count = 1) =>
        Interlocked.Add(ref counts.GetOrAdd((source, what), static _ => new()).Value, count);

    /// <summary>The totals since the start.</summary>
    public EquatableArray<(string Source, string What, long Count)> Read() =>
        [.. counts.Select(static pair => (pair.Key.Source, pair.Key.What, Volatile.Read(ref pair.Value.Value)))];
}
