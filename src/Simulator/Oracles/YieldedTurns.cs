using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, one after the other: who has said that it would vote for another one lets that one go first, unless it asks already and has the earlier seat;
/// and where nothing has come of the other one, it goes on with the yeses that it has (ADR 51).</summary>
/// <remarks>Split votes are what misses the promised time, in two of a thousand elections: too few for a sweep's percentiles.</remarks>
internal sealed class YieldedTurns(ProtocolOptions options, RelayedCopies copies) : IOracle
{
    // Clocks drift.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(5);

    private readonly ProcessTable<Turn> turns = new(static _ => new Turn());

    public string Name => "L4";

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Persist | Topic.Note;

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    /// <summary>So long a voter may let another one go first: by its seat, and after all others where its own death is told.</summary>
    public static TimeSpan Longest(ProtocolOptions options, NodeId node, Chronicle chronicle)
    {
        var isTold = chronicle.HasWordOn(node);
        var before = SeatOf(node, node, chronicle) + (isTold ? chronicle.Groups.Of(node).Count : 0);
        return options.BeatEvery + (options.SeatDelay * before);
    }

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (turns.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                return Took(took, here, chronicle);
            case Sighting.Decided { Effect: Effect.Send send } decided:
                Said(decided, send.SaidBy(decided.Node), here, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged role } } decided:
                return Changed(decided, role, here);
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged { Master: not null } } }:
                here.Yields = null;
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState.Vote: { } vote } }
                when vote.Node != sighting.Node:
                // Who votes for another asks no more, and no fact tells of that.
                here.Role = RaftRole.Follower;
                here.Forget();
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped or Fact.RecoveryLearned } }:
            case Sighting.Decided
            {
                Effect: Effect.Persist
                {
                    Write: { Append.Count: > 0 } or { Snapshot: not null } or { HardState: not null }
                }
            }:
                // It may not have had that yes, or the seats are others now.
                here.Forget();
                return null;
            default:
                return null;
        }
    }

    /// <returns>How many sit before it in the group that a node knows; all, where it has no seat.</returns>
    private static int SeatOf(NodeId voter, NodeId knownAt, Chronicle chronicle) =>
        chronicle.Groups.Of(knownAt).TakeWhile(one => one.Node != voter).Count();

    private static bool IsLost(NodeId node, Chronicle chronicle) =>
        chronicle.Groups.Of(node).Any(voter => voter.Node == node && chronicle.Log.IsLost(voter));

    private string? Took(Sighting.Took took, Turn here, Chronicle chronicle)
    {
        // By the step before, in which it was woken and could have.
        if (here.StandsBy < here.WokeAt && !IsLost(took.Node, chronicle))
        {
            here.StandsBy = null;
            return $"{took.Node} has the yes of a majority, nobody else has stood, and it does not";
        }

        if (took.Now - here.Wake > Hearing.StoodStill)
        {
            // Who finds that it stood still waits for nobody, and does not stand by what it has kept.
            (here.Yields, here.StandsBy) = (null, null);
        }

        here.Wake = took.NextWake;
        here.WokeAt = took.Input is Input.Woke ? took.Now : null;
        here.MayYieldUntil = here.MayYieldUntil < here.WokeAt ? null : here.MayYieldUntil;
        var (message, from) = took.Input is Input.Arrived arrived ? arrived.HeardBy(took.Node) : default;
        here.IsOwnChoice = took.Input is Input.Woke || message is Message.PreVoteReply;
        here.AskedFirstBy = null;
        switch (message)
        {
            case Message.PreVote:
                // For an earlier one it may wait already, and then no longer than it meant to.
                here.AskedFirstBy = here.MayYieldUntil is null ? from : null;
                var until = took.Now + Longest(options, took.Node, chronicle) + Hearing.StoodStill;
                here.MayYieldUntil = Instant.Max(here.MayYieldUntil ?? until, until);
                break;
            case Message.PreVoteReply { Granted: true } yes
                when here.Role == RaftRole.PreCandidate && yes.Term == here.AsksFor && !copies.IsRepeated(took):
                here.Yeses.Add(new Voter(from, yes.Disk));
                var group = chronicle.Groups.Of(took.Node);
                if (
                    SeatOf(took.Node, took.Node, chronicle) < group.Count
                    && group.Count(voter => voter.Node == took.Node || here.Yeses.Contains(voter)) > group.Count / 2
                )
                {
                    here.StandsBy ??= Instant.Max(took.Now, here.MayYieldUntil ?? took.Now);
                }

                break;
            default:
                break;
        }

        return null;
    }

    private static void Said(
        Sighting.Decided decided,
        (Message? Message, NodeId To) said,
        Turn here,
        Chronicle chronicle
    )
    {
        if (said.Message is not Message.PreVoteReply { Granted: true } || said.To != here.AskedFirstBy)
        {
            return;
        }

        var seat = SeatOf(decided.Node, decided.Node, chronicle);
        if (
            seat < chronicle.Groups.Of(decided.Node).Count
            && (here.Role != RaftRole.PreCandidate || SeatOf(said.To, decided.Node, chronicle) < seat)
        )
        {
            here.Yields = (said.To, decided.Now);
        }
    }

    private string? Changed(Sighting.Decided decided, Fact.RoleChanged changed, Turn here)
    {
        here.Forget();
        (here.Role, here.AsksFor) = (changed.Role, new Term(changed.Term.Value + 1));
        return
            changed.Role is RaftRole.PreCandidate or RaftRole.Candidate
            && here is { IsOwnChoice: true, Yields: var (to, since) }
            && decided.Now - since < options.BeatEvery - Blur
            ? FormattableString.Invariant(
                $"{decided.Node} stands {(decided.Now - since).TotalMilliseconds:0} ms after it has said that it would vote for {to}"
            )
            : null;
    }

    /// <summary>What one process has been asked and has answered.</summary>
    private sealed class Turn
    {
        public RaftRole Role { get; set; }

        public Term AsksFor { get; set; }

        public HashSet<Voter> Yeses { get; } = [];

        /// <summary>In this step, and nobody for a while before.</summary>
        public NodeId? AskedFirstBy { get; set; }

        /// <summary>Null: it has been woken since whatever it may have waited for was over.</summary>
        public Instant? MayYieldUntil { get; set; }

        public (NodeId To, Instant Since)? Yields { get; set; }

        public Instant? Wake { get; set; }

        /// <summary>Null: its last step had another input.</summary>
        public Instant? WokeAt { get; set; }

        /// <summary>No master and no operator tells it in this step to stand.</summary>
        public bool IsOwnChoice { get; set; }

        /// <summary>Null: nobody waits for it.</summary>
        public Instant? StandsBy { get; set; }

        public void Forget()
        {
            Yeses.Clear();
            StandsBy = null;
        }
    }
}
