using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S10 for people: who is told that his map, mute or notice is refused does not find it in the log, neither then nor later.</summary>
/// <remarks>A node that is refused the start of a notice does not send it; and where the log says that it does, nobody else will for long.</remarks>
internal sealed class TrueRefusals : IOracle
{
    private readonly Dictionary<(NodeId Node, ulong Nonce), Fate> asked = [];
    private readonly Dictionary<EntryPayload, Fate> fates = [];

    public string Name => "S10";

    public Topic Sees => Topic.InputTaken | Topic.Commit | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Asked ask } when ProposalOf(ask.Proposal) is { } proposal:
                fates.TryAdd(proposal, new Fate());
                fates[proposal].AskedTimes++;
                asked[(sighting.Node, ask.Nonce)] = fates[proposal];
                return null;
            case Sighting.Decided { Effect: Effect.Granted { Refusal.Length: > 0 } granted }
                when asked.Remove((sighting.Node, granted.Nonce), out var fate) && !IsForgotten(granted):
                fate.Refusal = granted.Refusal;
                return Judge(fate);
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (ProposalOf(entry.Payload) is { } done && fates.TryGetValue(done, out var requested))
                    {
                        requested.Entry = entry;
                        if (Judge(requested) is { } untrue)
                        {
                            return untrue;
                        }
                    }
                }

                return null;
            default:
                return null;
        }
    }

    // A map as it is wished: its master adds the rest.
    private static EntryPayload? ProposalOf(EntryPayload payload) =>
        payload switch
        {
            EntryPayload.TopologyChanged change => change with { Version = 0, Ancestors = [], Former = [] },
            EntryPayload.Muted or EntryPayload.Notified => payload,
            _ => null,
        };

    // Of an incident that it keeps no more, a node cannot say what became of a notice (S12).
    private static bool IsForgotten(Effect.Granted granted) =>
        granted.Refusal.StartsWith("no incident", StringComparison.Ordinal);

    // Who asks for the same again may be refused once and served once.
    private static string? Judge(Fate fate) =>
        fate is { AskedTimes: 1, Refusal: { } refusal, Entry: { } entry }
            ? $"{entry.Payload.GetType().Name} is committed at {entry.Index}, and who has asked for it is told that it is refused: {refusal}"
            : null;

    private sealed class Fate
    {
        public int AskedTimes { get; set; }

        public string? Refusal { get; set; }

        public Entry? Entry { get; set; }
    }
}
