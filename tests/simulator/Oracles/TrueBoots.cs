using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6: a machine's death is news on the life that ends, and none on an earlier one, whose incident may long be answered.</summary>
internal sealed class TrueBoots : IOracle
{
    // Clocks and roads, as the master reckons with them.
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(2);

    private readonly Dictionary<BootIdentity, TimeSpan> dying = [];
    private readonly HashSet<(LogIndex Index, Term Term)> appended = [];

    private readonly Dictionary<BootIdentity, TimeSpan> registered = [];

    // What a process has been told by those whom it has let in: the log need not know yet who has booted again.
    private readonly RouteTable<BootIdentity> received = new();
    private readonly ProcessTable<Heard> reported = new(static _ => new Heard());

    public string Name => "S6";

    public Topic Sees => Topic.HelloTaken | Topic.Persist | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        var here = reported.See(sighting);
        switch (sighting)
        {
            // Of a healthy node it is only said.
            case Sighting.Stopped { Why: "panic" } when chronicle.LastBoot(sighting.Node) is { } boot:
                dying.TryAdd(boot.Boot, sighting.At);
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Hello hello } arrived }:
                received[sighting.Node, arrived.Link] = hello.Boot;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }:
                here?.Ever.TryAdd(received[sighting.Node, up.Link], sighting.At);
                here?.Kept.TryAdd(received[sighting.Node, up.Link], sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.TopologyTaken taken } when here is not null:
                ForgetWhoIsLetGo(taken, here, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (entry.Payload is EntryPayload.Joined joined)
                    {
                        registered.TryAdd(joined.Boot, sighting.At);
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }
                when here is not null && chronicle.IsMaster(sighting.Node):
                foreach (var entry in persist.Write.Append)
                {
                    var (report, incident) = entry.Payload switch
                    {
                        EntryPayload.Opened opened => (opened.Report, opened),
                        EntryPayload.Reported reported => (
                            reported.Report,
                            chronicle.Log.Find(reported.Incident)?.Opened
                        ),
                        _ => default,
                    };
                    if (
                        report is { Kind: EventKind.Panic }
                        && incident is not null
                        && appended.Add((entry.Index, entry.Term))
                        && BootOf(report, incident.Victim, here, chronicle) is { } bootIdentity
                        && IsEarlier(chronicle.TrueBootOf(incident), bootIdentity, chronicle.Boots(incident.Victim))
                    )
                    {
                        return $"{sighting.Node} puts {report.Id}, with which life {bootIdentity} of {incident.Victim} ends, to its life {incident.Boot}";
                    }
                }

                return null;
            default:
                return null;
        }
    }

    // Of who is out of the map and linked no more a process keeps nothing but what the log has (protocol.md 13).
    private static void ForgetWhoIsLetGo(Effect.TopologyTaken taken, Heard here, Chronicle chronicle)
    {
        foreach (var former in taken.Former.Where(former => !taken.Links.Any(link => link.Peer == former.Node)))
        {
            foreach (var boot in chronicle.Boots(former.Node))
            {
                here.Kept.Remove(boot.Boot);
            }
        }
    }

    // Null: it did not end with that, or this process could not know of it. Of a word that its witness kept through a reboot nobody knows the age.
    private BootIdentity? BootOf(EventReport eventReport, NodeId victim, Heard here, Chronicle chronicle) =>
        chronicle.Reports.TryGetValue(eventReport.Id, out var report)
        && chronicle.Running(report.Node)?.Boot.Id == eventReport.Id.Boot
        && chronicle.Boots(victim).LastOrDefault(boot => boot.At <= report.ReportedAt)?.Boot is { } bootIdentity
        && dying.TryGetValue(bootIdentity, out var since)
        && since <= report.ReportedAt
        // What a life that nobody has registered has told is forgotten with the next one.
        && (
            IsKnown(registered, bootIdentity, since)
            || (
                bootIdentity == chronicle.LastBoot(victim)?.Boot
                && IsKnown(
                    chronicle.BootCounterOf(report.Report.Event) == 0 ? here.Kept : here.Ever,
                    bootIdentity,
                    since
                )
            )
        )
            ? bootIdentity
            : null;

    private static bool IsKnown(Dictionary<BootIdentity, TimeSpan> boots, BootIdentity boot, TimeSpan since) =>
        boots.TryGetValue(boot, out var at) && at < since - Slack;

    private static bool IsEarlier(BootIdentity? filed, BootIdentity bootIdentity, IEnumerable<Sighting.Booted> boots) =>
        boots.TakeWhile(boot => boot.Boot != bootIdentity).Any(boot => boot.Boot == filed);

    /// <summary>Since when a process has known each life.</summary>
    private sealed class Heard
    {
        /// <summary>A tag tells its life also where the process has forgotten that.</summary>
        public Dictionary<BootIdentity, TimeSpan> Ever { get; } = [];

        /// <summary>Without the lives of those whom it has let go since.</summary>
        public Dictionary<BootIdentity, TimeSpan> Kept { get; } = [];
    }
}
