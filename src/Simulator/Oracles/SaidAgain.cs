using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5, on its way: a word that no master has answered is said again by its rhythm, whatever became of those who have heard it.</summary>
/// <remarks>Mostly one that leads later holds it already; where none does, the first rhythm that is missed is the last.</remarks>
internal sealed class SaidAgain(ProtocolOptions options, OpenRoads roads, Backlogs backlogs) : IOracle
{
    // Timers may be late, and one that is due waits for the next input.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(100);

    private readonly ProcessTable<Witness> witnesses = new(Start);

    public string Name => "L5";

    public IReadOnlyList<IRegister> Reads { get; } = [roads, backlogs];

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (witnesses.See(sighting) is not { } witness)
        {
            return null;
        }

        if (sighting is Sighting.Took step)
        {
            witness.Run(step);
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Raised { Report: { Id.Kind: not EventKind.OutOfMemory } report } }:
                witness.Begin(report, sighting.At);
                return null;
            case Sighting.Took { Input: Input.Woke } took:
                return Late(took, witness, chronicle);
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Reporting reporting } }
                when witness.Words.TryGetValue(reporting.Report.Id, out var word):
                (word.SaidAt, word.Behind) = (sighting.At, 0);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged changed } }:
                witness.Follow(changed.Master, sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Release release }:
                witness.End(release.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Delivered delivered }:
                witness.End(delivered.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.ReleaseDone done } }:
                witness.End(done.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.OutboxShed shed } }:
                witness.End(shed.Report);
                return null;
            default:
                return null;
        }
    }

    // The clock of another boot says nothing, but that its windows are over.
    private static Witness Start(Sighting.Started started) =>
        new(
            started.State.Outbox.ToDictionary(
                kept => kept.Report.Id,
                kept => new Open(
                    kept.Report.Id.Boot == started.Identity.Life.Boot ? kept.Report.WindowOverAt : Instant.Zero,
                    started.At
                )
            )
        );

    private string? Late(Sighting.Took took, Witness witness, Chronicle chronicle)
    {
        var backlog = backlogs.Of(took.Node)!;
        foreach (var (id, word) in witness.Words)
        {
            // A last word, and one that is waited for, stands behind no storm of local events.
            var isOver = took.Now >= word.WindowOverAt;
            var isLastWord = id.Kind.IsFatal() || id.Kind == EventKind.PowerOff;
            var isPressing = isLastWord || (!isOver && word.WindowOverAt != Instant.Never);
            word.Behind = Math.Max(word.Behind, backlog.Count - (isPressing ? backlog.WithoutWindow.Count : 0));
            var isHeard =
                isPressing || word.Behind <= Backlogs.WordsMax
                    ? HasListener(took.Node, word.SaidAt, chronicle)
                    : witness.Master is { } master && roads.HasRoad(took.Node, master, word.SaidAt);
            if (!isHeard)
            {
                // The rhythm begins anew, as far as anybody can see.
                word.SaidAt = took.At;
                continue;
            }

            var every = isOver ? options.DeliverEvery : options.ResendEvery;
            if (took.At - word.SaidAt > every + TurnWithin(word.Behind) + Blur)
            {
                return $"{took.Node} has not said {id} since {word.SaidAt.TotalSeconds} s, which no master has answered";
            }
        }

        return null;
    }

    private TimeSpan TurnWithin(int words) =>
        words > Backlogs.WordsMax ? options.ResendEvery * words / Backlogs.WordsMax : TimeSpan.Zero;

    private bool HasListener(NodeId node, TimeSpan since, Chronicle chronicle)
    {
        foreach (var voter in chronicle.Groups.Of(node))
        {
            if (voter.Node != node && roads.HasRoad(node, voter.Node, since))
            {
                return true;
            }
        }

        return false;
    }

    private sealed class Witness(Dictionary<ReportId, Open> words)
    {
        public Dictionary<ReportId, Open> Words => words;

        /// <summary>To whom alone a backlog is said; null: nobody.</summary>
        public NodeId? Master { get; private set; }

        // A kernel shows a record again until it is let go, and once more after that.
        private readonly HashSet<ReportId> ended = [];
        private Instant? wake;

        /// <summary>It may have stood still for as long as it wakes late. Any input may bring its timer forward.</summary>
        public void Run(Sighting.Took took)
        {
            if (took.Now - wake is { } late && late >= Hearing.StoodStill)
            {
                foreach (var word in words.Values)
                {
                    word.SaidAt = word.SaidAt + late < took.At ? word.SaidAt + late : took.At;
                }
            }

            wake = took.NextWake;
        }

        public void Begin(Report report, TimeSpan at)
        {
            if (!ended.Contains(report.Id))
            {
                words.TryAdd(report.Id, new Open(report.WindowOverAt, at));
            }
        }

        public void Follow(NodeId? master, TimeSpan at)
        {
            Master = master;
            foreach (var word in words.Values.Where(static word => word.Behind > Backlogs.WordsMax))
            {
                // Its turn may have come while there was none.
                word.SaidAt = at;
            }
        }

        public void End(ReportId word)
        {
            words.Remove(word);
            ended.Add(word);
        }
    }

    private sealed class Open(Instant windowOverAt, TimeSpan saidAt)
    {
        public Instant WindowOverAt => windowOverAt;

        public TimeSpan SaidAt { get; set; } = saidAt;

        /// <summary>The most words that it has taken turns with since then.</summary>
        public int Behind { get; set; }
    }
}
