using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6 for people: what an operator wished is done once, however often and however late it is said again.</summary>
/// <remarks>Else a node is muted anew after its mute was taken back, and nobody knows why its alarms are missing.</remarks>
internal sealed class RequestsApplyOnce : IOracle
{
    public string Name => "S6";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Decided { Effect: Effect.Committed } ? Again(chronicle) : null;

    private static string? Again(Chronicle chronicle) =>
        chronicle.Log.Fresh.Select(entry => Again(entry, chronicle)).FirstOrDefault(again => again is not null);

    private static string? Again(Entry entry, Chronicle chronicle) =>
        IsSigned(entry.Payload)
        && chronicle
            .Log.From(default)
            .TakeWhile(earlier => earlier.Index.CompareTo(entry.Index) < 0)
            .FirstOrDefault(earlier => earlier.Payload == entry.Payload)
            is { } first
            ? $"entry {entry.Index} does again what an operator wished once: {entry.Payload.GetType().Name}, done by entry {first.Index}"
            : null;

    private static bool IsSigned(EntryPayload payload) =>
        payload
            is EntryPayload.HandoverAsked
                or EntryPayload.TopologyChanged
                or EntryPayload.Muted
                or EntryPayload.StopPlanned;
}
