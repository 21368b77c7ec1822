using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Tracks which handlers are connected to which node, from the nodes' presence messages (H1).</summary>
internal sealed class HandlerPlaces(
    ProtocolOptions options,
    StepContext step,
    NodeId self,
    INodeDirectory nodes,
    ILiveness liveness,
    StateVersions states
)
{
    // A node sends its presence every 2 s, so this is three intervals.
    private static readonly TimeSpan PresenceLasts = TimeSpan.FromSeconds(6);

    private readonly SortedDictionary<NodeId, (ulong Process, EquatableArray<string> Names, Instant At)> present = [];
    private readonly Dictionary<NodeId, Instant> reportedAt = [];

    // The rasd processes that a later one has replaced, to recognize their delayed messages.
    private readonly Seen<ulong> replaced = new(256);

    /// <summary>The node has an open fatal incident, is not heard, or has left the topology.</summary>
    public bool IsDying(NodeId node) =>
        states.Committed.OpenFatal(node) is not null || !liveness.IsHeard(node) || nodes.FindNode(node) is null;

    /// <summary>Records the handlers that are connected to a node's rasd process.</summary>
    /// <param name="held">How long the message was in transit.</param>
    public void Note(NodeId node, ulong process, EquatableArray<string> names, TimeSpan held = default)
    {
        if (present.TryGetValue(node, out var there) && there.Process != process)
        {
            // Ignore a message that a slow rail delayed until its process had been replaced. But the two processes may have been seen in
            // the wrong order, so accept it if the link's hello names its process, or if the supposed successor has stopped sending.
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
                // The link's hello confirms the known process, so this is a late message of an earlier one that this master never saw.
                return;
            }

            replaced.IsNew(there.Process);
        }

        // Ignore a message that a newer one has overtaken. Routes differ slightly in delay, so send times that are closer than the interval
        // of Raft's heartbeats (BeatEvery) prove no order.
        if (there.Process == process && step.Now - held + options.BeatEvery < reportedAt.GetValueOrDefault(node))
        {
            return;
        }

        reportedAt[node] = step.Now - held;
        present[node] = (process, names, step.Now);
    }

    /// <summary>Forgets the handlers of a node that was declared unresponsive, until its next presence message.</summary>
    /// <returns>False if nothing is known about the node, or if it has just sent a presence message and so is back.</returns>
    public bool Forget(NodeId node)
    {
        if (!present.TryGetValue(node, out var there) || step.Now - there.At <= options.SilentAfter)
        {
            return false;
        }

        // Keep the process id, so that a late message of this process cannot displace its successor.
        present[node] = (there.Process, [], default);
        return true;
    }

    /// <summary>The best node that has the handler; null if none has it.</summary>
    /// <remarks>
    /// Healthy nodes with a direct link come first, then those without a link, and then failing ones. Within each group the master itself
    /// comes first, and then the lowest id.
    /// </remarks>
    /// <param name="except">Nodes to skip.</param>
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

    /// <summary>A node that had the handler and whose rasd has just ended. Its next process may offer the handler again.</summary>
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

    /// <summary>Whether that rasd process is known to have stopped or been replaced.</summary>
    public bool HasEnded(NodeId node, ulong process) =>
        liveness.IsAgentDown(node) || (liveness.ProcessOf(node) is { } now && now != process);

    /// <summary>The node's rasd process, if the handler is connected to it; otherwise null.</summary>
    /// <remarks>After a restart it is null until the new process has listed its handlers.</remarks>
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
