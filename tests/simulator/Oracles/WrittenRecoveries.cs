using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R2: nobody hears of a recovery before it is on a disk.</summary>
/// <remarks>Else a crash takes it from its survivor, and the others wait for ever for one that never was.</remarks>
internal sealed class WrittenRecoveries : IOracle
{
    private readonly HashSet<long> written = [];

    public string Name => "R";

    public Topic Sees => Topic.HelloDecided | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Stored { Write: var write }:
                foreach (var entry in write.Append)
                {
                    Note(entry);
                }

                foreach (var entry in write.Snapshot?.Entries ?? [])
                {
                    Note(entry);
                }

                return null;
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame.Message: Message.Hello { Recoveries.Count: > 0 } hello }
            }:
                return written.Contains(hello.Recoveries[^1].Epoch)
                    ? null
                    : $"{sighting.Node} tells of recovery {hello.Recoveries[^1].Epoch}, which is on no disk";
            default:
                return null;
        }
    }

    private void Note(Entry entry)
    {
        if (entry.Payload is EntryPayload.Recovered recovered)
        {
            written.Add(recovered.Epoch);
        }
    }
}
