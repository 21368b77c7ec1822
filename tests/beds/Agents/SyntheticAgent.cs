using System.Net;

namespace ClusterRas.Beds.Agents;

/// <summary>One boot of a synthetic agent: what its join returned. It has no process, thread or socket of its own.</summary>
/// <param name="Address">Its calls come from here, and the servers probe it.</param>
/// <param name="Servers">Each server's node id and agent port.</param>
public sealed record SyntheticAgent(
    string Name,
    IPAddress Address,
    int Node,
    UInt128 Boot,
    int BootCounter,
    string Credential,
    byte[] HeartbeatKey,
    byte[] KernelKey,
    int PanicWindowMs,
    IReadOnlyList<(int Node, SocketAddress Address)> Servers
);
