using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5 for people: whatever an operator did stands in the record that every node tells, as the log has it.</summary>
internal sealed class ToldActs : IOracle
{
    // The newest ones: older ones are dropped in the end.
    private const int Looked = 10;

    private readonly List<Entry> acts = [];

    public string Name => "S5";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Committed }:
                acts.AddRange(chronicle.Log.Fresh.Where(static entry => IsAct(entry.Payload)));
                return null;
            case Sighting.Told { Status: var status }:
                return Untold(status);
            default:
                return null;
        }
    }

    private string? Untold(NodeStatus status) =>
        acts.TakeLast(Looked)
            .Where(act => act.Index.CompareTo(status.CommitIndex) <= 0 && !status.Book.Audit.Acts.Contains(act))
            .Select(act =>
                $"{status.Node} does not tell that somebody did this, by entry {act.Index}: {act.Payload.GetType().Name}"
            )
            .FirstOrDefault();

    private static bool IsAct(EntryPayload payload) =>
        payload
            is EntryPayload.Founded { Warrant: not null }
                or EntryPayload.HandoverAsked
                or EntryPayload.StopPlanned
                or EntryPayload.Recovered
                or EntryPayload.MapChanged
                or EntryPayload.Muted
                or EntryPayload.Unmuted;
}
