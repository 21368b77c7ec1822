using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Where handlers are connected, by what their nodes say of themselves (H1).</summary>
internal sealed class HandlerPlaces(
    ProtocolOptions options,
    StepContext step,
    NodeId self,
    INodeDirectory nodes,
    ILiveness liveness,
    StateVersions states
)
{
    private static readonly TimeSpan PresenceLasts = TimeSpan.FromSeconds(6);

    private readonly SortedDictionary<NodeId, (ulong Process, EquatableArray<string> Names, Instant At)> present = [];
    private readonly Dictionary<NodeId, Instant> reportedAt = [];
    private readonly Seen<ulong> replaced = new(256);

    /// <summary>The log has it that this node is ending, or has fallen silent; or it is not heard, or in the map no more.</summary>
    public bool IsDying(NodeId node) =>
        states.Committed.OpenFatal(node) is not null || !liveness.IsHeard(node) || nodes.FindNode(node) is null;

    /// <summary>A node's process says what is connected to it.</summary>
    /// <param name="held">For how long that was on its way.</param>
    public void Note(NodeId node, ulong process, EquatableArray<string> names, TimeSpan held = default)
    {
        if (present.TryGetValue(node, out var there) && there.Process != process)
        {
            // Held on a slow rail since before that process ended. Unless it was the other one that came late: that says no more, or no hello.
            if (
                replaced.Contains(process)
                && liveness.ProcessOf(node) != process
                && step.Now - there.At <= PresenceLasts
            )
            {
                return;
            }

            if (liveness.ProcessOf(node) == there.Process)
            {
                // The same, of one that this master has never known.
                return;
            }

            replaced.IsNew(there.Process);
        }

        // Overtaken by what it has said since. Roads differ a little, and that tells no order.
        if (there.Process == process && step.Now - held + options.BeatEvery < reportedAt.GetValueOrDefault(node))
        {
            return;
        }

        reportedAt[node] = step.Now - held;
        present[node] = (process, names, step.Now);
    }

    /// <summary>The log has it that a node is silent: what it had is to be found elsewhere, until it says anew that it is there.</summary>
    /// <returns>False: nothing is known to be there, or it is back already.</returns>
    public bool Forget(NodeId node)
    {
        if (!present.TryGetValue(node, out var there) || step.Now - there.At <= options.SilentAfter)
        {
            return false;
        }

        // Its process is kept: a late word of it must not replace the next one.
        present[node] = (there.Process, [], default);
        return true;
    }

    /// <summary>The node where a handler is connected: this one if it is here, else the lowest; one to which no link is up only if there is none, and
    /// one that is dying only if nobody else has it.</summary>
    /// <param name="except">Where it is not to be sought.</param>
    public NodeId? Find(string name, IReadOnlyCollection<NodeId>? except = null)
    {
        NodeId? far = null;
        NodeId? dying = null;
        foreach (var node in present.Keys.OrderByDescending(node => node == self))
        {
            if (ProcessWith(node, name) is null || liveness.IsAgentDown(node) || except?.Contains(node) == true)
            {
                continue;
            }

            if (IsDying(node))
            {
                dying ??= node;
            }
            else if (liveness.IsLinked(node))
            {
                return node;
            }
            else
            {
                far ??= node;
            }
        }

        return far ?? dying;
    }

    /// <summary>A node whose process had the handler and has just ended: the next one will say whether it has it, too. Null: none.</summary>
    public NodeId? FindAway(string name)
    {
        foreach (var (node, there) in present)
        {
            var isReplaced = liveness.ProcessOf(node) is { } process && process != there.Process;
            if (
                step.Now - there.At <= PresenceLasts
                && (isReplaced || liveness.IsAgentDown(node))
                && there.Names.Contains(name)
            )
            {
                return node;
            }
        }

        return null;
    }

    /// <summary>That process of a node has ended, as far as can be told.</summary>
    public bool HasEnded(NodeId node, ulong process) =>
        liveness.IsAgentDown(node) || (liveness.ProcessOf(node) is { } now && now != process);

    /// <summary>The process of a node to which a handler is connected; null: none, as far as is known. One that has ended has none, also where the
    /// next one has said hello and no more.</summary>
    public ulong? ProcessWith(NodeId node, string name)
    {
        if (
            !present.TryGetValue(node, out var there)
            || step.Now - there.At > PresenceLasts
            || (liveness.ProcessOf(node) is { } process && process != there.Process)
        )
        {
            return null;
        }

        foreach (var known in there.Names)
        {
            if (known == name)
            {
                return there.Process;
            }
        }

        return null;
    }
}
