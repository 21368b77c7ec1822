using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9, its other half: what a node says of when it heard others has its own pauses taken off, and leaves out nobody.</summary>
/// <remarks>A master asks before it believes such a word, so a false one seldom comes to a false silence; it must not be said at all.</remarks>
internal sealed class OwnPauses(Hearing hearing) : IOracle
{
    private EquatableArray<Heard> judged;

    public string Name => "S9";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.BeatDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (
            sighting is not Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Heartbeat beat } }
            // One step says the same to all peers of a DIE.
            || beat.Vector.AsSpan() == judged.AsSpan()
            || hearing.Of(sighting.Node) is not { } here
        )
        {
            return null;
        }

        judged = beat.Vector;
        return Excess(here, beat.Vector) is { } excess ? $"{sighting.Node} says {excess}" : null;
    }

    private static string? Excess(Hearing.Ears here, EquatableArray<Heard> vector)
    {
        foreach (ref readonly var contact in vector.AsSpan())
        {
            if (here.Heard[contact.Node, contact.Die] is not { } heard)
            {
                continue;
            }

            if (contact.AgoMs < 0)
            {
                return $"that it never heard {contact.Node} on {contact.Die}, and has";
            }

            if (contact.AgoMs > (here.Ran - heard + Hearing.Blur).TotalMilliseconds)
            {
                return FormattableString.Invariant(
                    $"that it heard {contact.Node} on {contact.Die} {contact.AgoMs} ms ago, and ran for {(here.Ran - heard).TotalMilliseconds:0} ms since"
                );
            }
        }

        return null;
    }
}
