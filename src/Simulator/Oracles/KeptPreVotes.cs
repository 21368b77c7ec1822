using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: who would vote because of its master's last words takes the request for that vote, if it has heard nothing of the master since.</summary>
/// <remarks>Else a told death is followed by an election as late as one that nobody told, which no single life shows by its time.</remarks>
internal sealed class KeptPreVotes(RelayedCopies copies) : IOracle
{
    private readonly ProcessTable<Ballot> ballots = new(static _ => new Ballot());

    public string Name => "L4";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (ballots.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took when here is { IsDue: true, Promised: { } owed }:
                return $"{sighting.Node} would vote for {owed.Candidate} in term {owed.Term} because of {owed.Because}, and ignores its request";
            case Sighting.Took took:
                here.Take(took, copies.NewsIn(took));
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when here.Asked is { } asked
                    && send.SaidBy(sighting.Node) is (Message.PreVoteReply { Granted: true } reply, var to)
                    && (to, reply.Term) == (asked.Candidate, asked.Term):
                here.Promised = asked;
                return null;
            // It enters the term; or the word may be void by now, the request was not let in, or the master's silence is counted anew.
            case Sighting.Decided
            {
                Effect: Effect.Committed
                    or Effect.Restored
                    or Effect.Note { Fact: Fact.RoleChanged or Fact.FrameDropped or Fact.Retired }
            }:
                here.Promised = null;
                return null;
            default:
                return null;
        }
    }

    private sealed record Question(NodeId Candidate, Term Term, ReportId Because);

    private sealed class Ballot
    {
        private Instant wake;

        /// <summary>The pre-vote of this step; null: none that stands on a word which names its life.</summary>
        public Question? Asked { get; private set; }

        public Question? Promised { get; set; }

        /// <summary>This step has the request for what was promised.</summary>
        public bool IsDue { get; private set; }

        public void Take(Sighting.Took took, Message? news)
        {
            var from = (took.Input as Input.Arrived)?.HeardBy(took.Node).From ?? default;
            if (
                took.Now - wake > Hearing.StoodStill
                || news is Message.AppendEntries or Message.InstallSnapshot or Message.Hello
            )
            {
                Promised = null;
            }

            wake = took.NextWake;
            Asked = news is Message.PreVote { Because.Words: { Tag: not 0 } words } ask
                ? new Question(from, ask.Term, words.Id)
                : null;
            IsDue =
                news is Message.RequestVote { Because: { } word } request
                && Promised == new Question(from, request.Term, word.Id);
        }
    }
}
