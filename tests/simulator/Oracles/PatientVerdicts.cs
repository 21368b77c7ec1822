using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1, H5: a master calls a handler late only when the time is over that it has given it, and absent only when it had its second to appear.</summary>
/// <remarks>Unless the handler's own node has said so.</remarks>
internal sealed class PatientVerdicts(ProtocolOptions options) : IOracle
{
    // Clocks do not run alike.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(20);

    private readonly Dictionary<(IncidentId Incident, string Handler, Term Term), TimeSpan> due = [];
    private readonly HashSet<(IncidentId Incident, string Handler, HandlerOutcome Outcome)> reported = [];
    private readonly HashSet<(IncidentId Incident, string Handler, Term Term)> started = [];
    private readonly Dictionary<(LogIndex Index, Term Term), TimeSpan> appendedAt = [];

    public string Name => "H";

    public Topic Sees =>
        Topic.FrameTaken
        | Topic.InputTaken
        | Topic.FrameDecided
        | Topic.Persist
        | Topic.Commit
        | Topic.Act
        | Topic.Done;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.HandlerAnswered answered }:
                reported.Add((answered.Incident, answered.Result.Handler, answered.Result.Outcome));
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }
                when arrived.HeardBy(sighting.Node).Message is Message.HandlerAnswer answer:
                reported.Add((answer.Incident, answer.Result.Handler, answer.Result.Outcome));
                return null;
            case Sighting.Decided decided when decided.Effect.CallBy(decided.Node) is { } call:
                // One that is made anew may have less time, by a window that has come since.
                var (run, ends) = ((call.Incident, call.Handler, call.Term), decided.At + call.Deadline);
                due[run] = due.TryGetValue(run, out var before) && before < ends ? before : ends;
                return null;
            case Sighting.Done { Effect: Effect.StartHandler { Call: var made } }:
                started.Add((made.Incident, made.Handler, made.Term));
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (
                    var entry in persist.Write.Append.Where(static entry => entry.Payload is EntryPayload.Answered)
                )
                {
                    appendedAt.TryAdd((entry.Index, entry.Term), sighting.At);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                return AnyHasty(chronicle.Log);
            default:
                return null;
        }
    }

    // When it is committed: by then it is known whether the incident was over before.
    private string? AnyHasty(CommittedLog log) =>
        log.Fresh.Select(entry => Hasty(entry, log)).FirstOrDefault(reason => reason is not null);

    private string? Hasty(Entry entry, CommittedLog log)
    {
        if (
            entry.Payload is not EntryPayload.Answered answered
            || !appendedAt.TryGetValue((entry.Index, entry.Term), out var at)
            || log.Find(answered.Incident) is not { Closed: null } incident
        )
        {
            return null;
        }

        foreach (
            var result in answered.Results.Where(result =>
                !reported.Contains((incident.Id, result.Handler, result.Outcome))
            )
        )
        {
            var handler = incident.Opened.Handlers.First(declared => declared.Name == result.Handler);
            var soughtFor =
                handler.Deadline < options.HandlerPresentWithin ? handler.Deadline : options.HandlerPresentWithin;
            var isHasty = result.Outcome switch
            {
                // Who wants the victim silent may be given up for want of that.
                HandlerOutcome.TimedOut => !handler.NeedsSilence
                    && due.GetValueOrDefault((incident.Id, handler.Name, entry.Term)) > at + Blur,
                // A local event is over as it begins.
                HandlerOutcome.Absent => incident.Opened.Kind.IsFatal()
                    && (
                        log.LastAt(at - soughtFor + Blur).CompareTo(incident.Id.Index) < 0
                        // One that may run twice is sought anew when its node is lost.
                        || (!handler.Idempotent && started.Contains((incident.Id, handler.Name, entry.Term)))
                    ),
                _ => false,
            };
            if (isHasty)
            {
                return $"H5: {handler.Name} is given up as {result.Outcome} for incident {incident.Id} by entry {entry.Index}, before it has had its time";
            }
        }

        return null;
    }
}
