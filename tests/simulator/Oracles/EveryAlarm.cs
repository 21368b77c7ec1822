using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6, its other half: the master that opened an incident tells people of it as soon as it is committed, and again where that
/// was too old to leave its process; and of whom it is about.</summary>
internal sealed class EveryAlarm : IOracle
{
    private readonly Dictionary<(LogIndex Index, Term Term), NodeId> openedBy = [];
    private readonly ProcessTable<Herald> heralds = new(static _ => new Herald());

    public string Name => "S6";

    public Topic Sees => Topic.NewsTaken | Topic.Persist | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (heralds.See(sighting) is not { } herald)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged changed } }:
                herald.Leads = changed.Role == RaftRole.Leader ? changed.Term : null;
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (var entry in persist.Write.Append)
                {
                    if (entry.Payload is EntryPayload.Opened)
                    {
                        openedBy.TryAdd((entry.Index, entry.Term), sighting.Node);
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                foreach (var entry in committed.Entries)
                {
                    if (openedBy.TryGetValue((entry.Index, entry.Term), out var by) && by == sighting.Node)
                    {
                        herald.Owe(entry.Term, new IncidentId(entry.Index));
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Alarm alarm }:
                herald.Owed.Remove(alarm.Incident);
                return Untrue(alarm, chronicle);
            case Sighting.Took took:
                // The step in which it was to be told is over.
                if (herald.Owed.Count > 0)
                {
                    return $"{sighting.Node} has committed incident {herald.Owed.Min()} as master, and tells nobody";
                }

                if (took.Input is Input.Returned { Effect: Effect.Alarm late })
                {
                    herald.Owe(late.Decision.Term, late.Incident);
                }

                return null;
            default:
                return null;
        }
    }

    // People go to the machine that it names.
    private static string? Untrue(Effect.Alarm alarm, Chronicle chronicle) =>
        chronicle.Log.Find(alarm.Incident)?.Opened is { } opened
        && (alarm.Victim, alarm.Kind) != (opened.Victim, opened.Kind)
            ? $"people are told that incident {alarm.Incident} is a {alarm.Kind} of {alarm.Victim}, and it is a {opened.Kind} of {opened.Victim}"
            : null;

    private sealed class Herald
    {
        /// <summary>Null: it is no master.</summary>
        public Term? Leads { get; set; }

        /// <summary>To be told in this step.</summary>
        public HashSet<IncidentId> Owed { get; } = [];

        // Whoever leads no more leaves it: an alarm that may have been raised is not raised twice.
        public void Owe(Term term, IncidentId incident)
        {
            if (Leads == term)
            {
                Owed.Add(incident);
            }
        }
    }
}
