using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9, its other half: no heartbeat says that a rail was heard later than anything came on it.</summary>
/// <remarks>The other oracles take a vector at its word, as a master does: the dead would pass for heard.</remarks>
internal sealed class TrueVectors(Hearing hearing) : IOracle
{
    // Clocks drift by far less.
    private const double SlowestRate = 0.9;

    // A vector goes to every peer, and is as long as the map.
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private readonly TimeSpan[] lookedAt = new TimeSpan[Limits.NodeCountMax];
    private readonly NodeTable<TimeSpan> wokeAt = new();

    public string Name => "S9";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.BeatDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.Paused } })
        {
            wokeAt[sighting.Node] = sighting.At;
        }

        if (
            sighting is not Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Heartbeat beat } }
            || sighting.At - lookedAt[sighting.Node.Value] < LookEvery
            || hearing.Of(sighting.Node) is not { } here
        )
        {
            return null;
        }

        lookedAt[sighting.Node.Value] = sighting.At;
        foreach (var heard in beat.Vector)
        {
            var cameAt = here.CameAt[new LinkId(heard.Node, heard.Die, TransportKind.Grpc)];
            var leastMs = (sighting.At - cameAt - Hearing.Blur).TotalMilliseconds * SlowestRate;
            if (heard.AgoMs >= 0 && heard.AgoMs < leastMs && HasListened(sighting, cameAt, chronicle))
            {
                return $"{sighting.Node} says that it heard {heard.Node} on {heard.Die} {heard.AgoMs} ms ago, and nothing has come there since {cameAt.TotalSeconds} s";
            }
        }

        return null;
    }

    // The time in which it stood still, or was behind its own queue, is not counted.
    private bool HasListened(Sighting beats, TimeSpan since, Chronicle chronicle) =>
        wokeAt.GetValueOrDefault(beats.Node) <= since
        && !Calm.IsDisturbed(chronicle.Faults, beats.Node, since, beats.At)
        && !chronicle.Faults.OfType<Fault.Noise>().Any(noise => noise.At + noise.For + noise.DelayMax > since);
}
