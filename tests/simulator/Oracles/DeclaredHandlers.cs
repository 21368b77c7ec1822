using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H2, its other half: an incident asks no handler that was dropped before it, and none as it was declared before its last declaration.</summary>
internal sealed class DeclaredHandlers : IOracle
{
    public string Name => "H";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Decided { Effect: Effect.Committed } ? Judge(chronicle.Log) : null;

    private static string? Judge(CommittedLog log)
    {
        foreach (var entry in log.Fresh)
        {
            if (
                entry.Payload is EntryPayload.Opened { Handlers.Count: > 0 } opened
                && opened.Handlers.Except(log.HandlersAt(entry.Index).Values).FirstOrDefault() is { } gone
            )
            {
                return $"H2: {gone.Name} is asked about incident {entry.Index}, and is not declared so";
            }
        }

        return null;
    }
}
