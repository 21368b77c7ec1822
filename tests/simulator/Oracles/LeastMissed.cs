using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: a full outbox gives up what is missed least. A local event goes before a death, and what has ended before what still waits.</summary>
internal sealed class LeastMissed : IOracle
{
    private readonly ProcessTable<Outbox> outboxes = new(static started => new Outbox(
        [.. started.State.Outbox.Select(kept => kept.Report.Id)],
        []
    ));

    public string Name => "S12";

    public Topic Sees => Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (outboxes.See(sighting) is not { } outbox)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (var put in persist.Write.OutboxPut)
                {
                    outbox.Kept.Add(put.Report.Id);
                    if (outbox.Ended.TryGetValue(put.Report.Id, out var at) && at < sighting.At)
                    {
                        // Raised anew. What ends in the very step in which it is raised is written after that.
                        outbox.Ended.Remove(put.Report.Id);
                    }
                }

                outbox.Kept.ExceptWith(persist.Write.OutboxDrop);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.ReleaseDone done } }:
                outbox.Ended[done.Report] = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.OutboxShed shed } }:
                outbox.Kept.Remove(shed.Report);
                return outbox.KeptForLess(shed.Report) is { } kept
                    ? $"{sighting.Node} gives up {shed.Report} for want of room, and keeps {kept}"
                    : null;
            default:
                return null;
        }
    }

    private sealed record Outbox(HashSet<ReportId> Kept, Dictionary<ReportId, TimeSpan> Ended)
    {
        /// <summary>A word that is missed less than one that was given up; null: none.</summary>
        public ReportId? KeptForLess(ReportId shed)
        {
            foreach (var kept in Kept)
            {
                if (Weight(kept) < Weight(shed))
                {
                    return kept;
                }
            }

            return null;
        }

        private int Weight(ReportId reportId) =>
            reportId.Kind is EventKind.OutOfMemory or EventKind.LinkChange or EventKind.MemoryFault ? 0
            : Ended.ContainsKey(reportId) ? 1
            : 2;
    }
}
