using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5: a wish is answered to the node that has asked, whoever has passed it on.</summary>
/// <remarks>The asker repeats it until its links are whole again, so at the end of a life nothing would be missing.</remarks>
internal sealed class TrueAskers : IOracle
{
    private readonly HashSet<(NodeId Node, ulong Nonce)> asked = [];

    public string Name => "L5";

    public Topic Sees => Topic.FrameDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting is Sighting.Decided { Effect: Effect.Send send } ? send.ReportedBy(sighting.Node) : default)
        {
            case (Message.Asking asking, _):
                asked.Add((sighting.Node, asking.Nonce));
                return null;
            case (Message.Granting granting, var to) when !asked.Contains((to, granting.Nonce)):
                return $"{sighting.Node} answers a wish to {to}, which has not asked for it";
            default:
                return null;
        }
    }
}
