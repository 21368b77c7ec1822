using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G3 (a) and (b): a voter loses its seat as dead only if somebody has told of its death, and neither the master nor another voter hears it.</summary>
internal sealed class DeadVoters(ProtocolOptions options, Hearing hearing) : IOracle
{
    private readonly TimeSpan silentAfter = options.SilentAfter - Hearing.Blur;

    public string Name => "G";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (
            sighting is not Sighting.Decided { Effect: Effect.Persist { Write.Append.Count: > 0 } }
            || hearing.Of(sighting.Node) is not { } here
        )
        {
            return null;
        }

        // Whoever appends it first is the master that decided it.
        foreach (var entry in chronicle.Groups.Fresh)
        {
            if (entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Died, Incident: { } id } change)
            {
                var dead = change.Changed.Node;
                var reason = WhyNotReported(id, chronicle) ?? WhoHears(here, dead, change.Voters, sighting.Node);
                if (reason is not null)
                {
                    return $"G3: {sighting.Node} removes {dead} as dead, but {reason}";
                }
            }
        }

        return null;
    }

    private static string? WhyNotReported(IncidentId id, Chronicle chronicle) =>
        chronicle.Log.HasReports(id) ? null : $"nobody has said anything of its death in incident {id}";

    private string? WhoHears(Hearing.Ears here, NodeId dead, EquatableArray<Voter> left, NodeId master)
    {
        if (here.HeardAgo(dead) is { } ago && ago < silentAfter)
        {
            return FormattableString.Invariant($"heard it {ago.TotalMilliseconds:0} ms ago itself");
        }

        // One of the others who has not heard it is enough.
        var others = left.Select(voter => voter.Node).Where(node => node != master).ToArray();
        return others.Length > 0 && others.All(other => HeardLately(here, other, dead))
            ? $"all other voters hear it: {string.Join(' ', others)}"
            : null;
    }

    private bool HeardLately(Hearing.Ears here, NodeId other, NodeId dead) =>
        here.Vectors.TryGetValue(other, out var reported)
        && here.Ran - reported.At <= options.HeartbeatEvery + Hearing.Blur
        && reported.Vector.Any(heard =>
            heard.Node == dead && heard.AgoMs >= 0 && heard.AgoMs < silentAfter.TotalMilliseconds
        );
}
