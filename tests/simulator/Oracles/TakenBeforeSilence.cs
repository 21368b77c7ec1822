using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9, for a master that is behind: nobody is called silent before all that had come by the end of his time has been taken.</summary>
/// <remarks>The proof is a beat of the master to itself, which left after that and has come back through the same queue.</remarks>
internal sealed class TakenBeforeSilence(ProtocolOptions options, Hearing hearing) : IOracle
{
    private readonly NodeTable<Echo> echoes = new();

    public string Name => "S9";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.BeatTaken | Topic.BeatDecided | Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                echoes[sighting.Node] = new Echo();
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Heartbeat } send } decided
                when send.Link.Peer == sighting.Node && echoes.TryGetValue(sighting.Node, out var echo):
                echo.Sent[send.Frame.Sequence] = decided.Now;
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Heartbeat } arrived }
                when arrived.Link.Peer == sighting.Node && echoes.TryGetValue(sighting.Node, out var echo):
                echo.Return(arrived.Frame.Sequence);
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist } decided when chronicle.IsMaster(sighting.Node):
                return Judge(decided, persist.Write.Append);
            default:
                return null;
        }
    }

    private string? Judge(Sighting.Decided master, EquatableArray<Entry> appended)
    {
        foreach (var entry in appended)
        {
            if (
                entry.Payload is EntryPayload.Opened { Kind: EventKind.Silent, Victim: var victim }
                && hearing.Of(master.Node)?.HeardAgo(victim) is { } ago
                && echoes.TryGetValue(master.Node, out var echo)
                && echo.TakenUpTo < master.Now - ago + options.SilentAfter - Hearing.Blur
            )
            {
                return FormattableString.Invariant(
                    $"{master.Node} calls {victim} silent, and has not taken all that came in the last {(master.Now - echo.TakenUpTo).TotalMilliseconds:0} ms"
                );
            }
        }

        return null;
    }

    /// <summary>The beats of one process to itself.</summary>
    private sealed class Echo
    {
        public Dictionary<ulong, Instant> Sent { get; } = [];

        /// <summary>When the newest that has come back had left.</summary>
        public Instant TakenUpTo { get; private set; }

        public void Return(ulong number)
        {
            if (Sent.Remove(number, out var sentAt))
            {
                TakenUpTo = Instant.Max(TakenUpTo, sentAt);
            }
        }
    }
}
