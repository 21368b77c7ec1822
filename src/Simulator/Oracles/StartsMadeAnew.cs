using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H3: a start that comes back to its master as too old has not happened, and is made anew while there is time.</summary>
internal sealed class StartsMadeAnew(ProtocolOptions options, Hearing hearing) : IOracle
{
    // A master that has nothing else to do looks with each beat, and a timer may be late.
    private readonly TimeSpan looksEvery = (options.BeatEvery * 1.5) + TimeSpan.FromMilliseconds(50);

    // What is older may have lost its handler meanwhile.
    private static readonly TimeSpan IsThereFor = TimeSpan.FromSeconds(2);

    private readonly ProcessTable<Master> masters = new(static _ => new Master());

    public string Name => "H";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees =>
        Topic.NewsTaken | Topic.ReplyTaken | Topic.AppendDecided | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (masters.See(sighting) is not { } master)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                master.Doubt.Hear(took, chronicle);
                return took.IsRoutine ? null : Took(took, master, chronicle);
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node) is (Message.AppendEntries beat, _):
                master.Doubt.Beats(beat);
                return null;
            case Sighting.Decided decided when decided.Effect.CallBy(sighting.Node) is { } call:
                master.Owed.Remove((call.Incident, call.Handler));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged changed } }:
                master.Leads = changed.Role == RaftRole.Leader ? changed.Term : null;
                master.Owed.Clear();
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.Paused } }:
                // By now it may not know any more where the handler is, nor that it is master.
                master.Owed.Clear();
                master.Doubt.StoodStill(sighting);
                return null;
            default:
                return null;
        }
    }

    private string? Took(Sighting.Took took, Master master, Chronicle chronicle)
    {
        if (took.Input is Input.HandlersPresent now)
        {
            master.Present = now.Names;

            // Who is away for a second is called absent.
            foreach (var owed in master.Owed.Keys.Where(owed => !now.Names.Contains(owed.Handler)).ToArray())
            {
                master.Owed.Remove(owed);
            }
        }

        // An earlier start of it may have been answered meanwhile.
        if (AnswerIn(took) is { } answer)
        {
            master.Answered.Add(answer);
            master.Owed.Remove(answer);
        }

        if (master.Doubt.IsOpen)
        {
            master.SureSince = Ran(took);
            master.Doubt.Count(took, chronicle);
        }

        foreach (var ((incident, handler), since) in master.Owed)
        {
            if (
                MayBeBack(incident, handler, chronicle)
                && IsHeardAtAll(chronicle.Log.Find(incident)!.Opened.Victim, took.Node)
            )
            {
                // Be it by a late frame: it waits for the silence anew, and may be given up meanwhile (H4). Peers may hear it for longer.
                master.Owed.Remove((incident, handler));
            }
            else if (
                Ran(took) - (since > master.SureSince ? since : master.SureSince)
                    > looksEvery + (options.SilentAfter * 2)
                && IsWanted(incident, handler, took.Node, master, chronicle)
            )
            {
                return $"H3: the start of {handler} for incident {incident} came back to {took.Node} as too old, and is not made anew";
            }
        }

        // One whose time was over by then has been given up before.
        if (
            took.Input is Input.Returned { Effect: Effect.StartHandler { Call: var call, Decision: var decision } }
            && master.Leads == call.Term
            && took.Now - decision.At < (call.Deadline < IsThereFor ? call.Deadline : IsThereFor)
            && !master.Answered.Contains((call.Incident, call.Handler))
            && IsWanted(call.Incident, call.Handler, took.Node, master, chronicle)
        )
        {
            master.Owed[(call.Incident, call.Handler)] = Ran(took);
        }

        return null;
    }

    // By the time in which it ran: that it stood still it says only with its next step.
    private TimeSpan Ran(Sighting.Took took) => hearing.Of(took.Node)?.Ran ?? TimeSpan.Zero;

    private static (IncidentId Incident, string Handler)? AnswerIn(Sighting.Took took) =>
        took.Input switch
        {
            Input.HandlerAnswered answered => (answered.Incident, answered.Result.Handler),
            Input.Arrived arrived when arrived.HeardBy(took.Node).Message is Message.HandlerAnswer answer => (
                answer.Incident,
                answer.Result.Handler
            ),
            _ => null,
        };

    private bool IsWanted(IncidentId incident, string handler, NodeId node, Master master, Chronicle chronicle) =>
        master.Present.Contains(handler)
        && chronicle.Log.Find(incident) is { Closed: null, Opened: var opened }
        && !chronicle.Log.IsForgotten(incident)
        && !(MayBeBack(incident, handler, chronicle) && IsHeard(opened.Victim, node))
        // Its next life may be heard through peers alone.
        && !(IsFollowed(opened, chronicle) && chronicle.Running(opened.Victim) is not null);

    // Who has had another life since, or was only silent, may be heard again: a master that has stood still listens first.
    private static bool MayBeBack(IncidentId incident, string handler, Chronicle chronicle) =>
        chronicle.Log.Find(incident) is { Opened: var opened }
        && (
            IsFollowed(opened, chronicle)
            || opened.Kind == EventKind.Silent
            || NeedsSilence(incident, handler, chronicle)
        );

    private static bool NeedsSilence(IncidentId incident, string handler, Chronicle chronicle) =>
        chronicle.Log.Find(incident)?.Opened.Handlers.Any(known => known.NeedsSilence && known.Name == handler) == true;

    private static bool IsFollowed(EntryPayload.Opened opened, Chronicle chronicle) =>
        chronicle.LastBoot(opened.Victim) is { Life: var life }
        && (opened.Life.Boot == default ? opened.Life.Tag != life.Tag : opened.Life != life);

    // The log is about to close the incident.
    private bool IsHeard(NodeId victim, NodeId master) =>
        hearing.Of(master)?.HeardAgo(victim) <= options.SilentAfter + Hearing.Blur;

    private bool IsHeardAtAll(NodeId victim, NodeId master) =>
        IsHeard(victim, master) || hearing.Of(master)?.SpokeAgo(victim) <= options.SilentAfter;

    private sealed class Master
    {
        /// <summary>Null: it does not.</summary>
        public Term? Leads { get; set; }

        /// <summary>Handlers that are connected to it.</summary>
        public EquatableArray<string> Present { get; set; }

        /// <summary>Starts that came back, and how long it had run by then.</summary>
        public Dictionary<(IncidentId Incident, string Handler), TimeSpan> Owed { get; } = [];

        public HashSet<(IncidentId Incident, string Handler)> Answered { get; } = [];

        public LeadInDoubt Doubt { get; } = new();

        /// <summary>How long it had run when it was last in doubt.</summary>
        public TimeSpan SureSince { get; set; }
    }
}
