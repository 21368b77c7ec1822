using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5: a word is handed to the disk in the very step that takes it, or a crash would lose what is said only once.</summary>
internal sealed class ReportsAreWritten : IOracle
{
    private readonly ProcessTable<Witness> witnesses = new(static started => new Witness([
        .. started.State.Outbox.Select(kept => kept.Report.Id),
    ]));

    public string Name => "L5";

    public Topic Sees => Topic.NewsTaken | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (witnesses.See(sighting) is not { } witness)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist persist }:
                witness.Written.UnionWith(persist.Write.OutboxPut.Select(put => put.Report.Id));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.OutboxShed shed } }
                when shed.Report == witness.Taken && shed.Report.Kind.IsOnlyNoted():
                // A full outbox has turned a local event away, and said so.
                witness.Taken = null;
                return null;
            case Sighting.Took took:
                var reason =
                    witness.Taken is { } last && !witness.Written.Contains(last)
                        ? $"{sighting.Node} has taken {last}, and does not write it down"
                        : null;
                witness.Taken = (took.Input as Input.Raised)?.Report.Id;
                return reason;
            default:
                return null;
        }
    }

    private sealed class Witness(HashSet<ReportId> written)
    {
        public HashSet<ReportId> Written => written;

        /// <summary>In this step; null: none.</summary>
        public ReportId? Taken { get; set; }
    }
}
