using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6, F3: words that name no life are put to none that began after them, by a master that can tell. That would be a false death of a healthy machine.</summary>
internal sealed class OldDeaths : IOracle
{
    // Clocks and roads, as the master reckons with them, and what its own clock drifts.
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(2) + Hearing.Blur;

    private readonly HashSet<(LogIndex Index, Term Term)> judged = [];
    private readonly RouteTable<BootIdentity> greeted = new();
    private readonly ProcessTable<Memory> memories = new(static _ => new Memory());

    public string Name => "S6";

    public Topic Sees => Topic.HelloTaken | Topic.FrameTaken | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        var here = memories.See(sighting);
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Hello hello } arrived }:
                greeted[sighting.Node, arrived.Link] = hello.Boot;
                return null;
            case Sighting.Took { Input: Input.Arrived arrived } took:
                here?.Hear(arrived.HeardBy(took.Node).Message, took);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }:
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
            here.Met.Add(joined.Boot);
        }

        return
            entry.Payload is EntryPayload.Opened { Report: { } eventReport, Victim: var victim, Boot: var bootIdentity }
            && eventReport.Kind.IsFatal()
            // A write that failed is made again, when more may be known than at its decision.
            && judged.Add((entry.Index, entry.Term))
            // What an earlier life has told is forgotten with the next one.
            && chronicle.LastBoot(victim) is { } boot
            && bootIdentity == boot.Boot
            && (victim == master || here.Met.Contains(bootIdentity))
            && chronicle.Reports.TryGetValue(eventReport.Id, out var reported)
            && reported.Report.Event is { BootCounter: 0 } report
            && report.VictimBoot == default
            && chronicle.LatestReportedAt(reported) + Slack < boot.At
            && here.LatestReportedAt.GetValueOrDefault(eventReport.Id) + Slack < boot.At
            ? $"{master} opens incident {entry.Index} on the life {bootIdentity} of {victim}, which began {(boot.At - reported.ReportedAt).TotalSeconds:0.0} s after {eventReport.Id} was said"
            : null;
    }

    private sealed class Memory
    {
        /// <summary>The lives that this process has let in or registered.</summary>
        public HashSet<BootIdentity> Met { get; } = [];

        /// <summary>When words were said if no frame was held on its way, by the copy that makes them youngest.</summary>
        public Dictionary<ReportId, TimeSpan> LatestReportedAt { get; } = [];

        public void Hear(Message? message, Sighting.Took took)
        {
            if (
                message is Message.Reporting { Report: var report }
                && report.Event.Kind.IsFatal()
                && took.At - (took.Now - report.RaisedAt) is var reportedAt
                && reportedAt > LatestReportedAt.GetValueOrDefault(report.Id)
            )
            {
                LatestReportedAt[report.Id] = reportedAt;
            }
        }
    }
}
