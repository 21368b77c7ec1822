using System.Net;

namespace ClusterRas.Harness.Agents;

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
)
{
    internal static SyntheticAgent Of(string name, IPAddress address, Wire.V1.AgentJoinReply reply) =>
        new(
            name,
            address,
            (int)reply.Node,
            new UInt128(reply.Life.BootHigh, reply.Life.BootLow),
            (int)reply.Life.Tag,
            reply.Credential,
            reply.HeartbeatKey.ToByteArray(),
            reply.KernelKey.ToByteArray(),
            reply.HasPanicMs ? (int)reply.PanicMs : Fabric.BlockingTimeouts.MsDefault,
            [
                .. reply.Servers.Select(one =>
                    (
                        (int)one.Node,
                        new IPEndPoint(IPEndPoint.Parse(one.Addresses[0]).Address, (int)reply.AgentPort).Serialize()
                    )
                ),
            ]
        );
}
