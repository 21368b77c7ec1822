using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R4: what is said of terms and logs counts only among those who know of the same recoveries.</summary>
/// <remarks>Else a follower that has not heard of one takes the new master's entries behind those that the recovery gave up.</remarks>
internal sealed class OwnLineage(RelayedCopies copies) : IOracle
{
    private readonly ProcessTable<Reader> readers = new(static _ => new Reader());

    public string Name => "R";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.Step | Topic.AppendTaken | Topic.ReplyDecided | Topic.FrameDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (readers.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                here.Read = copies.NewsIn(took) is { } news
                    ? (news, LineageOf(((Input.Arrived)took.Input).Frame))
                    : null;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when here.Read is var (read, lineage)
                    && LineageOf(send.Frame) != lineage
                    && Answers(send.ReportedBy(sighting.Node).Message, read):
                return $"{sighting.Node} answers {read.GetType().Name} of another lineage";
            default:
                return null;
        }
    }

    private static Lineage LineageOf(Frame frame) => (frame.Message as Message.Relayed)?.Lineage ?? frame.Lineage;

    private static bool Answers(Message? message, Message read) =>
        (read, message)
            is
                (Message.AppendEntries or Message.InstallSnapshot, Message.AppendEntriesReply)
                or
                (Message.PreVote, Message.PreVoteReply)
                or
                (Message.RequestVote, Message.RequestVoteReply);

    private sealed class Reader
    {
        /// <summary>In this step; null: no message.</summary>
        public (Message Message, Lineage Lineage)? Read { get; set; }
    }
}
