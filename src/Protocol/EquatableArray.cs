using System.Collections;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ClusterRas.Protocol;

/// <summary>An immutable list that compares by content, so that records that hold one compare as a reader expects.</summary>
[CollectionBuilder(typeof(EquatableArray), nameof(EquatableArray.Create))]
public readonly struct EquatableArray<T>(ImmutableArray<T> items) : IEquatable<EquatableArray<T>>, IReadOnlyList<T>
{
    private readonly ImmutableArray<T> items = items;

    /// <summary>The empty list; also the default value.</summary>
    public static EquatableArray<T> Empty => default;

    /// <inheritdoc />
    public int Count => items.IsDefault ? 0 : items.Length;

    internal T[] Items => ImmutableCollectionsMarshal.AsArray(items) ?? [];

    /// <inheritdoc />
    public T this[int index] => items[index];

    public bool Contains(T item) => Array.IndexOf(Items, item) >= 0;

    /// <summary>The items, without a copy.</summary>
    public ReadOnlySpan<T> AsSpan() => ImmutableCollectionsMarshal.AsArray(items);

    /// <inheritdoc />
    public bool Equals(EquatableArray<T> other) => AsSpan().SequenceEqual(other.AsSpan(), EqualityComparer<T>.Default);

    /// <inheritdoc />
    public override bool Equals(object? obj) => obj is EquatableArray<T> other && Equals(other);

    /// <inheritdoc />
    public override int GetHashCode() => Count == 0 ? 0 : HashCode.Combine(Count, items[0], items[^1]);

    /// <summary>Walks the items and allocates nothing.</summary>
    public Enumerator GetEnumerator() => new(ImmutableCollectionsMarshal.AsArray(items));

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => ((IEnumerable<T>)Items).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<T>)this).GetEnumerator();

    public static bool operator ==(EquatableArray<T> left, EquatableArray<T> right) => left.Equals(right);

    public static bool operator !=(EquatableArray<T> left, EquatableArray<T> right) => !left.Equals(right);

    /// <inheritdoc />
    public override string ToString() => "[" + string.Join(",", this) + "]";

    public struct Enumerator
    {
        private readonly T[]? items;
        private int at;

        internal Enumerator(T[]? items) => (this.items, at) = (items, -1);

        public readonly T Current => items![at];

        public bool MoveNext() => items is not null && ++at < items.Length;
    }
}

/// <summary>Creates <see cref="EquatableArray{T}"/> values, and has the LINQ operators that the core uses in nearly every step.</summary>
/// <remarks>They behave like LINQ's own, which would box the list and its enumerator even if the list is empty.</remarks>
public static class EquatableArray
{
    /// <summary>Copies the items.</summary>
    public static EquatableArray<T> Create<T>(ReadOnlySpan<T> items) => new([.. items]);

    public static bool Any<T>(this EquatableArray<T> list, Func<T, bool> isSuch) => list.Items.Any(isSuch);

    public static bool All<T>(this EquatableArray<T> list, Func<T, bool> isSuch) => list.Items.All(isSuch);

    public static int Count<T>(this EquatableArray<T> list, Func<T, bool> isSuch) => list.Items.Count(isSuch);

    public static T? FirstOrDefault<T>(this EquatableArray<T> list, Func<T, bool> isSuch) =>
        list.Items.FirstOrDefault(isSuch);

    public static IEnumerable<T> Where<T>(this EquatableArray<T> list, Func<T, bool> isSuch) =>
        list.Items.Where(isSuch);

    public static IEnumerable<TMade> Select<T, TMade>(this EquatableArray<T> list, Func<T, TMade> make) =>
        list.Items.Select(make);
}
