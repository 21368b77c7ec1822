using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S11: a frame of nobody who was let in changes nothing but counters: no term, no vote, no leader, no link, no word.</summary>
internal sealed class Outsiders : IOracle
{
    // Nonces of the peers' processes.
    private readonly RouteTable<ulong?> letIn = new();
    private readonly RouteTable<ulong> reported = new();
    private readonly LinkId?[] outside = new LinkId?[Limits.NodeCountMax];

    public string Name => "S11";

    public Topic Sees => Topic.Taken | Topic.Sent | Topic.Persist | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                letIn.Clear(sighting.Node);
                return null;
            case Sighting.Took took:
                Took(took);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }:
                outside[sighting.Node.Value] = null;
                letIn[sighting.Node, up.Link] = reported[sighting.Node, up.Link];
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkDown down } }:
                letIn[sighting.Node, down.Link] = null;
                return null;
            case Sighting.Decided { Effect: Effect.CloseLink close }:
                letIn[sighting.Node, close.Link] = null;
                return null;
            case Sighting.Decided { Effect: var effect } when outside[sighting.Node.Value] is { } link:
                return Changes(effect, link, sighting.Node)
                    ? $"{sighting.Node} takes a frame of {link}, whom it has not let in, and does this: {effect}"
                    : null;
            default:
                return null;
        }
    }

    private void Took(Sighting.Took took)
    {
        outside[took.Node.Value] = null;
        if (took.Input is not Input.Arrived arrived)
        {
            return;
        }

        ref var accepted = ref letIn[took.Node, arrived.Link];
        if (took.Hello is { } hello)
        {
            // Another process of the peer is let in anew.
            reported[took.Node, arrived.Link] = hello.Nonce;
            accepted = accepted == hello.Nonce ? accepted : null;
        }
        else if (accepted is null)
        {
            outside[took.Node.Value] = arrived.Link;
        }
    }

    // The same step may do what was due anyway; what a frame could have moved is none of that.
    private static bool Changes(Effect effect, LinkId link, NodeId here) =>
        effect switch
        {
            Effect.Persist { Write.HardState: not null } => true,
            Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged or DiagnosticEvent.MasterChanged } => true,
            Effect.Note { Diagnostic: DiagnosticEvent.ReportReceived report } => report.Witness != here,
            Effect.Send send when send.Link == link => send.Frame.Message is not Message.Hello,
            _ => false,
        };
}
