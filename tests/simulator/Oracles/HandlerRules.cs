using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H2, H4 and the kinds: an incident asks the handlers that were declared for its kind, and says of them what they said.</summary>
internal sealed class HandlerRules : IOracle
{
    private readonly HashSet<(NodeId Node, string Handler)> connected = [];

    public string Name => "H";

    public Topic Sees => Topic.InputTaken | Topic.Commit | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Took { Input: Input.HandlersPresent now } => Connect(sighting.Node, now.Names),
            Sighting.Decided { Effect: Effect.Committed } => AllCommitted(chronicle),
            Sighting.Decided { Effect: Effect.Release { Result: 0, Report.Kind: EventKind.PowerOff } release } => LetGo(
                release,
                chronicle
            ),
            _ => null,
        };

    private string? Connect(NodeId node, EquatableArray<string> handlers)
    {
        connected.UnionWith(handlers.Select(handler => (node, handler)));
        return null;
    }

    private string? AllCommitted(Chronicle chronicle) =>
        chronicle.Log.Fresh.Select(entry => Committed(entry, chronicle)).FirstOrDefault(reason => reason is not null);

    private string? Committed(Entry entry, Chronicle chronicle) =>
        entry.Payload switch
        {
            EntryPayload.Opened opened => opened.Handlers.FirstOrDefault(handler =>
                !handler.Kinds.Any(kind => MayBecome(opened.Kind, kind))
            )
                is { } other
                ? $"H2: {other.Name} is asked about incident {entry.Index}, a {opened.Kind}, which it did not want"
                : Forgotten(opened, entry, chronicle),
            EntryPayload.Answered { Verdict: Verdict.Handled } answered => chronicle
                .Log.Find(answered.Incident)
                ?.CalledBy(entry.Index)
                .FirstOrDefault(handler => handler.Required && !HasDone(answered, handler.Name))
                is { } missing
                ? $"H4: incident {answered.Incident} is handled by entry {entry.Index}, and {missing.Name} has not done so"
                : Miscounted(answered, entry, chronicle),
            EntryPayload.Answered { Verdict: Verdict.Failed } answered
                when chronicle
                    .Log.Find(answered.Incident)
                    ?.CalledBy(entry.Index)
                    .Where(handler => handler.Required)
                    .ToArray()
                    is { Length: > 0 } required
                    && Array.TrueForAll(required, handler => HasDone(answered, handler.Name)) =>
                $"H4: incident {answered.Incident} has failed by entry {entry.Index}, and all who had to have done their part",
            EntryPayload.Answered answered => Miscounted(answered, entry, chronicle),
            _ => null,
        };

    // Who is to hear of a panic hears of that of a machine that fell silent before, too.
    private string? Forgotten(EntryPayload.Opened opened, Entry entry, Chronicle chronicle)
    {
        var declared = chronicle.Log.HandlersAt(entry.Index);
        return
            declared.Values.FirstOrDefault(handler =>
                handler.Kinds.Any(kind => MayBecome(opened.Kind, kind))
                && !opened.Handlers.Contains(handler)
                && !IsAskedThere(opened.Report, handler.Name)
            )
                is { } missing
            ? $"H2: {missing.Name} will not be asked about incident {entry.Index}, a {opened.Kind}, whatever becomes of it"
            : null;
    }

    // A task that waits for memory is answered by the handlers of its own node, and the cluster asks those of others alone.
    private bool IsAskedThere(EventReport? report, string handler) =>
        report is { Detail: EventDetail.OutOfMemory { Sync: true }, Id.Witness: var witness }
        && connected.Contains((witness, handler));

    private static bool MayBecome(EventKind kind, EventKind other) =>
        kind == other
        || (kind, other)
            is
                (EventKind.Silent, EventKind.KernelReboot or EventKind.Panic)
                or
                (EventKind.KernelReboot, EventKind.Panic);

    // Freed pages add up; otherwise the highest result counts. Only a required handler vetoes a power-off, also by failing.
    private static string? Miscounted(EntryPayload.Answered answered, Entry entry, Chronicle chronicle)
    {
        if (chronicle.Log.Find(answered.Incident) is not { Opened: { Kind: var kind, Handlers: var handlers } })
        {
            return null;
        }

        var reported = answered.Results.Select(result => result.Result).ToArray();
        var ofRequired = answered
            .Results.Where(result => handlers.Any(handler => handler.Required && handler.Name == result.Handler))
            .Select(result => result.Result);
        var result = kind switch
        {
            EventKind.OutOfMemory => reported.Aggregate(0UL, (sum, one) => sum + one),
            EventKind.PowerOff => ofRequired.Append(0UL).Max(),
            _ => reported.Append(0UL).Max(),
        };
        var isVeto = kind == EventKind.PowerOff && answered.Verdict == Verdict.Failed && result == 0;
        return answered.Result == result || (isVeto && answered.Result == 1)
            ? null
            : $"the result of incident {answered.Incident}, a {kind}, is {answered.Result} by entry {entry.Index}, where its handlers said {string.Join(' ', reported)}";
    }

    // Any other result than 0 vetoes, and so does a required handler that did not do its part.
    private static string? LetGo(Effect.Release release, Chronicle chronicle)
    {
        if (release.Incident is not { } id || chronicle.Log.Find(id) is not { } incident)
        {
            return null;
        }

        var required = incident.Opened.Handlers.Where(handler => handler.Required).ToArray();
        return
            required.FirstOrDefault(handler =>
                incident.Answered?.Results.FirstOrDefault(result => result.Handler == handler.Name)
                    is not { Outcome: HandlerOutcome.Done, Result: 0 }
            )
                is { } against
            ? $"the power-off of incident {id} is let go without the consent of {against.Name}"
            : null;
    }

    private static bool HasDone(EntryPayload.Answered answered, string handler) =>
        answered.Results.Any(result => result.Handler == handler && result.Outcome == HandlerOutcome.Done);
}
