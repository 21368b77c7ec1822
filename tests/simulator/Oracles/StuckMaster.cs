using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, where the master chooses: one whose disk takes nothing any more hands over, if a majority of the others has all that it has.</summary>
/// <remarks>It could still commit by their disks, so no promise of seconds sees it until one of them is missing.</remarks>
internal sealed class StuckMaster(ProtocolOptions options) : IOracle
{
    // Entries that far apart are at the others for most of the time, and so at one of a dozen looks.
    private const int TrickleTakes = 4;
    private static readonly TimeSpan TrickleGapMin = TimeSpan.FromMilliseconds(280);

    // A disk that is only busy gets this much longer than the first look.
    private readonly TimeSpan grace = options.ElectionTimeoutMin * 3;

    // It looks each least election timeout; the first time may have been too early for the others.
    private readonly TimeSpan within = (options.ElectionTimeoutMin * 3) + (options.BeatEvery * 2);
    private readonly TimeSpan wellFor = TimeSpan.FromSeconds(5) + options.ElectionTimeoutMax;
    private readonly NodeTable<Backlog> backlogs = new();

    public string Name => "L4";

    public Topic Sees => Topic.Persist | Topic.LeadSent | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started or Sighting.Stopped:
                backlogs.Remove(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.Append: { Count: > 0 } appended } }:
                backlogs[sighting.Node] = new Backlog(appended[^1], sighting.At)
                {
                    TricklesSince =
                        backlogs.TryGetValue(sighting.Node, out var before)
                        && before.Last.Term == appended[^1].Term
                        && sighting.At - before.Since >= TrickleGapMin
                        && chronicle.Disk(sighting.Node)?.Holds(before.Last) == false
                            ? before.TricklesSince
                            : sighting.At,
                };
                return null;
            case Sighting.Stored { Write.Append.Count: > 0 } when backlogs.TryGetValue(sighting.Node, out var backlog):
                backlog.Since = backlog.TricklesSince = sighting.At;
                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.TimeoutNow } }:
                backlogs.Remove(sighting.Node);
                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when beat.Term == chronicle.MasterTerm
                    && backlogs.TryGetValue(sighting.Node, out var backlog)
                    && (
                        sighting.At - backlog.Since > grace + within
                        || sighting.At - backlog.TricklesSince > grace + (within * TrickleTakes)
                    )
                    && chronicle.Disk(sighting.Node)?.Holds(backlog.Last) == false:
                return Judge(sighting, backlog, chronicle);
            default:
                return null;
        }
    }

    private string? Judge(Sighting beat, Backlog backlog, Chronicle chronicle)
    {
        var since = beat.At - wellFor;
        var voters = chronicle.Groups.Of(beat.Node);
        var heirs = voters
            .Where(voter => voter.Node != beat.Node && chronicle.Disk(voter)?.Holds(backlog.Last) == true)
            .Select(voter => voter.Node)
            .ToArray();
        return
            heirs.Length > voters.Count / 2
            && heirs.All(node => IsWell(node, since, beat.At, chronicle))
            && !chronicle.Faults.Any(fault => fault is Fault.Cut cut && cut.At + cut.For > since)
            ? $"{beat.Node} leads on in term {chronicle.MasterTerm}, its disk has taken nothing for {(beat.At - backlog.TricklesSince).TotalMilliseconds} ms, and {string.Join(' ', heirs)} have all"
            : null;
    }

    // Nobody has told of its death, and nobody wants it to stop.
    private static bool IsWell(NodeId node, TimeSpan since, TimeSpan to, Chronicle chronicle) =>
        chronicle.Running(node) is not null
        && !chronicle.Topologies.WasOut(node)
        && !Calm.IsDisturbed(chronicle.Faults, node, since, to)
        && !chronicle.HasReportOn(node);

    private sealed class Backlog(Entry last, TimeSpan since)
    {
        /// <summary>The newest entry that was appended.</summary>
        public Entry Last => last;

        /// <summary>Nothing was written since, or appended.</summary>
        public TimeSpan Since { get; set; } = since;

        /// <summary>Nothing was written since, and entries were appended now and then only.</summary>
        public TimeSpan TricklesSince { get; set; }
    }
}
