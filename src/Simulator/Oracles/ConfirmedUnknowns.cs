using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S2, F5: no entry says that a victim is unknown, so a master says it only when voters have answered it since the word came.</summary>
/// <remarks>Else one that is deposed lets a kernel go by its old map, and that death is lost.</remarks>
internal sealed class ConfirmedUnknowns : IOracle
{
    private readonly ProcessTable<Listener> listeners = new(static _ => new Listener());

    public string Name => "S2";

    public Topic Sees => Topic.ReplyTaken | Topic.FrameTaken | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (listeners.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived arrived }:
                here.Hear(sighting, arrived);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note { Fact: Fact.AnswerSent { Verdict: Verdict.UnknownVictim } answer }
            }:
                // One less of an even group, which may have lost a seat in this very step.
                var othersMin = (chronicle.Groups.Of(sighting.Node).Count - 1) / 2;
                return here.AnswersSince(answer.Report) < othersMin
                    ? $"{sighting.Node} calls the victim of {answer.Report} unknown, and no majority has answered it since that came"
                    : null;
            default:
                return null;
        }
    }

    private sealed class Listener
    {
        private readonly Dictionary<ReportId, TimeSpan> firstHeardAt = [];
        private readonly TimeSpan[] answeredAt = new TimeSpan[Fabric.Limits.NodeCountMax];

        public void Hear(Sighting took, Input.Arrived arrived)
        {
            var (message, from) = arrived.HeardBy(took.Node);
            if (message is Message.AppendEntriesReply)
            {
                answeredAt[from.Value] = took.At;
            }
            else if (message is Message.Reporting reporting)
            {
                firstHeardAt.TryAdd(reporting.Report.Id, took.At);
            }
        }

        /// <summary>How many nodes; null: the word is its own, or came with a vote.</summary>
        public int? AnswersSince(ReportId word) =>
            firstHeardAt.TryGetValue(word, out var came) ? answeredAt.Count(at => at >= came) : null;
    }
}
