using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: last words count where terms differ. Who has missed a whole master takes the word on that one; and who enters the term of a candidate
/// with an older log keeps the word that it had (ADR 63).</summary>
internal sealed class WordsAcrossTerms(ProtocolOptions options) : IOracle
{
    private readonly TimeSpan missedBeats = options.BeatEvery * 1.5;
    private readonly ProcessTable<Follower> followers = new(static _ => new Follower());

    public string Name => "L4";

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (followers.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                here.Take(took);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.WordReceived word } } decided:
                // With a later one its election timeout may come first.
                here.HasWord |=
                    decided.Now - here.MissesSince < missedBeats
                    && chronicle.Successions.Open is [var open]
                    && open.Master == here.Master
                    && PromptQuestions.IsOf(word.Report, open, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged changed } }:
                here.KeepsWord = here.HasWord && IsBehind(here.Heard, sighting.Node, chronicle);
                (here.Master, here.HasWord) = (changed.Master, false);
                return null;
            case Sighting.Decided { Effect: Effect.Send send } decided:
                return Said(decided, send.SaidBy(decided.Node).Message, here, chronicle);
            default:
                return null;
        }
    }

    private string? Said(Sighting.Decided decided, Message? message, Follower here, Chronicle chronicle)
    {
        switch (message)
        {
            case Message.PreVoteReply { Granted: false } no
                when here.Heard is Message.PreVote { Because: not null } ask
                    && ask.LastTerm.CompareTo(no.Term) > 0
                    && here.Master != decided.Node
                    && decided.Now - here.MissesSince >= missedBeats:
                return $"{decided.Node} has missed the master of term {ask.LastTerm}, and keeps to the one before in spite of last words";
            case Message.PreVote own:
                var isLost = here.KeepsWord && own.Because is null && IsPlainDeath(decided.Node, chronicle);
                (here.HasWord, here.KeepsWord) = (false, false);
                return isLost
                    ? $"{decided.Node} has dropped its master's last words for a candidate with an older log"
                    : null;
            default:
                return null;
        }
    }

    private static bool IsBehind(Message? heard, NodeId voter, Chronicle chronicle) =>
        heard is Message.RequestVote { Transfer: false } request
        && chronicle.HasNewerLog(voter, request.LastTerm, request.LastIndex);

    // Elsewhere a voter may rightly take the word for one about another life; and of the questions that wait for a full disk only the last leaves.
    private static bool IsPlainDeath(NodeId voter, Chronicle chronicle) =>
        chronicle.Faults is [Fault.Handover, Fault.Series, .., Fault.Panic]
        && chronicle
            .Faults.Skip(2)
            .SkipLast(1)
            .All(fault => fault is Fault.Cut or Fault.Local || (fault is Fault.StalledDisk full && full.Node != voter));

    private sealed class Follower
    {
        private Instant wake;

        public NodeId? Master { get; set; }

        /// <summary>In this step; null: nothing.</summary>
        public Message? Heard { get; private set; }

        /// <summary>It has run since then, and has had nothing of any master.</summary>
        public Instant MissesSince { get; private set; }

        /// <summary>On its master, and it has not stood yet.</summary>
        public bool HasWord { get; set; }

        public bool KeepsWord { get; set; }

        public void Take(Sighting.Took took)
        {
            Heard = (took.Input as Input.Arrived)?.HeardBy(took.Node).Message;
            if (Heard is Message.AppendEntries or Message.InstallSnapshot || took.Now - wake >= Hearing.StoodStill)
            {
                MissesSince = took.Now;
            }

            wake = took.NextWake;
        }
    }
}
