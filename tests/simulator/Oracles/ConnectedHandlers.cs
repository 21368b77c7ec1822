using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1, when the faults are long over: a handler that was told that it is declared, and is connected to the process that said so, is in the log.</summary>
/// <remarks>Else it waits for calls, and no incident has it.</remarks>
internal sealed class ConnectedHandlers : IOracle
{
    private readonly ProcessTable<Roster> rosters = new(static _ => new Roster());

    public string Name => "H";

    public Topic Sees => Topic.InputTaken | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Settled settled)
        {
            return chronicle.Groups.CanLead(settled.Running, chronicle) ? Judge(settled, chronicle) : null;
        }

        switch (rosters.See(sighting), sighting)
        {
            case (
                { } here,
                Sighting.Took { Input: Input.Asked { Proposal: EntryPayload.HandlerDeclared proposal } asked }
            ):
                here.Asked[asked.Nonce] = proposal.Handler.Name;
                break;
            case ({ } here, Sighting.Took { Input: Input.HandlersPresent present }):
                here.Connected = present.Names;
                break;
            case ({ } here, Sighting.Decided { Effect: Effect.Granted { Refusal: "" } granted })
                when here.Asked.Remove(granted.Nonce, out var name):
                here.Granted.Add(name);
                break;
            default:
                break;
        }

        return null;
    }

    private string? Judge(Sighting.Settled settled, Chronicle chronicle)
    {
        var declared = chronicle.Log.HandlersAt(chronicle.Log.Last);
        foreach (var node in settled.Running.Nodes().Where(chronicle.Topologies.IsUpToDate))
        {
            if (
                rosters.Of(node) is { } here
                && here.Granted.Intersect(here.Connected).Except(declared.Keys).FirstOrDefault() is { } lost
            )
            {
                return $"H1: {lost} is connected to {node}, which has said that it is declared, and the log has it no more";
            }
        }

        return null;
    }

    private sealed class Roster
    {
        public Dictionary<ulong, string> Asked { get; } = [];

        public HashSet<string> Granted { get; } = [];

        public EquatableArray<string> Connected { get; set; } = [];
    }
}
