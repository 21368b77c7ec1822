using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, after a no: who stands because of its master's last words and is refused at its first try asks again after its turn, and gives
/// every later try its whole time (ADR 52). Its yes to another begins that turn anew (ADR 63).</summary>
/// <remarks>Judged when it does ask again because of the same death, which shows that its reason has lasted.</remarks>
internal sealed class RefusedTries(ProtocolOptions options, RelayedCopies copies) : IOracle
{
    // Clocks drift.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(5);

    private readonly ProcessTable<Trying> all = new(static _ => new Trying());

    public string Name => "L4";

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Persist | Topic.Note;

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (all.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                Took(took, here, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged changed } } decided:
                Changed(decided, changed, here, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged { Master: not null } } }:
                here.Tries = 0;
                here.Forget();
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped or Fact.RecoveryLearned } }:
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState.Vote: { } vote } }
                when vote.Node != sighting.Node:
                // It may not have had that no; or it votes for another and asks no more, of which no fact tells.
                here.Forget();
                return null;
            case Sighting.Decided { Effect: Effect.Send send } decided
                when here is { IsAsked: true, AgainBy: not null }
                    && send.SaidBy(sighting.Node).Message is Message.PreVoteReply { Granted: true }:
                here.AgainFrom = Instant.Min(decided.Now + options.BeatEvery, here.TryEnds) - Blur;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node).Message is Message.PreVote ask
                    && here.Asked.Add(ask)
                    && here.Question.Take() is { } question:
                var isSameDeath = IsSameDeath(here.Reason, ask.Because?.Words, chronicle);
                (here.IsByWord, here.Reason) = (ask.Because is not null, ask.Because?.Words);
                return isSameDeath ? WhyNot(sighting.Node, question) : null;
            default:
                return null;
        }
    }

    // Another witness's word gives no new try; a victim that is back and dies again does.
    private static bool IsSameDeath(Words? before, Words? now, Chronicle chronicle) =>
        before is not null
        && now is not null
        && (
            before.Id == now.Id
            || (
                MapHistory.VictimOf(before, chronicle.Shape.Topology) is { } victim
                && MapHistory.VictimOf(now, chronicle.Shape.Topology) == victim
                && chronicle.LastBoot(victim)?.At <= chronicle.Words.GetValueOrDefault(before.Id)?.SaidAt
            )
        );

    private static string? WhyNot(NodeId node, Question asks) =>
        asks.At > asks.By
            ? FormattableString.Invariant(
                $"{node} was refused at its first try because of its master's last words, and asks again {(asks.At - asks.By.Value).TotalMilliseconds:0} ms late"
            )
        : asks.At < asks.From
            ? FormattableString.Invariant(
                $"{node} has asked again because of its master's last words, and gives that try {(asks.From.Value - asks.At).TotalMilliseconds:0} ms too little"
            )
        : null;

    private void Took(Sighting.Took took, Trying here, Chronicle chronicle)
    {
        if (took.Now - here.Wake > Hearing.StoodStill)
        {
            here.Forget();
        }

        (here.Wake, here.IsAsked) = (took.NextWake, false);
        switch (took.Input is Input.Arrived arrived ? arrived.HeardBy(took.Node).Message : null)
        {
            case Message.PreVoteReply { Granted: false } when here.Role == RaftRole.PreCandidate:
            case Message.RequestVoteReply { Granted: false } no
                when here.Role == RaftRole.Candidate && no.Term == here.Term:
                here.AgainBy ??=
                    here is { Tries: 1, IsByWord: true } && !copies.IsRepeated(took) ? TurnEnds(took, chronicle) : null;
                break;
            case Message.PreVote:
                (here.YieldsUntil, here.IsAsked) = (TurnEnds(took, chronicle), true);
                break;
            default:
                break;
        }
    }

    private void Changed(Sighting.Decided decided, Fact.RoleChanged changed, Trying here, Chronicle chronicle)
    {
        (here.Role, here.Term) = (changed.Role, changed.Term);
        if (changed.Role == RaftRole.PreCandidate)
        {
            var by = here.AgainBy is { } again ? Instant.Max(again, here.YieldsUntil) : (Instant?)null;
            here.Question.Begin(new Question(decided.Now, here.IsByWord ? here.AgainFrom : null, by));
            here.TryEnds = decided.Now + (options.SeatDelay * chronicle.Groups.Of(decided.Node).Count);
            here.AgainFrom = here.IsByWord ? here.TryEnds - Blur : null;
            (here.AgainBy, here.IsByWord) = (null, false);
            here.Tries++;
        }
        else if (changed.Role == RaftRole.Candidate)
        {
            here.Question.Forget();
            here.AgainBy = null;
        }
        else
        {
            here.Forget();
        }
    }

    private Instant TurnEnds(Sighting.Took took, Chronicle chronicle) =>
        took.Now + YieldedTurns.Longest(options, took.Node, chronicle) + Hearing.StoodStill;

    /// <summary>When it began to ask, and from when to when it was to; null: no such bound.</summary>
    private readonly record struct Question(Instant At, Instant? From, Instant? By);

    /// <summary>What one process has asked and was answered.</summary>
    private sealed class Trying
    {
        public RaftRole Role { get; set; }

        public Term Term { get; set; }

        public Instant? Wake { get; set; }

        /// <summary>How often it has asked since it knew a master.</summary>
        public int Tries { get; set; }

        /// <summary>Its last question is known to have carried a word.</summary>
        public bool IsByWord { get; set; }

        /// <summary>That word.</summary>
        public Words? Reason { get; set; }

        /// <summary>For a pre-vote, in this step.</summary>
        public bool IsAsked { get; set; }

        /// <summary>At the earliest, where it has its whole time.</summary>
        public Instant TryEnds { get; set; }

        public Instant? AgainFrom { get; set; }

        public Instant? AgainBy { get; set; }

        /// <summary>At the latest, to whoever has asked it last.</summary>
        public Instant YieldsUntil { get; set; }

        public HeldQuestion<Question> Question { get; } = new();

        /// <summary>By reference: what nobody has acknowledged takes another road.</summary>
        public HashSet<Message> Asked { get; } = new(ReferenceEqualityComparer.Instance);

        /// <summary>Also a question that has not left yet: it is of no try any more when it does.</summary>
        public void Forget()
        {
            (IsByWord, AgainFrom, AgainBy) = (false, null, null);
            Question.Forget();
        }
    }
}
