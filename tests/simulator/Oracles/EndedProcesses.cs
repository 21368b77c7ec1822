using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2: a link takes the frames of the process that has greeted it last, and no other's; and none is let in after a later one.</summary>
internal sealed class EndedProcesses : IOracle
{
    /// <summary>Of each hello that has left, the number of its agent's run.</summary>
    private readonly Dictionary<ulong, int> runs = [];

    private readonly RouteTable<Greeting?> greetings = new();

    /// <summary>The run of each peer that was let in last.</summary>
    private readonly ProcessTable<NodeTable<int>> admitted = new(static _ => new NodeTable<int>());

    public string Name => "L2";

    public Topic Sees => Topic.Arrived | Topic.InputTaken | Topic.HelloDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (admitted.See(sighting) is not { } here)
        {
            greetings.Clear(sighting.Node);
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived arrived } took:
                return arrived.Frame.Message is Message.Hello hello
                    ? Greet(took, arrived, hello, here)
                    : Take(took, arrived);
            case Sighting.Decided { Effect: Effect.Send { Frame: { Message: Message.Hello own } frame } }:
                runs[own.Nonce] = chronicle.Run(sighting.Node);
                return frame.Process.Value == unchecked((uint)own.Nonce)
                    ? null
                    : $"the frames of {sighting.Node} do not name its process";
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }
                when greetings[sighting.Node, up.Link] is { } last:
                var before = here.GetValueOrDefault(up.Link.Peer);
                here[up.Link.Peer] = last.Run;
                return last.Run < before
                    ? $"{sighting.Node} lets run {last.Run} of {up.Link.Peer} in after its run {before}"
                    : null;
            case Sighting.Took { Input: Input.LinkClosed closed }:
                greetings[sighting.Node, closed.Link] = null;
                return null;
            case Sighting.Decided { Effect: Effect.CloseLink close }:
                greetings[sighting.Node, close.Link] = null;
                return null;
            case Sighting.Decided { Effect: Effect.TopologyTaken }:
                greetings.Clear(sighting.Node);
                return null;
            default:
                return null;
        }
    }

    private string? Take(Sighting.Took took, Input.Arrived arrived) =>
        greetings[took.Node, arrived.Link] is not { } last
        || took.IsVoid == (arrived.Frame.Process != last.Process)
        || arrived.Frame.Message is Message.Refused
            ? null
        : took.IsVoid ? $"{took.Node} drops a frame of the process that has greeted it last over {arrived.Link}"
        : $"{took.Node} takes a frame of another process than the one that has greeted it last over {arrived.Link}";

    private string? Greet(Sighting.Took took, Input.Arrived arrived, Message.Hello hello, NodeTable<int> here)
    {
        var (peer, run) = (arrived.Link.Peer, runs.GetValueOrDefault(hello.Nonce));
        if (took.IsVoid)
        {
            return run >= here.GetValueOrDefault(peer)
                ? $"{took.Node} drops the hello of run {run} of {peer}, and has let no later one in"
                : null;
        }

        greetings[took.Node, arrived.Link] = new Greeting(run, arrived.Frame.Process);
        return null;
    }

    /// <param name="Run">0: a stranger's.</param>
    private sealed record Greeting(int Run, ProcessMark Process);
}
