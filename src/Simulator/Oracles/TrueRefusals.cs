using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S10 for people: who is told that his map is refused does not find it in the log, neither then nor later.</summary>
internal sealed class TrueRefusals : IOracle
{
    private readonly Dictionary<(NodeId Node, ulong Nonce), Warrant> asked = [];
    private readonly Dictionary<Warrant, string> refused = [];
    private readonly Dictionary<Warrant, long> applied = [];

    public string Name => "S10";

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Asked { Wish: EntryPayload.MapChanged wish } ask }:
                asked[(sighting.Node, ask.Nonce)] = wish.Warrant;
                return null;
            case Sighting.Decided { Effect: Effect.Granted { Refusal.Length: > 0 } granted }
                when asked.Remove((sighting.Node, granted.Nonce), out var warrant):
                refused[warrant] = granted.Refusal;
                return Judge(warrant);
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (
                        entry.Payload is EntryPayload.MapChanged map
                        && applied.TryAdd(map.Warrant, map.Version)
                        && Judge(map.Warrant) is { } untrue
                    )
                    {
                        return untrue;
                    }
                }

                return null;
            default:
                return null;
        }
    }

    private string? Judge(Warrant wish) =>
        refused.TryGetValue(wish, out var refusal) && applied.TryGetValue(wish, out var version)
            ? $"map version {version} is committed, and its operator is told that it is refused: {refusal}"
            : null;
}
