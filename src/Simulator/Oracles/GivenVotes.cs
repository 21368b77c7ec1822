using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: the answer that has waited for a vote to be written tells its candidate of that vote.</summary>
/// <remarks>Nobody else can have it in that term, and a candidate asks once.</remarks>
internal sealed class GivenVotes : IOracle
{
    private readonly ProcessTable<Ballot> ballots = new(static started => new Ballot
    {
        Last = started.State.HardState,
    });

    public string Name => "L4";

    public Topic Sees => Topic.Step | Topic.FrameDecided | Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (ballots.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState: { } state } persist }:
                var isNews = (state.Term, state.Vote) != (here.Last.Term, here.Last.Vote);
                (here.Last, here.Writes) = (state, isNews ? persist.Ticket : null);
                return null;
            case Sighting.Took when here.WasToldNo:
                return $"{sighting.Node} has given its vote of term {here.Last.Term} to {here.Last.Vote?.Node}, and tells it no";
            case Sighting.Took took:
                here.IsJustWritten =
                    here.Writes is { } write && (took.Input as Input.Persisted)?.Ticket.CompareTo(write) >= 0;
                here.Writes = here.IsJustWritten ? null : here.Writes;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when here.IsJustWritten
                    && send.SaidBy(sighting.Node) is (Message.RequestVoteReply reply, var to)
                    && (reply.Term, to) == (here.Last.Term, here.Last.Vote?.Node):
                // A no that has waited for an earlier write may leave before it.
                (here.IsJustWritten, here.WasToldNo) = (!reply.Granted, !reply.Granted);
                return null;
            default:
                return null;
        }
    }

    private sealed class Ballot
    {
        public required HardState Last { get; set; }

        /// <summary>The write of it; null: none is on its way.</summary>
        public Ticket? Writes { get; set; }

        /// <summary>This step has heard that it is done.</summary>
        public bool IsJustWritten { get; set; }

        /// <summary>In that step, and no yes after it.</summary>
        public bool WasToldNo { get; set; }
    }
}
