using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5: a window that ends without an answer is told to be over in the first step after its end, and none before.</summary>
/// <remarks>A program that waits learns it by nothing else. The word itself ends all the same, when a master is back.</remarks>
internal sealed class EndedWindows : IOracle
{
    private readonly ProcessTable<Witness> witnesses = new(static started => new Witness(started.State));

    public string Name => "L5";

    public Topic Sees => Topic.NewsTaken | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (witnesses.See(sighting) is not { } witness)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                return witness.Take(took);
            case Sighting.Decided { Effect: Effect.WindowOver over, Now: var now }
                when witness.Ends.TryGetValue(over.Report, out var end) && now < end:
                return $"{sighting.Node} calls the window of {over.Report} over, {(end - now).TotalMilliseconds} ms before its end";
            case Sighting.Decided decided when EndedBy(decided.Effect) is { } reportId:
                witness.Waiting.Remove(reportId);
                return null;
            default:
                return null;
        }
    }

    private static ReportId? EndedBy(Effect effect) =>
        effect switch
        {
            Effect.WindowOver over => over.Report,
            Effect.Release release => release.Report,
            Effect.Note { Diagnostic: DiagnosticEvent.ReleaseDone done } => done.Report,
            Effect.Note { Diagnostic: DiagnosticEvent.OutboxShed shed } => shed.Report,
            _ => null,
        };

    private sealed class Witness(StoredState state)
    {
        // What it has from its disk may have been answered before.
        private readonly HashSet<ReportId> seen = [.. state.Outbox.Select(kept => kept.Report.Id)];
        private Instant steppedAt;

        /// <summary>Words without an answer, and the ends of their windows.</summary>
        public Dictionary<ReportId, Instant> Waiting { get; } = [];

        /// <summary>Of all that it was first to take, answered or not.</summary>
        public Dictionary<ReportId, Instant> Ends { get; } = [];

        public string? Take(Sighting.Took took)
        {
            foreach (var (reportId, ends) in Waiting)
            {
                if (ends < steppedAt)
                {
                    return $"{took.Node} does not tell that the window of {reportId} is over, which nobody has answered";
                }
            }

            steppedAt = took.Now;

            if (took.Input is Input.Raised { Report: { WindowEnds: { } end, Id: var id } } && seen.Add(id))
            {
                Ends.Add(id, end);

                // A task that waits for memory is answered at its own node.
                if (id.Kind != EventKind.OutOfMemory)
                {
                    Waiting.Add(id, end);
                }
            }

            return null;
        }
    }
}
