using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, before anybody stands: who asks whether it could win has missed its master for long enough, by its seat, and asks then; a voter says yes only where it misses it
/// too and its own log is no newer; who asks for votes has such a yes of a majority, and is not listened to where the master is heard.</summary>
/// <remarks>Whoever stands without that costs an election, and perhaps a sound master: the promises of time see it in few lives.</remarks>
internal sealed class PreVotes(ProtocolOptions options) : IOracle
{
    // Clocks drift, and who wakes late may be asked in between.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan PauseNoticed = TimeSpan.FromMilliseconds(50);

    private readonly TimeSpan missedBeats = options.BeatEvery * 1.5;
    private readonly RoadTable<(Term Term, ulong Probe, TimeSpan At)> beatsSent = new();
    private readonly ProcessTable<Follower> followers = new(static started => new Follower
    {
        Term = started.State.HardState.Term,
    });

    private readonly Dictionary<(NodeId Voter, NodeId Candidate, Term Term), string?> asked = [];

    // By reference: what nobody has acknowledged takes another road, and the group may have grown meanwhile.
    private readonly HashSet<Message> requests = new(ReferenceEqualityComparer.Instance);

    public string Name => "L4";

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Persist | Topic.Note | Topic.LeadSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (followers.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } send }
                // An old one that nobody acknowledged may leave again after newer ones.
                when beatsSent[sighting.Node, send.Link] is var newest
                    && (beat.Term.CompareTo(newest.Term) > 0 || beat.Probe > newest.Probe):
                beatsSent[sighting.Node, send.Link] = (beat.Term, beat.Probe, sighting.At);
                return null;
            case Sighting.Took took:
                here.Run(took);
                here.Disturber = null;
                if (took.Input is Input.Arrived arrived)
                {
                    Take(took, arrived, here, chronicle);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write: var write } }:
                here.Term = write.HardState?.Term ?? here.Term;
                if (
                    write.HardState is not null
                    || write.Snapshot is not null
                    || write.TruncateFrom is not null
                    || write.Append.Any(static entry => GroupHistory.VotersOf(entry) is not null)
                )
                {
                    here.IsUndisturbed = false;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged { Role: RaftRole.PreCandidate } } }:
                here.BeginToAsk();
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged { Role: RaftRole.Candidate } } }:
                here.Stand(chronicle.Groups.Of(sighting.Node));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged changed } }:
                here.Master = changed.Master;
                return here.Disturber is var (candidate, why)
                    ? $"{sighting.Node} gives its master up for {candidate}, who stands in term {changed.Term}, and {why}"
                    : null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped } }:
                here.Beat = null;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }:
                var (message, to) = send.SaidBy(sighting.Node);
                return message is null ? null : Say(sighting.Node, to, message, here, chronicle);
            default:
                return null;
        }
    }

    private void Take(Sighting.Took took, Input.Arrived arrived, Follower here, Chronicle chronicle)
    {
        var (message, from) = arrived.HeardBy(took.Node);
        if (message is Message.AppendEntries or Message.InstallSnapshot or Message.TimeoutNow)
        {
            here.IsUndisturbed = false;
        }

        switch (message)
        {
            case Message.AppendEntries beat when from == arrived.Link.Peer && from.Value < chronicle.Shape.NodeCount:
                // The newest one alone is known not to have been held on its way.
                var sent = beatsSent[from, took.Node, arrived.Link.Die];
                if (sent.Probe == beat.Probe && took.At - sent.At < missedBeats && beat.Term.CompareTo(here.Term) >= 0)
                {
                    here.Beat = (from, took.At, here.Ran);
                    here.IsUndisturbed = true;
                    here.Yield = TimeSpan.Zero;
                }

                break;
            case Message.PreVote ask:
                here.Yield = YieldedTurns.Longest(options, took.Node, chronicle);

                // Of several questions of one term a yes to any may be on its way.
                var question = (took.Node, from, ask.Term);
                if (!asked.TryGetValue(question, out var why) || why is not null)
                {
                    asked[question] = WhyNot(took, ask, here, chronicle);
                }

                break;
            case Message.RequestVote { Transfer: false } request:
                here.Disturber = HearsMaster(took, request.Because, here) is { } hears ? (from, hears) : null;
                break;
            case Message.PreVoteReply { Granted: true } reply:
                here.Granted.Add((reply.Term, new Voter(from, reply.Disk)));
                break;
            default:
                break;
        }
    }

    private string? WhyNot(Sighting voter, Message.PreVote ask, Follower here, Chronicle chronicle) =>
        HearsMaster(voter, ask.Because, here)
        ?? (
            chronicle.HasNewerLog(voter.Node, ask.LastTerm, ask.LastIndex)
                ? $"has a newer log than one up to {ask.LastIndex} of term {ask.LastTerm}"
                : null
        );

    private string? HearsMaster(Sighting voter, Report? because, Follower here)
    {
        var within = (because is null ? options.ElectionTimeoutMin : missedBeats) - Blur;
        return here.Master == voter.Node ? "is master itself"
            : here.Beat is { } beat && beat.Master == here.Master && voter.At - beat.At < within
                ? FormattableString.Invariant(
                    $"heard its master {beat.Master} {(voter.At - beat.At).TotalMilliseconds:0} ms ago"
                )
            : null;
    }

    private string? Say(NodeId node, NodeId to, Message message, Follower here, Chronicle chronicle)
    {
        switch (message)
        {
            case Message.PreVoteReply { Granted: true } reply:
                return asked.GetValueOrDefault((node, to, reply.Term)) is { } reason
                    ? $"{node} would vote for {to} in term {reply.Term}, and {reason}"
                    : null;
            case Message.PreVote ask
                when requests.Add(ask) && here.Question.Take() is var (master, ago, isFirst, named, yield):
                return ask.Because is null && named is { } still
                        ? $"{node} misses its master, and names {still} as such yet"
                    : ago < (ask.Because is null ? options.ElectionTimeoutMin : missedBeats) - Blur
                        ? FormattableString.Invariant(
                            $"{node} asks whether it could win term {ask.Term}, {ago.TotalMilliseconds:0} ms after a beat of its master {master}"
                        )
                    : isFirst && ask.Because is null ? OutOfTurn(node, ago, yield, chronicle)
                    : isFirst ? BeforeItsRank(node, master, ago, here, chronicle)
                    : null;
            case Message.RequestVote { Transfer: false } request when requests.Add(request):
                return Stand(node, request.Term, here, chronicle.Log);
            default:
                return null;
        }
    }

    // Each seat has a part of the time of its own, so that two seldom stand at once; and who has stood in vain before begins anew with a beat.
    private string? OutOfTurn(NodeId node, TimeSpan ago, TimeSpan yield, Chronicle chronicle)
    {
        var group = chronicle.Groups.Of(node);
        var seat = 0;
        while (seat < group.Count && group[seat].Node != node)
        {
            seat++;
        }

        if (seat == group.Count)
        {
            return null;
        }

        var part = (options.ElectionTimeoutMax - options.ElectionTimeoutMin) / group.Count;
        var from = options.ElectionTimeoutMin + (part * seat);
        return ago < from - Blur || ago > from + part + yield + PauseNoticed
            ? FormattableString.Invariant(
                $"{node}, in seat {seat} of {group.Count}, stands {ago.TotalMilliseconds:0} ms after the last beat, and not from {from.TotalMilliseconds:0} to {(from + part).TotalMilliseconds:0}"
            )
            : null;
    }

    // Where nothing but the master's panic has happened all others hear each other, and stand in the order of their seats.
    private string? BeforeItsRank(NodeId node, NodeId master, TimeSpan ago, Follower here, Chronicle chronicle)
    {
        var rank = chronicle
            .Groups.Of(node)
            .TakeWhile(voter => voter.Node != node)
            .Count(voter => voter.Node != master);
        // A beat that comes behind the word does not put off who has counted its rank by then.
        return
            chronicle.Faults is [Fault.Handover, Fault.Series, Fault.Panic panic]
            && here.Beat?.At < panic.At
            && ago < missedBeats + (options.SeatDelay * rank) - Blur
            ? FormattableString.Invariant(
                $"{node} stands {ago.TotalMilliseconds:0} ms after the last beat of its dying master, and {rank} others come before it"
            )
            : null;
    }

    private static string? Stand(NodeId node, Term term, Follower here, CommittedLog log)
    {
        var group = here.StoodIn;
        var count = group.Count(voter => voter.Node == node || here.Granted.Contains((term, voter)));
        return count >= log.VotesWanted(group, node)
            ? null
            : $"{node} stands in term {term}, and only {count} of {group.Count} have said that they would vote for it";
    }

    /// <summary>What one process has heard and said.</summary>
    private sealed class Follower
    {
        private (Instant Wake, Instant Now)? last;

        public Term Term { get; set; }

        public NodeId? Master { get; set; }

        /// <summary>Who asks for its vote in this step, and why it is not to listen.</summary>
        public (NodeId Candidate, string Why)? Disturber { get; set; }

        /// <summary>So long it ran: what it did not run it charges to nobody.</summary>
        public TimeSpan Ran { get; private set; }

        /// <summary>Its master's last one that was not late.</summary>
        public (NodeId Master, TimeSpan At, TimeSpan Ran)? Beat { get; set; }

        /// <summary>That beat is the last thing that has put off its standing; and it has the seat that it had then.</summary>
        public bool IsUndisturbed { get; set; }

        /// <summary>So long it may let another one go first, who has asked since that beat.</summary>
        public TimeSpan Yield { get; set; }

        /// <summary>It asks whether it could win, so long after the last beat of this master, and tells people that this one leads.</summary>
        public HeldQuestion<(
            NodeId Master,
            TimeSpan Ago,
            bool IsFirst,
            NodeId? Named,
            TimeSpan Yield
        )> Question { get; } = new();

        /// <summary>When it began to stand: its question waits for its disk, and the group may be another by then.</summary>
        public EquatableArray<Voter> StoodIn { get; set; }

        public HashSet<(Term Term, Voter Voter)> Granted { get; } = [];

        public void Run(Sighting.Took took)
        {
            if (last is var (wake, now))
            {
                var pause = took.Now - wake;
                Ran += took.Now - now - (pause >= PauseNoticed ? pause : TimeSpan.Zero);

                // A pause ends its wait, and who asks then makes it wait anew.
                IsUndisturbed &= pause < PauseNoticed || Yield == TimeSpan.Zero;
            }

            last = (took.NextWake, took.Now);
        }

        public void BeginToAsk()
        {
            Question.Begin(Beat is { } beat ? (beat.Master, Ran - beat.Ran, IsUndisturbed, Master, Yield) : null);
            IsUndisturbed = IsUndisturbed && Beat is null;
        }

        public void Stand(EquatableArray<Voter> voters)
        {
            StoodIn = voters;
            Question.Forget();
        }
    }
}
