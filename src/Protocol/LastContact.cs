using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>When one observer had last heard an unresponsive node on one rail.</summary>
/// <param name="By">The observer.</param>
/// <param name="AgoMs">How long before the master's decision, without the time for which the observer's process did not run. Null if that
/// process never heard the node.</param>
/// <param name="Refused">The node's machine refused a connection, or a handshake was rejected. Either shows that the machine runs.</param>
public readonly record struct LastContact(NodeId By, Die Die, long? AgoMs, bool Refused);
