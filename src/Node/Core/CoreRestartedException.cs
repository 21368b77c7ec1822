namespace ClusterRas.Node;

/// <summary>The core restarted during a request. The request may or may not have taken effect.</summary>
internal sealed class CoreRestartedException()
    : Exception("the node restarted to apply new timing or a new disk id; check the result and try again");
