using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6, F3: a word that was held on its way, or in the sockets of a master that stood still, is no younger in the log than it is.</summary>
/// <remarks>Where the master can tell: a frame that was not held has come by that road before. <see cref="TrueTimes"/> asks for the age of all others.</remarks>
internal sealed class HeldAges : IOracle
{
    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Blur = Quick + (2 * Hearing.Blur);

    // When each node's clock was zero, by its last input.
    private readonly NodeTable<TimeSpan> zeroAt = new();
    private readonly ProcessTable<Memory> memories = new(static _ => new Memory());
    private readonly HashSet<(LogIndex Index, Term Term)> judged = [];

    public string Name => "S6";

    public Topic Sees => Topic.NewsTaken | Topic.FrameDecided | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (memories.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                zeroAt[took.Node] = took.At - (took.Now - Instant.Zero);
                Take(took, here, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } } when !here.IsQuick:
                // The hellos before the one that is let in were not timed.
                here.QuickAt.Remove(up.Link);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.FrameDropped dropped } }:
                here.QuickAt.Remove(dropped.Link);
                if (here.Last is { } unheard)
                {
                    here.Timed.Remove(unheard);
                }

                return null;
            case Sighting.Decided
            {
                Effect: Effect.Send
                {
                    Frame.Message: Message.Relayed { Inner: Message.Reporting { Report: var report } } passed
                }
            } sent when passed.Origin != sent.Node && sent.Now - report.RaisedAt < here.HeldFor - Blur:
                return $"{sent.Node} passes {report.Id} on as younger than it was held on its way";
            // Its witness's clock has begun anew since.
            case Sighting.Decided { Effect: Effect.Send send }
                when send.ReportedBy(sighting.Node).Message
                    is Message.Reporting { Report: { AgeIsAtLeast: false } kept }
                    && kept.Id.Witness == sighting.Node
                    && kept.Id.Boot != chronicle.LastBoot(sighting.Node)?.Boot.Id:
                return $"{sighting.Node} has kept {kept.Id} through a reboot, and tells its age as if it knew";
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (var entry in persist.Write.Append)
                {
                    if (Judge(sighting, entry, here, chronicle) is { } reason)
                    {
                        return reason;
                    }
                }

                return null;
            default:
                return null;
        }
    }

    private void Take(Sighting.Took took, Memory here, Chronicle chronicle)
    {
        (here.Last, here.HeldFor, here.IsQuick) = (null, default, false);
        if (took.Input is Input.LinkOpened opened)
        {
            here.QuickAt.Remove(opened.Link);
        }

        if (took.Input is not Input.Arrived { Frame: { SentAt: { } stamp } frame, Link: var link })
        {
            return;
        }

        if (frame.Message is Message.Hello hello && hello.Boot.Id != here.Boots.GetValueOrDefault(link))
        {
            // Another boot has another clock.
            here.Boots[link] = hello.Boot.Id;
            here.QuickAt.Remove(link);
        }

        var sentAt = zeroAt.GetValueOrDefault(link.Peer) + (stamp - Instant.Zero);
        var isTimed =
            here.QuickAt.TryGetValue(link, out var quickAt)
            && chronicle.LastBoot(link.Peer)?.At <= quickAt
            && quickAt <= sentAt;
        here.HeldFor = isTimed ? took.At - sentAt : default;
        if (
            isTimed
            && frame.Message is Message.Reporting { Report.Id: var reportId }
            && reportId.Kind.IsFatal()
            && here.Timed.Add(reportId)
        )
        {
            here.Last = reportId;
        }

        here.IsQuick = (took.At - sentAt).Duration() < Quick;
        if (here.IsQuick)
        {
            here.QuickAt.TryAdd(link, took.At);
        }
    }

    private string? Judge(Sighting appends, Entry entry, Memory here, Chronicle chronicle) =>
        AgedReports.Of(entry) is var (eventReport, age)
        && judged.Add((entry.Index, entry.Term))
        && here.Timed.Contains(eventReport.Id)
        && chronicle.Reports.TryGetValue(eventReport.Id, out var report)
        && appends.At - chronicle.LatestReportedAt(report) is var least
        && age < least - Blur
            ? FormattableString.Invariant(
                $"entry {entry.Index} of {appends.Node} says that {eventReport.Id} is {age.TotalMilliseconds:0} ms old, which was held on its way and is {least.TotalMilliseconds:0}"
            )
            : null;

    private sealed class Memory
    {
        /// <summary>When the first frame that was not held came by each road.</summary>
        public Dictionary<LinkId, TimeSpan> QuickAt { get; } = [];

        /// <summary>Which has said hello last by each road.</summary>
        public Dictionary<LinkId, BootId> Boots { get; } = [];

        /// <summary>Words of which a copy has left by such a road after that, and has come.</summary>
        public HashSet<ReportId> Timed { get; } = [];

        /// <summary>The one that the last input has added to them; null: none.</summary>
        public ReportId? Last { get; set; }

        /// <summary>The last input is a frame that was not held.</summary>
        public bool IsQuick { get; set; }

        /// <summary>The frame that the last input is, where that can be told.</summary>
        public TimeSpan HeldFor { get; set; }
    }
}
