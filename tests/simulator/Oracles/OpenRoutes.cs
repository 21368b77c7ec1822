using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Which roads each process calls up, by the facts that it tells. Judges nothing.</summary>
internal sealed class OpenRoutes : IRegister
{
    // Null: it is down, suspect, or its peer is not let in.
    private readonly RouteTable<TimeSpan?> upSince = new();
    private readonly RouteTable<ulong> processes = new();

    /// <summary>Some road to that peer has been up since then.</summary>
    public bool HasRoute(NodeId node, NodeId peer, TimeSpan since, LinkId? except = null)
    {
        for (var die = 0; die < Limits.DieCountMax; die++)
        {
            if (new Die(die) != except?.Die && upSince[node, peer, new Die(die)] is { } up && up <= since)
            {
                return true;
            }
        }

        return false;
    }

    public Topic Sees => Topic.HelloTaken | Topic.Note | Topic.Act;

    public void See(Sighting sighting)
    {
        switch (sighting)
        {
            case Sighting.Started or Sighting.Stopped:
                upSince.Clear(sighting.Node);
                processes.Clear(sighting.Node);
                break;
            case Sighting.Took { Hello: { } hello, Input: Input.Arrived arrived }:
                ref var known = ref processes[sighting.Node, arrived.Link];
                if (known != hello.Nonce)
                {
                    // Another process of the peer is let in anew.
                    upSince[sighting.Node, arrived.Link] = null;
                    known = hello.Nonce;
                }

                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp link } }:
                upSince[sighting.Node, link.Link] = sighting.At;
                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkRecovered link } }:
                upSince[sighting.Node, link.Link] = sighting.At;
                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkSuspect link } }:
                upSince[sighting.Node, link.Link] = null;
                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkDown link } }:
                upSince[sighting.Node, link.Link] = null;
                break;
            case Sighting.Decided { Effect: Effect.CloseLink link }:
                upSince[sighting.Node, link.Link] = null;
                break;
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                Keep(sighting.Node, taken.Links);
                break;
            default:
                break;
        }
    }

    private void Keep(NodeId node, EquatableArray<LinkId> links)
    {
        for (var peer = 0; peer < Limits.NodeCountMax; peer++)
        {
            for (var die = 0; die < Limits.DieCountMax; die++)
            {
                var link = new LinkId(new NodeId(peer), new Die(die), TransportKind.Grpc);
                upSince[node, link] = links.Contains(link) ? upSince[node, link] : null;
            }
        }
    }
}
