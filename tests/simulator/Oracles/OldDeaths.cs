using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6, F3: words that name no life are put to none that began after them, by a master that can tell. That would be a false death of a healthy machine.</summary>
internal sealed class OldDeaths : IOracle
{
    // Clocks and roads, as the master reckons with them, and what its own clock drifts.
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(2) + Hearing.Blur;

    private readonly HashSet<(LogIndex Index, Term Term)> judged = [];
    private readonly RoadTable<Life> greeted = new();
    private readonly ProcessTable<Memory> memories = new(static _ => new Memory());

    public string Name => "S6";

    public Topic Sees => Topic.HelloTaken | Topic.FrameTaken | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        var here = memories.See(sighting);
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Hello hello } arrived }:
                greeted[sighting.Node, arrived.Link] = hello.Life;
                return null;
            case Sighting.Took { Input: Input.Arrived arrived } took:
                here?.Hear(arrived.HeardBy(took.Node).Message, took);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkUp up } }:
                here?.Met.Add(greeted[sighting.Node, up.Link]);
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }
                when here is not null && chronicle.IsMaster(sighting.Node):
                foreach (var entry in persist.Write.Append)
                {
                    if (
                        entry.Term == chronicle.MasterTerm
                        && Judge(sighting.Node, entry, here, chronicle) is { } reason
                    )
                    {
                        return reason;
                    }
                }

                return null;
            default:
                return null;
        }
    }

    private string? Judge(NodeId master, Entry entry, Memory here, Chronicle chronicle)
    {
        if (entry.Payload is EntryPayload.Joined joined)
        {
            // Be it by what peers have passed on.
            here.Met.Add(joined.Life);
        }

        return
            entry.Payload is EntryPayload.Opened { Words: { } words, Victim: var victim, Life: var life }
            && words.Kind.IsFatal()
            // A write that failed is made again, when more may be known than at its decision.
            && judged.Add((entry.Index, entry.Term))
            // What an earlier life has told is forgotten with the next one.
            && chronicle.LastBoot(victim) is { } boot
            && life == boot.Life
            && (victim == master || here.Met.Contains(life))
            && chronicle.Words.TryGetValue(words.Id, out var word)
            && word.Report.Words is { Tag: 0 } said
            && said.VictimBoot == default
            && chronicle.LatestSaidAt(word) + Slack < boot.At
            && here.LatestSaidAt.GetValueOrDefault(words.Id) + Slack < boot.At
            ? $"{master} opens incident {entry.Index} on the life {life} of {victim}, which began {(boot.At - word.SaidAt).TotalSeconds:0.0} s after {words.Id} was said"
            : null;
    }

    private sealed class Memory
    {
        /// <summary>The lives that this process has let in or registered.</summary>
        public HashSet<Life> Met { get; } = [];

        /// <summary>When words were said if no frame was held on its way, by the copy that makes them youngest.</summary>
        public Dictionary<ReportId, TimeSpan> LatestSaidAt { get; } = [];

        public void Hear(Message? message, Sighting.Took took)
        {
            if (
                message is Message.Reporting { Report: var report }
                && report.Words.Kind.IsFatal()
                && took.At - (took.Now - report.RaisedAt) is var saidAt
                && saidAt > LatestSaidAt.GetValueOrDefault(report.Id)
            )
            {
                LatestSaidAt[report.Id] = saidAt;
            }
        }
    }
}
