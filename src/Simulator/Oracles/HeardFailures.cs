using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H3: a handler whose failure has reached the master soon after its start is not waited for until it is late; nor one that has left the only
/// node that ever had it (H1).</summary>
internal sealed class HeardFailures(RelayedCopies copies) : IOracle
{
    private readonly Dictionary<(IncidentId Incident, string Handler, Term Term), Run> runs = [];
    private readonly Dictionary<string, NodeSet> places = [];
    private Run? justHeard;

    public string Name => "H";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.Step | Topic.FrameDecided | Topic.Note | Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.HandlersPresent present }:
                justHeard = null;
                foreach (var name in present.Names)
                {
                    places[name] = places.GetValueOrDefault(name).With(sighting.Node);
                }

                return null;
            case Sighting.Took took:
                justHeard =
                    runs.Count > 0
                    && copies.NewsIn(took) is Message.HandlerAnswer answer
                    && IsTheEnd(answer.Result)
                    && chronicle.IsMaster(took.Node)
                    && answer.Term == chronicle.MasterTerm
                    && runs.GetValueOrDefault((answer.Incident, answer.Result.Handler, answer.Term))
                        is { IsHeard: false } run
                    && took.Now < run.SoonUntil
                        ? run
                        : null;
                justHeard?.IsHeard = true;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped } }:
                justHeard?.IsHeard = false;
                return null;
            case Sighting.Decided { Effect: Effect.Send send } decided when send.CallBy(sighting.Node) is { } call:
                runs.TryAdd((call.Incident, call.Handler, call.Term), new Run(decided.Now + (call.Deadline / 4)));
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }
                when runs.Count > 0 && justHeard is null && chronicle.IsMaster(sighting.Node):
                return Judge(persist.Write);
            default:
                return null;
        }
    }

    private bool IsTheEnd(HandlerResult result) =>
        result.Outcome == HandlerOutcome.Failed
        || (result.Outcome == HandlerOutcome.Absent && places.GetValueOrDefault(result.Handler).Count == 1);

    // Only where it is the one handler: beside another it may have been given up long before the verdict, for a witness with less time.
    private string? Judge(DiskWrite write)
    {
        foreach (var entry in write.Append)
        {
            if (
                entry.Payload is EntryPayload.Answered { Results: [{ Outcome: HandlerOutcome.TimedOut } late] } answered
                && runs.GetValueOrDefault((answered.Incident, late.Handler, entry.Term)) is { IsHeard: true }
            )
            {
                return $"H3: {late.Handler} is called late for incident {answered.Incident}, and the master has heard in time that it has failed";
            }
        }

        return null;
    }

    /// <param name="SoonUntil">By the master's clock.</param>
    private sealed record Run(Instant SoonUntil)
    {
        public bool IsHeard { get; set; }
    }
}
