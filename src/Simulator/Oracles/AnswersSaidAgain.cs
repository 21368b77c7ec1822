using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1, on its way: a master that asks a handler again has not heard what it answered, and is told at once.</summary>
/// <remarks>Else a handler that has done its part is called late, and the verdict of the incident is "failed".</remarks>
internal sealed class AnswersSaidAgain : IOracle
{
    private readonly ProcessTable<Desk> desks = new(static _ => new Desk());

    public string Name => "H";

    public Topic Sees => Topic.NewsTaken | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (desks.See(sighting) is not { } desk)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                var owed = desk.Owed;
                desk.Take(took);
                return owed is not null
                    ? $"{took.Node} was asked again what {owed.Handler} answered for incident {owed.Incident}, and has not said it"
                    : null;
            case Sighting.Decided { Effect: Effect.StartHandler start }:
                desk.Begin(start.Call);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged changed } }:
                desk.Master = changed.Master;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped } }:
                desk.Owed = null;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node).Message is Message.HandlerAnswer answer
                    && desk.Owed is { } call
                    && (answer.Incident, answer.Result.Handler) == (call.Incident, call.Handler):
                desk.Owed = null;
                return null;
            default:
                return null;
        }
    }

    private sealed class Desk
    {
        private readonly Dictionary<(IncidentId Incident, string Handler), (Term Term, ulong Process)> begun = [];
        private readonly HashSet<(IncidentId Incident, string Handler)> answered = [];
        private Message.HandlerStart? heard;

        /// <summary>Whom the process takes for master; null: nobody.</summary>
        public NodeId? Master { get; set; }

        /// <summary>Its answer is to be said again in this very step.</summary>
        public HandlerCall? Owed { get; set; }

        public void Take(Sighting.Took took)
        {
            (heard, Owed) = (null, null);
            if (took.Input is Input.HandlerAnswered given)
            {
                Answer((given.Incident, given.Result.Handler), given.Term);
            }
            else if (
                took.Input is Input.Arrived arrived
                && arrived.HeardBy(took.Node).Message is Message.HandlerStart start
            )
            {
                var name = (start.Call.Incident, start.Call.Handler);
                if (start.Call.Term.CompareTo(begun.GetValueOrDefault(name).Term) > 0)
                {
                    // A later term's call replaces it, also one that comes too late to start anything, and what it answers after that is not kept.
                    begun.Remove(name);
                    answered.Remove(name);
                }

                // Of copies that peers pass on, all but the first are dropped.
                if (arrived.Frame.Message is Message.Relayed)
                {
                    return;
                }

                heard = start;
                var isAgain = begun.GetValueOrDefault(name) == (start.Call.Term, start.Process);
                Owed = isAgain && answered.Contains(name) && arrived.Link.Peer == Master ? start.Call : null;
            }
        }

        // It may still run for an earlier master.
        private void Answer((IncidentId Incident, string Handler) name, Term term)
        {
            if (begun.GetValueOrDefault(name).Term == term)
            {
                answered.Add(name);
            }
        }

        public void Begin(HandlerCall call)
        {
            var name = (call.Incident, call.Handler);
            begun[name] = heard is { } start ? (call.Term, start.Process) : default;
            answered.Remove(name);
        }
    }
}
