using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H3: a process starts a handler on another's word only if the word is meant for it, and no later master has decided since; and it answers
/// that word with no other run's answer.</summary>
/// <remarks>A process before it may have carried the same word out; and a later master knows what is left to do, which may be nothing.</remarks>
internal sealed class MeantStarts : IOracle
{
    private readonly ProcessTable<Starter> starters = new(static _ => new Starter());

    public string Name => "H";

    public Topic Sees => Topic.Step | Topic.HelloDecided | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (starters.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Returned { Effect: Effect.StartHandler { Call: var call } } }:
                here.Begun.Remove((call.Incident, call.Handler));
                here.Start = null;
                return null;
            case Sighting.Took took:
                here.Start = (took.Input as Input.Arrived)?.HeardBy(took.Node).Message as Message.HandlerStart;
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Hello hello } }:
                here.Nonce = hello.Nonce;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged changed } }:
                here.LeadsIn = changed.Role == RaftRole.Leader ? changed.Term : null;
                here.LedIn = here.LeadsIn ?? here.LedIn;
                return null;
            case Sighting.Decided { Effect: Effect.StartHandler { Call: var call } }
                when here.Start is { } start && NameOf(start.Call) == NameOf(call):
                var wrong = WhatIsWrong(start, here);
                here.Begun[(call.Incident, call.Handler)] = call.Term;
                return wrong is null
                    ? null
                    : $"H3: {sighting.Node} starts {call.Handler} for incident {call.Incident} on a word of term {call.Term}, {wrong}";
            case Sighting.Decided { Effect: Effect.Send send }
                when here.Start is { Call: var call }
                    && send.ReportedBy(sighting.Node).Message is Message.HandlerAnswer answer
                    && (answer.Incident, answer.Result.Handler) == (call.Incident, call.Handler)
                    && answer.Term != call.Term:
                return $"H3: {sighting.Node} answers the start of {call.Handler} in term {call.Term} with what was said to the one in term {answer.Term}";
            default:
                return null;
        }
    }

    private static (IncidentId, string, Term) NameOf(HandlerCall call) => (call.Incident, call.Handler, call.Term);

    private static string? WhatIsWrong(Message.HandlerStart start, Starter here) =>
        start.Process != here.Nonce ? "which is meant for another process"
        : here.LeadsIn is { } own && own != start.Call.Term ? $"and leads itself in term {own}"
        : here.LedIn.CompareTo(start.Call.Term) > 0 ? $"and has led since, in term {here.LedIn}"
        : here.Begun.TryGetValue((start.Call.Incident, start.Call.Handler), out var term)
        && term.CompareTo(start.Call.Term) >= 0
            ? $"and has started it on one of term {term}"
        : null;

    private sealed class Starter
    {
        /// <summary>Its name in its hellos.</summary>
        public ulong Nonce { get; set; }

        public Term? LeadsIn { get; set; }

        /// <summary>The last term in which it was the master.</summary>
        public Term LedIn { get; set; }

        /// <summary>In this step; null: no start.</summary>
        public Message.HandlerStart? Start { get; set; }

        /// <summary>The term of the last word that was carried out.</summary>
        public Dictionary<(IncidentId Incident, string Handler), Term> Begun { get; } = [];
    }
}
