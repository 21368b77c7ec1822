using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>When one observer had last heard an unresponsive node on one rail.</summary>
/// <param name="By">The observer.</param>
/// <param name="AgoMs">How long before the master's decision, less the observer's own pauses. Null if the observer's process never heard
/// the node.</param>
/// <param name="Refused">Its last attempt to connect was refused by a live host.</param>
public readonly record struct LastContact(NodeId By, Die Die, long? AgoMs, bool Refused);
