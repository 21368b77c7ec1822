using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, while nobody leads: who has given its vote does not stand against it at once, who was told of a term asks in a later one, who refuses
/// another for its own newer log stands soon itself, and so does again who stood in vain because of its master's last words.</summary>
/// <remarks>Each of these costs an election, and sometimes all of them: where one log alone can win, nobody else ever will.</remarks>
internal sealed class DueCandidacies(ProtocolOptions options) : IOracle
{
    // Clocks drift, and who wakes late stands late.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(5);

    private readonly ProcessTable<Waiting> waiting = new(static started => new Waiting
    {
        Vote = started.State.HardState.Vote,
    });

    public string Name => "L4";

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (waiting.See(sighting) is not { } here)
        {
            return null;
        }

        if (here.LackedEpoch is { } epoch && sighting is Sighting.Decided { Effect: Effect.Persist persist })
        {
            here.LackedEpoch = Brings(persist.Write, epoch) ? null : epoch;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                return Took(took, here, chronicle);
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState: { } state } } decided:
                if (state.RetiredBy != 0)
                {
                    // A recovery has put its disk out: it never stands again.
                    here.StandsBy = null;
                }

                if (state.Vote is { } vote && vote != here.Vote && vote.Node != decided.Node)
                {
                    (here.VotedAt, here.StandsBy) = (decided.Now, null);
                }

                here.Vote = state.Vote;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged changed } }:
                here.HasMaster = changed.Master is not null;
                here.Tries = here.HasMaster ? 0 : here.Tries;
                here.StandsBy = null;
                here.StandsAgainBy = here.HasMaster ? null : here.StandsAgainBy;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged role } } decided:
                here.StandsBy = null;
                here.Tries += role.Role == RaftRole.PreCandidate ? 1 : 0;
                here.StandsAgainBy =
                    role.Role == RaftRole.Candidate && here.IsExcused ? AgainBy(decided, here.Tries, chronicle) : null;
                if (role.Role == RaftRole.PreCandidate)
                {
                    here.StoodAfter.Begin(here.VotedAt is { } at ? decided.Now - at : TimeSpan.MaxValue);
                }
                else if (role.Role == RaftRole.Candidate)
                {
                    here.StoodAfter.Forget();
                }

                here.IsExcused &= role.Role == RaftRole.Candidate;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RecoveryLearned learned } }:
                // Until its log has that, it has no vote.
                (here.StandsBy, here.LackedEpoch) = (null, learned.Mark.Epoch);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped } }:
                (here.Told, here.StandsBy) = (here.ToldBefore, null);
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node).Message is Message.PreVote ask
                    && here.Asked.Add(ask)
                    && here.StoodAfter.Take() is { } after:
                here.IsExcused = ask.Because is not null;
                return WhyNot(ask, after, here) is { } reason ? $"{sighting.Node} {reason}" : null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node).Message is Message.RequestVote { Because: null }:
                // That master has come back meanwhile, and its words are about another life.
                here.StandsAgainBy = null;
                return null;
            case Sighting.Decided { Effect: Effect.Send send } decided
                // A copy that came through others is not answered.
                when here.HasNewerLog && send.SaidBy(decided.Node).Message is Message.PreVoteReply { Granted: false }:
                here.HasNewerLog = false;
                here.StandsBy = decided.Now + options.ElectionTimeoutMax + Hearing.StoodStill;
                return null;
            default:
                return null;
        }
    }

    private string? Took(Sighting.Took took, Waiting here, Chronicle chronicle)
    {
        var pause = took.Now - here.Wake;
        if (here.Wake != default && pause > Hearing.StoodStill)
        {
            here.VotedAt += pause;
            (here.StandsBy, here.StandsAgainBy) = (null, null);
        }

        here.Wake = took.NextWake;
        here.ToldBefore = here.Told;
        here.HasNewerLog = false;
        if (here.StandsBy is { } by && took.Now > by + here.YieldAt(by))
        {
            here.StandsBy = null;
            return $"{took.Node} has refused another for its own newer log, and does not stand itself";
        }

        if (here.StandsAgainBy is { } again && took.Now > again + here.YieldAt(again))
        {
            here.StandsAgainBy = null;
            return $"{took.Node} stood because of its master's last words, was not elected, and does not stand again";
        }

        var message = took.Input is Input.Arrived arrived ? arrived.HeardBy(took.Node).Message : null;
        if (message is Message.PreVote)
        {
            here.Asking = (took.Now, YieldedTurns.Longest(options, took.Node, chronicle));
        }

        switch (message)
        {
            case Message.AppendEntries or Message.InstallSnapshot:
                here.StandsBy = null;
                break;
            case Message.TimeoutNow:
                here.IsExcused = false;
                break;
            case Message.PreVoteReply { Granted: false } refused when refused.Term.CompareTo(here.Told) > 0:
                here.Told = refused.Term;
                break;
            case Message.PreVote ask
                when here is { HasMaster: false, StandsBy: null, LackedEpoch: null } && IsBehind(ask, took, chronicle):
                here.HasNewerLog = true;
                break;
            default:
                break;
        }

        return null;
    }

    private static bool Brings(DiskWrite write, long epoch) =>
        write
            .Append.Concat(write.Snapshot?.Entries ?? [])
            .Any(entry => entry.Payload is EntryPayload.Recovered recovered && recovered.Epoch >= epoch);

    private string? WhyNot(Message.PreVote ask, TimeSpan afterVote, Waiting here) =>
        ask.Term.CompareTo(here.Told) <= 0
            ? $"asks whether it could win term {ask.Term}, and was told of term {here.Told}"
        : ask.Because is null && afterVote < options.ElectionTimeoutMin - Blur
            ? FormattableString.Invariant(
                $"stands {afterVote.TotalMilliseconds:0} ms after it gave its vote to {here.Vote?.Node}"
            )
        : null;

    /// <summary>By seat, and after twice the time with each try: slow disks need it. Null: who is told to die
    /// itself lets all others go first.</summary>
    private Instant? AgainBy(Sighting.Decided stands, int tries, Chronicle chronicle)
    {
        var voters = chronicle.Groups.Of(stands.Node);
        var seat = voters.ToList().FindIndex(voter => voter.Node == stands.Node);
        var tryTakes = options.SeatDelay * (voters.Count + seat) * (1 << Math.Clamp(tries - 1, 0, 17));
        var timeoutMax = options.ElectionTimeoutMax * 8;
        return seat < 0 || chronicle.HasWordOn(stands.Node)
            ? null
            : stands.Now + (tryTakes < timeoutMax ? tryTakes : timeoutMax) + Hearing.StoodStill;
    }

    /// <summary>The asker's log is older than what a voter has on its disk.</summary>
    private static bool IsBehind(Message.PreVote ask, Sighting.Took voter, Chronicle chronicle) =>
        chronicle.Disk(voter.Node) is { } disk
        && chronicle.Groups.Of(voter.Node).Contains(new Voter(voter.Node, disk.Disk))
        && !chronicle.Log.IsLost(new Voter(voter.Node, disk.Disk))
        && chronicle.HasNewerLog(voter.Node, ask.LastTerm, ask.LastIndex);

    /// <summary>What one process has said and heard since it began.</summary>
    private sealed class Waiting
    {
        public Instant Wake { get; set; }

        public Voter? Vote { get; set; }

        public Instant? VotedAt { get; set; }

        public bool HasMaster { get; set; }

        /// <summary>Of a recovery that it has heard of, and that its log has not yet; null: none.</summary>
        public long? LackedEpoch { get; set; }

        /// <summary>How often it has asked to stand since it knew a master.</summary>
        public int Tries { get; set; }

        /// <summary>The highest term that a refusal has named.</summary>
        public Term Told { get; set; }

        public Term ToldBefore { get; set; }

        /// <summary>How long after its vote it began to stand.</summary>
        public HeldQuestion<TimeSpan> StoodAfter { get; } = new();

        /// <summary>By reference: what nobody has acknowledged takes another road, and may be of an earlier term by then.</summary>
        public HashSet<Message> Asked { get; } = new(ReferenceEqualityComparer.Instance);

        /// <summary>Than the one that asks it in this step.</summary>
        public bool HasNewerLog { get; set; }

        /// <summary>It asks because of its master's last words.</summary>
        public bool IsExcused { get; set; }

        /// <summary>It stands again by then, unless somebody leads; null: nobody waits for it.</summary>
        public Instant? StandsAgainBy { get; set; }

        /// <summary>It has the newer log, and stands by then; null: nobody waits for it.</summary>
        public Instant? StandsBy { get; set; }

        /// <summary>When another one asked it last, and how long it may let that one go first.</summary>
        public (Instant At, TimeSpan Yield)? Asking { get; set; }

        /// <summary>So much later it may stand than it was due to: once, however many ask.</summary>
        public TimeSpan YieldAt(Instant due) =>
            Asking is var (at, yield) && at + yield + Hearing.StoodStill >= due ? yield : TimeSpan.Zero;
    }
}
