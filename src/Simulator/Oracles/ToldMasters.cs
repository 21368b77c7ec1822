using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: a master that has committed its own last words asks another to take over, also where nobody could at first.</summary>
/// <remarks>Judged once all logs have rested for so long that it knows who has caught up.</remarks>
internal sealed class ToldMasters(ProtocolOptions options) : IOracle
{
    private readonly TimeSpan rests = (options.HeartbeatEvery * 2) + options.ElectionTimeoutMin;
    private Entry? told;
    private TimeSpan appendedAt;

    public string Name => "L4";

    public Topic Sees => Topic.FrameDecided | Topic.Persist | Topic.AppendSent | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Stored { Write: { Append.Count: > 0 } or { Snapshot: not null } })
        {
            appendedAt = sighting.At;
        }

        if (!chronicle.IsMaster(sighting.Node))
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist { Write.Append: { Count: > 0 } entries } }:
                appendedAt = sighting.At;
                told = OwnWords(entries, chronicle.Running(sighting.Node)?.Life) ?? told;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node).Message is Message.TimeoutNow:
                told = null;
                return null;
            case Sighting.Done when told is { } entry && sighting.At - appendedAt > rests:
                told = null;
                return
                    entry.Term == chronicle.MasterTerm
                    && chronicle.Log.Find(new IncidentId(entry.Index)) is { Closed: null }
                    && PromptHandover.HasHeir(sighting.Node, null, appendedAt, sighting.At, chronicle)
                    ? $"{sighting.Node} has committed its own last words at {entry.Index}, and has asked nobody to take over"
                    : null;
            default:
                return null;
        }
    }

    private static Entry? OwnWords(EquatableArray<Entry> entries, Life? life) =>
        entries.FirstOrDefault(entry =>
            entry.Payload
                is EntryPayload.Opened { Words.IsDrill: false, Kind: EventKind.Panic or EventKind.KernelReboot } opened
            && opened.Life == life
        );
}
