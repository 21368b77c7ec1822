using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1 and H3: each incident that asks handlers gets their verdict, whatever became of them and of the master that asked; only those that
/// may not be started twice are given up with it, nobody is late who is connected to the master and was never asked, and nobody fails by what
/// became of him under an earlier one.</summary>
internal sealed class HandlersHeardOut : IOracle
{
    // A handler has at most three seconds in the lives that are played, and a second to appear.
    private static readonly TimeSpan Lately = TimeSpan.FromSeconds(10);

    // Clocks do not run alike.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(20);

    private readonly HashSet<(IncidentId Incident, string Handler)> asked = [];
    private readonly HashSet<(IncidentId Incident, string Handler, Term Term)> failed = [];
    private readonly HashSet<IncidentId> silent = [];
    private readonly Dictionary<NodeId, EquatableArray<string>> present = [];

    public string Name => "H";

    public Topic Sees => Topic.InputTaken | Topic.FrameDecided | Topic.Commit | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Started => Connect(sighting.Node, []),
            Sighting.Took { Input: Input.HandlersPresent now } => Connect(sighting.Node, now.Names),
            Sighting.Took { Input: Input.HandlerAnswered { Result.Outcome: HandlerOutcome.Failed } answered } => Fail(
                answered
            ),
            Sighting.Decided decided when decided.Effect.CallBy(sighting.Node) is { } call => Ask(call),
            Sighting.Decided { Effect: Effect.Committed } => AnyGivenUp(sighting.At, chronicle),
            Sighting.Settled settled when chronicle.Groups.CanLead(settled.Running, chronicle) => Unheard(
                settled,
                chronicle
            ),
            _ => null,
        };

    private string? Connect(NodeId node, EquatableArray<string> handlers)
    {
        present[node] = handlers;
        return null;
    }

    private string? Ask(HandlerCall call)
    {
        asked.Add((call.Incident, call.Handler));
        return null;
    }

    private string? Fail(Input.HandlerAnswered answered)
    {
        failed.Add((answered.Incident, answered.Result.Handler, answered.Term));
        return null;
    }

    private string? AnyGivenUp(TimeSpan at, Chronicle chronicle)
    {
        var fallen = chronicle.Log.Fresh.Select(entry => entry.Payload).OfType<EntryPayload.FellSilent>();
        silent.UnionWith(fallen.Select(fell => fell.Incident));
        return chronicle
            .Log.Fresh.Select(entry =>
                GivenUp(entry, chronicle)
                ?? Unasked(entry, chronicle)
                ?? Impatient(entry, at, chronicle)
                ?? FailedBefore(entry)
            )
            .FirstOrDefault(reason => reason is not null);
    }

    // Who wants the victim silent waits for that as long as he has, but not where that is what the incident says and is so yet.
    private string? Unasked(Entry entry, Chronicle chronicle) =>
        entry.Payload is EntryPayload.Answered answered
        && entry.Term == chronicle.MasterTerm
        && chronicle.Master is { } master
        && chronicle.Log.Find(answered.Incident) is { Opened: var opened }
        && answered.Results.FirstOrDefault(result =>
            result.Outcome == HandlerOutcome.TimedOut
            && present[master].Contains(result.Handler)
            && !asked.Contains((answered.Incident, result.Handler))
            && (
                (opened.Kind == EventKind.Silent && chronicle.Running(opened.Victim)?.Boot != opened.Boot)
                || !opened.Handlers.Any(handler => handler.Name == result.Handler && handler.NeedsSilence)
            )
        )
            is { } late
            ? $"H1: {late.Handler} has not answered in time for incident {answered.Incident} by entry {entry.Index}, and was never asked"
            : null;

    // Its witness may have been answered long before: the victim is dead all the same.
    private string? Impatient(Entry entry, TimeSpan at, Chronicle chronicle) =>
        entry.Payload is EntryPayload.Answered answered
        && chronicle.Log.Find(answered.Incident) is { Closed: null, Opened.Kind: not EventKind.Silent } incident
        && !silent.Contains(answered.Incident)
        && incident.Opened.Handlers.FirstOrDefault(handler =>
            handler.NeedsSilence
            && answered.Results.Any(result =>
                result.Handler == handler.Name && result.Outcome == HandlerOutcome.TimedOut
            )
            && !incident.CalledBy(chronicle.Log.LastAt(at - handler.Deadline + Blur)).Contains(handler)
        )
            is { } early
            ? $"H1: {early.Name} is given up for incident {answered.Incident} by entry {entry.Index}, and had time left to wait for its victim's silence"
            : null;

    private string? FailedBefore(Entry entry) =>
        entry.Payload is EntryPayload.Answered answered
        && answered.Results.FirstOrDefault(result =>
            result.Outcome == HandlerOutcome.Failed && !failed.Contains((answered.Incident, result.Handler, entry.Term))
        )
            is { } early
            ? $"H3: {early.Handler} has failed for incident {answered.Incident} by entry {entry.Index}, and did so for an earlier master only"
            : null;

    private static string? GivenUp(Entry entry, Chronicle chronicle) =>
        entry.Payload is EntryPayload.Answered answered
        && chronicle
            .Log.Find(answered.Incident)
            ?.Opened.Handlers.FirstOrDefault(handler =>
                handler.Idempotent
                && answered.Results.Any(result =>
                    result.Handler == handler.Name && result.Outcome == HandlerOutcome.Unknown
                )
            )
            is { } handler
            ? $"H3: {handler.Name} is given up for incident {answered.Incident} by entry {entry.Index}, and might have been started again"
            : null;

    private static string? Unheard(Sighting.Settled settled, Chronicle chronicle)
    {
        var longCommitted = chronicle.Log.LastAt(settled.At - Lately);
        return
            chronicle.Log.Incidents.FirstOrDefault(incident =>
                incident.Closed is null
                && !chronicle.Log.IsForgotten(incident.Id)
                && incident.Answered is null
                && incident.CalledBy(longCommitted).Any()
                && incident.Entry.Index.CompareTo(longCommitted) <= 0
            )
                is { } waiting
            ? $"H1: incident {waiting.Id} still waits for the verdict of its handlers at the end"
            : null;
    }
}
