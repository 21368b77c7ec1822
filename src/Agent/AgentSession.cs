using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>What a join gave this agent. Immutable.</summary>
internal sealed class AgentSession
{
    private const int KeyLength = 32;

    /// <exception cref="FormatException">The reply is incomplete.</exception>
    public AgentSession(V1.AgentJoinReply reply)
    {
        Reply = reply;
        Boot = AgentHistoryView.BootOf(reply.Life);
        Servers =
        [
            .. reply.Servers.Select(server =>
                TopologyNode.OfAgent(
                    new NodeId((int)server.Node),
                    server.Name,
                    server.Addresses.Take(Limits.DieCountMax).Select(Parse)
                )
            ),
        ];
        if (
            !Node.IsAgent
            || reply
                is not {
                    HeartbeatKey.Length: KeyLength,
                    KernelKey.Length: KeyLength,
                    AgentPort: > 0 and <= ushort.MaxValue
                }
            || Servers.IsEmpty
            || Servers.Any(server => server.Id.Value is < 0 or >= Limits.NodeCountMax || server.Dies.IsEmpty)
        )
        {
            throw new FormatException("the reply to the join is incomplete");
        }
    }

    public V1.AgentJoinReply Reply { get; }

    public NodeId Node => new((int)Reply.Node);

    public BootIdentity Boot { get; }

    /// <summary>With their gRPC addresses.</summary>
    public ImmutableArray<TopologyNode> Servers { get; }

    public BlockingTimeouts Windows =>
        new(Reply.HasPanicMs ? (int)Reply.PanicMs : null, Reply.HasKernelRebootMs ? (int)Reply.KernelRebootMs : null);

    private static HostPort Parse(string text) =>
        HostPort.TryParse(text, out var address)
            ? address
            : throw new FormatException("a server's address is malformed");
}
