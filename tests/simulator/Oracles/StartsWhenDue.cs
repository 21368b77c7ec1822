using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1, H5: a handler that waits for its victim's silence, or whose kind has not come yet, is asked once it has, whoever else has had
/// the verdict by then.</summary>
internal sealed class StartsWhenDue(ProtocolOptions options, Hearing hearing) : IOracle
{
    private readonly HashSet<(IncidentId Incident, string Handler)> asked = [];
    private readonly Dictionary<(IncidentId Incident, string Handler), TimeSpan> due = [];
    private readonly Dictionary<NodeId, EquatableArray<string>> present = [];
    private readonly Dictionary<NodeId, TimeSpan> pausedUntil = [];
    private readonly Dictionary<(NodeId Asker, NodeId Suspect), TimeSpan> answeredAt = [];
    private readonly Dictionary<NodeId, Dictionary<NodeId, NodeHealth>> health = [];

    public string Name => "H";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.NewsTaken | Topic.FrameDecided | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                present[sighting.Node] = [];
                health[sighting.Node] = [];
                due.Clear();
                return null;
            case Sighting.Took { Input: Input.HandlersPresent now }:
                present[sighting.Node] = now.Names;
                due.Clear();
                return null;
            case Sighting.Decided decided when decided.Effect.CallBy(sighting.Node) is { } call:
                asked.Add((call.Incident, call.Handler));
                due.Remove((call.Incident, call.Handler));
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: (DiagnosticEvent.RoleChanged or DiagnosticEvent.Paused) and var diagnostic
                }
            }:
                due.Clear();
                if (diagnostic is DiagnosticEvent.Paused)
                {
                    pausedUntil[sighting.Node] = sighting.At;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.HealthChanged changed } }:
                health[sighting.Node][changed.Node] = changed.Health;
                return null;
            case Sighting.Decided { Effect: Effect.Committed } when chronicle.Master == sighting.Node:
                Expect(sighting, chronicle);
                return null;
            case Sighting.Took took:
                if ((took.Input as Input.Arrived)?.HeardBy(took.Node) is (Message.LivenessReply, var suspect))
                {
                    answeredAt[(took.Node, suspect)] = took.At;
                }

                return Overdue(took, chronicle);
            default:
                return null;
        }
    }

    // Those that are connected to the master itself: no road can fail.
    private void Expect(Sighting committed, Chronicle chronicle)
    {
        foreach (var entry in chronicle.Log.Fresh.Where(entry => entry.Term == chronicle.MasterTerm))
        {
            var (incident, called) = entry.Payload switch
            {
                EntryPayload.FellSilent silent => (silent.Incident, BySilence(silent.Incident, entry, chronicle.Log)),
                EntryPayload.Reported report => (report.Incident, ByReport(report.Incident, entry, chronicle.Log)),
                _ => (default, []),
            };
            foreach (var handler in called)
            {
                if (present[committed.Node].Contains(handler.Name) && !asked.Contains((incident, handler.Name)))
                {
                    due[(incident, handler.Name)] =
                        committed.At + (options.BeatEvery * 2) + Grace(committed, incident, chronicle);
                }
            }
        }
    }

    // Against who is heard in a later life nobody is started, and he may have died in that one by now. And a master that has stood still listens
    // first.
    private TimeSpan Grace(Sighting committed, IncidentId incident, Chronicle chronicle) =>
        committed.At - pausedUntil.GetValueOrDefault(committed.Node, TimeSpan.MinValue / 2) <= options.SilentAfter
        || (
            chronicle.Log.Find(incident) is { Opened: var opened }
            && chronicle.LastBoot(opened.Victim)?.Boot != opened.Boot
        )
            ? options.SilentAfter
            : TimeSpan.Zero;

    // Whom the verdict waits for is given up at his deadline.
    private static HandlerDeclaration[] BySilence(IncidentId incident, Entry entry, CommittedLog log)
    {
        var called = log.Find(incident)?.CalledBy(entry.Index).ToArray() ?? [];
        return Array.Exists(called, handler => handler.Required)
            ? Array.FindAll(called, handler => handler is { NeedsSilence: true, Required: false })
            : [];
    }

    private static HandlerDeclaration[] ByReport(IncidentId incident, Entry entry, CommittedLog log) =>
        log.Find(incident) is { } logged
            ?
            [
                .. logged
                    .CalledBy(entry.Index)
                    .Except(logged.CalledBy(entry.Index.Previous))
                    .Where(handler => !handler.NeedsSilence || logged.Opened.Kind == EventKind.Silent),
            ]
            : [];

    private string? Overdue(Sighting.Took took, Chronicle chronicle)
    {
        if (took.Node != chronicle.Master)
        {
            return null;
        }

        foreach (var ((incident, handler), until) in due)
        {
            if (took.At <= until || chronicle.Log.Find(incident) is not { Closed: null, Opened: var opened })
            {
                continue;
            }

            // A cut may end as its silence is written: nobody is started against who is heard again, or has booted and only lacks its agent.
            var isBack =
                health[took.Node].GetValueOrDefault(opened.Victim) == NodeHealth.AgentDown
                && chronicle.LastBoot(opened.Victim)?.Boot != opened.Boot;
            if (!isBack && !IsHeard(took, opened.Victim))
            {
                return $"H1: {handler} is due for incident {incident}, as it has waited for, and is not asked";
            }
        }

        return null;
    }

    // By its heartbeats, by another frame, be it one that a clogged link has held, or by an answer that peers have carried.
    private bool IsHeard(Sighting.Took took, NodeId victim)
    {
        var lately = options.SilentAfter + (options.BeatEvery * 2) + Hearing.Blur;
        return hearing.Of(took.Node)?.HeardAgo(victim) <= lately
            || hearing.Of(took.Node)?.SpokeAgo(victim) <= lately
            || (answeredAt.TryGetValue((took.Node, victim), out var at) && took.At - at <= lately);
    }
}
