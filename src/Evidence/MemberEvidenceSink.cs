using ClusterRas.Protocol;

namespace ClusterRas.Evidence;

/// <summary>Lets local collectors use a cluster member's sink.</summary>
public sealed class MemberEvidenceSink(IEvidenceSink sink) : ILocalEvidenceSink
{
    public Task<ClusterView> ViewAsync(CancellationToken stop) => sink.ViewAsync(stop);

    public IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop) => sink.WatchViewAsync(stop);

    public Task<string?> AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    ) => sink.AttachAsync(incident, attachment, text, stop);
}
