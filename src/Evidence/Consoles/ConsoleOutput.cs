using System.Collections.Concurrent;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Consoles;

/// <summary>Takes the lines of all followed consoles, for incidents and for live readers. Thread-safe.</summary>
public sealed class ConsoleOutput(IEvidenceSink sink, KernelLogClassifier classifier)
{
    private readonly LogFollower incidents = new(sink, classifier, AttachmentTypes.Console, AttachmentSources.Conman);
    private readonly ConcurrentDictionary<NodeId, ConsoleBuffer> buffers = new();

    /// <summary>Attaches the lines to incidents until cancelled.</summary>
    public Task RunAsync(CancellationToken stop) => incidents.RunAsync(stop);

    /// <summary>Null: this node has never followed that console.</summary>
    public ConsoleBuffer? Find(NodeId node) => buffers.GetValueOrDefault(node);

    internal void Open(NodeId node, string location)
    {
        var buffer = buffers.GetOrAdd(node, static _ => new());
        (buffer.Location, buffer.Problem) = (location, "");
    }

    internal void Append(NodeId node, ReadOnlySpan<char> line, bool isBacklog)
    {
        if (!line.IsWhiteSpace())
        {
            var buffer = buffers[node];
            buffer.Append(line);
            incidents.Append(node, line.ToString(), buffer.Location, isBacklog);
        }
    }

    /// <summary>Marks a console as stale, unless it has moved to another location.</summary>
    internal void Fail(NodeId node, string location, string problem)
    {
        if (Find(node) is { } buffer && buffer.Location == location)
        {
            buffer.Problem = problem;
        }
    }
}
