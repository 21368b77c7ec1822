using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>A feature that follows the core's facts. Register it as scoped to get a new one for each core.</summary>
/// <param name="Feature">Its name in health, if it throws.</param>
/// <param name="Note">Called on the core's thread; must not block.</param>
/// <param name="RunAsync">Called before the core's first step; runs for as long as that core does.</param>
internal sealed record CoreObserver(
    string Feature,
    Action<DiagnosticEvent> Note,
    Func<CancellationToken, Task>? RunAsync = null
);
