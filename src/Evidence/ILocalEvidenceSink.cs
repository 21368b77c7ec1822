using ClusterRas.Protocol;

namespace ClusterRas.Evidence;

/// <summary>The part of <see cref="IEvidenceSink"/> that an agent has too: enough to collect a node's own evidence.</summary>
public interface ILocalEvidenceSink
{
    /// <inheritdoc cref="IEvidenceSink.ViewAsync"/>
    Task<ClusterView> ViewAsync(CancellationToken stop);

    /// <inheritdoc cref="IEvidenceSink.WatchViewAsync"/>
    IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop);

    /// <inheritdoc cref="IEvidenceSink.AttachAsync"/>
    Task<string?> AttachAsync(IncidentId incident, Attachment attachment, string? text, CancellationToken stop);
}
