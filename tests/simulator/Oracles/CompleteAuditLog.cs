using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5 for people: whatever an operator did stands in the record that every node tells, as the log has it.</summary>
internal sealed class CompleteAuditLog : IOracle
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
            case Sighting.StatusRead { Status: var status }:
                return Unreported(status);
            default:
                return null;
        }
    }

    private string? Unreported(NodeStatus status) =>
        acts.TakeLast(Looked)
            .Where(entry =>
                entry.Index.CompareTo(status.CommitIndex) <= 0 && !status.State.Audit.Entries.Contains(entry)
            )
            .Select(entry =>
                $"{status.Node} does not tell that somebody did this, by entry {entry.Index}: {entry.Payload.GetType().Name}"
            )
            .FirstOrDefault();

    private static bool IsAct(EntryPayload payload) =>
        payload
            is EntryPayload.Bootstrapped { Audit: not null }
                or EntryPayload.HandoverAsked
                or EntryPayload.StopPlanned
                or EntryPayload.Recovered
                or EntryPayload.TopologyChanged
                or EntryPayload.Muted
                or EntryPayload.Unmuted;
}
