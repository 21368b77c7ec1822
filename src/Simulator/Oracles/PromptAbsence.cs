using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1: a handler that is connected nowhere is given up after its second, however long its deadline is.</summary>
/// <remarks>Judged where it is the only one, and no machine, disk or road has been disturbed.</remarks>
internal sealed class PromptAbsence(ProtocolOptions options) : IOracle
{
    // It may have left under its start, which is then waited for as long again; and the verdict is to be committed.
    private readonly TimeSpan within = options.HandlerPresentWithin * 2.5;

    public string Name => "H";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Decided { Effect: Effect.Committed } ? AnyLate(sighting.At, chronicle) : null;

    private string? AnyLate(TimeSpan now, Chronicle chronicle) =>
        chronicle.Log.Fresh.Select(entry => Late(entry, now, chronicle)).FirstOrDefault(reason => reason is not null);

    private string? Late(Entry entry, TimeSpan now, Chronicle chronicle) =>
        entry.Payload is EntryPayload.Answered { Results: [{ Outcome: HandlerOutcome.Absent }] } answered
        && chronicle.Log.Find(answered.Incident)
            is { Closed: null, Kinds.Count: 1, Opened.Handlers: [{ NeedsSilence: false } handler] } story
        && story.Entry.Term == entry.Term
        && chronicle.Log.LastAt(now - within).CompareTo(story.Entry.Index) >= 0
        && chronicle.Faults.All(static fault => fault.Unrest == Unrest.None && fault is not Fault.Cut)
            ? $"H1: incident {story.Id} has waited for more than {within.TotalSeconds} s for {handler.Name}, which is connected nowhere"
            : null;
}
