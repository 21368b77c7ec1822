using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R4: what is said of terms and logs counts only among those who know of the same recoveries.</summary>
/// <remarks>Else a follower that has not heard of one takes the new master's entries behind those that the recovery gave up.
/// It sees answers to candidates and refusals of entries; an answer that accepts entries is routine, and is not looked at.</remarks>
internal sealed class OwnLineage : IOracle
{
    private readonly ProcessTable<Reader> readers = new(static _ => new Reader());

    public string Name => "R";

    public Routine Sees => Routine.Taken;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (readers.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                here.Read = (took.Input as Input.Arrived)?.Frame;
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame: var said } }
                when Answers(said.Message, here.Read?.Message) && said.Lineage != here.Read!.Lineage:
                return $"{sighting.Node} answers {here.Read.Message.GetType().Name} of another lineage";
            default:
                return null;
        }
    }

    private static bool Answers(Message said, Message? read) =>
        (read, said)
            is
                (Message.AppendEntries or Message.InstallSnapshot, Message.AppendEntriesReply)
                or
                (Message.PreVote, Message.PreVoteReply)
                or
                (Message.RequestVote, Message.RequestVoteReply);

    private sealed class Reader
    {
        /// <summary>In this step; null: no frame.</summary>
        public Frame? Read { get; set; }
    }
}
