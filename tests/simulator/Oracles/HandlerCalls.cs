using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1 and H5: a handler that wants the victim silent is not started before it is; each is given no more time than it declared, nor
/// than the next witness waits for where one does, and is told who the victim is, the first words, and no lesser kind than it is called for.</summary>
internal sealed class HandlerCalls : IOracle
{
    // It is said each two seconds.
    private static readonly TimeSpan PresenceLasts = TimeSpan.FromSeconds(6);

    // By the copies that this run of an agent has heard; another one knows nothing of them.
    private readonly Dictionary<(NodeId Node, int Run, ReportId Report), Instant> ackBy = [];

    private readonly HashSet<IncidentId> silent = [];

    // When a node last said to another one, in this run of that, which handlers it has.
    private readonly Dictionary<(NodeId Master, int Run, NodeId Node), Instant> present = [];

    // What the newest copy has changed: it may yet be dropped at the door, in the same instant.
    private ((NodeId Node, int Run, ReportId Report) Report, Instant? Before, TimeSpan At)? newest;

    public string Name => "H";

    public Topic Sees => Topic.FrameTaken | Topic.FrameDecided | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived arrived } took
                when arrived.HeardBy(took.Node) is (Message.Presence, var from):
                present[(took.Node, chronicle.Run(took.Node), from)] = took.Now;
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Reporting reporting } }:
                Note(sighting, reporting.Report, chronicle);
                return null;
            case Sighting.Took
            {
                Input: Input.Arrived { Frame.Message: Message.Relayed { Inner: Message.Reporting reporting } relayed }
            } when relayed.Destination == sighting.Node:
                Note(sighting, reporting.Report, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.FrameDropped } }:
                Unhear(sighting);
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                silent.UnionWith(
                    chronicle
                        .Log.Fresh.Select(entry => entry.Payload)
                        .OfType<EntryPayload.FellSilent>()
                        .Select(fell => fell.Incident)
                );
                return null;
            case Sighting.Decided { Effect: Effect.StartHandler start }:
                return WithoutTime(start.Call)
                    ?? Untrue(start.Call, chronicle)
                    ?? TooShort(start.Call, sighting.Node, chronicle);
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.HandlerStart start } send } decided:
                // One that takes another road was decided earlier, by what was known then.
                return (MayOnlyAsk(start.Call, chronicle) ? null : WithoutTime(start.Call))
                    ?? Untrue(start.Call, chronicle)
                    ?? (
                        start.DecidedAt == decided.Now
                            ? TooLong(start.Call, decided, chronicle)
                                ?? Gone(start.Call, decided, send.Link.Peer, chronicle)
                            : null
                    );
            default:
                return null;
        }
    }

    // A later copy may lower what is left, never raise it.
    private void Note(Sighting heard, Report report, Chronicle chronicle)
    {
        if (report.WindowEnds is { } ends)
        {
            var eventReport = (heard.Node, chronicle.Run(heard.Node), report.Id);
            var by = ends - AckMargin.Of(report.Event.Waiter);
            newest = (eventReport, ackBy.TryGetValue(eventReport, out var known) ? known : null, heard.At);
            ackBy[eventReport] = newest.Value.Before is { } before ? Instant.Min(before, by) : by;
        }
    }

    private void Unhear(Sighting dropped)
    {
        if (newest is { } copy && (copy.Report.Node, copy.At) == (dropped.Node, dropped.At))
        {
            newest = null;
            if (copy.Before is { } before)
            {
                ackBy[copy.Report] = before;
            }
            else
            {
                ackBy.Remove(copy.Report);
            }
        }
    }

    // Another node may have it too, and be there.
    private string? Gone(HandlerCall call, Sighting.Decided decided, NodeId at, Chronicle chronicle) =>
        present.TryGetValue((decided.Node, chronicle.Run(decided.Node), at), out var reported)
        && decided.Now - reported > PresenceLasts
            ? FormattableString.Invariant(
                $"H1: {call.Handler} is started at {at}, which has not said for {(decided.Now - reported).TotalSeconds:0.0} s that it is there"
            )
            : null;

    private string? TooLong(HandlerCall call, Sighting.Decided decided, Chronicle chronicle) =>
        chronicle.Log.Find(call.Incident) is { Answered: null, Opened: { Report: { } first } opened }
        && opened.Handlers.Any(handler => handler.Required && handler.Name == call.Handler)
        && ackBy.TryGetValue((decided.Node, chronicle.Run(decided.Node), first.Id), out var by)
        && by > decided.Now
        && call.Deadline > by - decided.Now
            ? $"H5: {call.Handler} is given {call.Deadline.TotalMilliseconds} ms for incident {call.Incident}, and {first.Id.Witness} waits for {(by - decided.Now).TotalMilliseconds}"
            : null;

    // By the master's own starts: of any other the way has taken its part.
    private static string? TooShort(HandlerCall call, NodeId at, Chronicle chronicle) =>
        chronicle.IsMaster(at)
        && call.Term == chronicle.MasterTerm
        && chronicle
            .Log.Find(call.Incident)
            ?.Opened.Handlers.FirstOrDefault(handler => !handler.Required && handler.Name == call.Handler)
            is { } declared
        && call.Deadline < declared.Deadline
            ? $"H5: {call.Handler} is given {call.Deadline.TotalMilliseconds} ms for incident {call.Incident} of {declared.Deadline.TotalMilliseconds}, and nobody waits for it"
            : null;

    private static string? WithoutTime(HandlerCall call) =>
        call.Deadline <= TimeSpan.Zero
            ? $"H5: {call.Handler} is started for incident {call.Incident}, and has no time to do anything"
            : null;

    // Against who is back, or heard again where silence was the reason, nothing may be started any more. What its handler has answered is asked
    // for all the same, by a start without time.
    private static bool MayOnlyAsk(HandlerCall call, Chronicle chronicle) =>
        chronicle.Log.Find(call.Incident) is { Opened: { Boot: var ended } opened } incident
        && (
            incident.Closed is { Reason: not CloseReason.Noted }
            || opened.Kind == EventKind.Silent
            || opened.Handlers.Any(handler => handler.NeedsSilence && handler.Name == call.Handler)
            // Of a life that never registered the master has heard nothing, and maybe of one before it that did not either.
            || ended.Id == default
            || (chronicle.LastBoot(call.Victim) is { } boot && boot.Boot != ended)
        );

    private string? Untrue(HandlerCall call, Chronicle chronicle)
    {
        if (chronicle.Log.Find(call.Incident) is not { Opened: var opened } incident)
        {
            return null;
        }

        if (call.Victim != opened.Victim)
        {
            return $"H: {call.Handler} is told that incident {call.Incident} is about {call.Victim}, and it is about {opened.Victim}";
        }

        var declared = opened.Handlers.FirstOrDefault(handler => handler.Name == call.Handler);
        return call.Deadline > declared?.Deadline
                ? $"H5: {call.Handler} is given {call.Deadline.TotalMilliseconds} ms for incident {call.Incident}, and wants {declared.Deadline.TotalMilliseconds}"
            : declared is { NeedsSilence: true } && opened.Kind != EventKind.Silent && !silent.Contains(call.Incident)
                ? $"H1: {call.Handler} is started for incident {call.Incident}, and its victim has not fallen silent"
            : !incident.CalledBy(chronicle.Log.Last).Any(handler => handler.Name == call.Handler)
                ? $"H5: {call.Handler} is started for incident {call.Incident}, whose kind it does not react to"
            : call.Kind < opened.Kind
                ? $"H5: {call.Handler} is told that incident {call.Incident} is a {call.Kind}, and it began as a {opened.Kind}"
            : !incident.Kinds.Exists(was => was.Kind <= call.Kind && declared!.Kinds.Contains(was.Kind))
                ? $"H5: {call.Handler} is told that incident {call.Incident} is a {call.Kind}, and is called for something graver"
            : opened.Report is { } first && call.Report != first
                ? $"H: {call.Handler} is not told the words that incident {call.Incident} began with"
            : null;
    }
}
