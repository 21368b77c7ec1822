using System.Diagnostics.CodeAnalysis;
using ClusterRas.Fabric;

namespace ClusterRas.Simulator;

/// <summary>A dictionary by node that has a place for each there may be: what is looked up at every sighting.</summary>
internal sealed class NodeTable<T>
{
    private readonly T?[] values = new T?[Limits.NodeCountMax];
    private NodeSet known;

    public int Count => known.Count;

    /// <summary>In the order of the nodes; it may be changed meanwhile.</summary>
    public IEnumerable<(NodeId Node, T Value)> All => known.Nodes().Select(node => (node, this[node]));

    public T this[NodeId node]
    {
        get => TryGetValue(node, out var value) ? value : throw new KeyNotFoundException($"{node} is not known");
        set => (values[node.Value], known) = (value, known.With(node));
    }

    public bool ContainsKey(NodeId node) => known.Contains(node);

    public bool TryGetValue(NodeId node, [MaybeNullWhen(false)] out T value)
    {
        value = values[node.Value];
        return known.Contains(node);
    }

    /// <summary>The default, where nothing was set.</summary>
    public T? GetValueOrDefault(NodeId node) => values[node.Value];

    public T GetValueOrDefault(NodeId node, T otherwise) => TryGetValue(node, out var value) ? value : otherwise;

    /// <returns>False: it has a value already, and keeps it.</returns>
    public bool TryAdd(NodeId node, T value)
    {
        if (known.Contains(node))
        {
            return false;
        }

        this[node] = value;
        return true;
    }

    public bool Remove(NodeId node) => Remove(node, out _);

    public bool Remove(NodeId node, [MaybeNullWhen(false)] out T value)
    {
        if (!TryGetValue(node, out value))
        {
            return false;
        }

        (values[node.Value], known) = (default, known.Without(NodeSet.One(node)));
        return true;
    }
}
