using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5 for operators and programs: when the faults are long over, whoever still waits for what became of his wish was told.</summary>
internal sealed class EveryProposalAnswered(ProtocolOptions options) : IOracle
{
    // Long enough to elect a master, and to ask it again.
    private readonly TimeSpan lately = TimeSpan.FromSeconds(5) + (options.ElectionTimeoutMax * 8);

    private readonly ProcessTable<Dictionary<ulong, (EntryPayload Proposal, TimeSpan At)>> open = new(static _ => []);

    public string Name => "L5";

    public Topic Sees => Topic.InputTaken | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Settled settled)
        {
            return chronicle.Groups.CanLead(settled.Running, chronicle) ? Judge(settled, chronicle) : null;
        }

        if (open.See(sighting) is not { } proposals)
        {
            return null;
        }

        switch (sighting)
        {
            // A stop is granted when the seat is free, which may be never: nobody else may be there to take it.
            case Sighting.Took { Input: Input.Asked { Proposal: not EntryPayload.StopPlanned } asked }:
                proposals[asked.Nonce] = (asked.Proposal, sighting.At);
                return null;
            case Sighting.Took { Input: Input.Withdrawn withdrawn }:
                proposals.Remove(withdrawn.Nonce);
                return null;
            case Sighting.Decided { Effect: Effect.Granted granted }:
                proposals.Remove(granted.Nonce);
                return null;
            default:
                return null;
        }
    }

    private string? Judge(Sighting.Settled settled, Chronicle chronicle)
    {
        foreach (var node in settled.Running.Nodes().Where(chronicle.Topologies.IsUpToDate))
        {
            if (
                open.Of(node)?.Values.FirstOrDefault(proposal => proposal.At < settled.At - lately) is
                ({ } proposal, var at)
            )
            {
                return $"{node} was asked for {proposal.GetType().Name} at {at.TotalSeconds} s, and has not said what became of it";
            }
        }

        return null;
    }
}
