using ClusterRas.Protocol;

namespace ClusterRas.Node;

internal static class HandlerDeclarations
{
    private static readonly TimeSpan AfterRefusal = TimeSpan.FromSeconds(1);

    /// <summary>Completes when the log has the declaration. A refusal is logged, and lasts until an operator removes its cause.</summary>
    public static async Task DeclareAsync(
        this ClusterClient cluster,
        HandlerDeclaration declaration,
        ILogger log,
        CancellationToken stop
    )
    {
        var entry = new EntryPayload.HandlerDeclared(declaration);
        while (await cluster.CommitAsync(entry, CommitPolicy.Repeatable, stop) is { IsCommitted: false } refused)
        {
            log.HandlerRefused(declaration.Name, refused.Reason);
            await Task.Delay(AfterRefusal, stop);
        }
    }
}
