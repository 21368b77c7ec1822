using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>What G3 is for: the seat of a dead voter whose death was told is taken within seconds, while a master leads, the others can do
/// without it, and nothing else is wrong.</summary>
/// <remarks>So the group is whole before the next one dies. Of two the last one commits nothing until then.</remarks>
internal sealed class PromptRemoval : IOracle
{
    // The aim for a told death, after which the next may come.
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(3);

    private readonly DeathWatch watch = new(Within, TimeSpan.FromMilliseconds(500));
    private readonly Dictionary<NodeId, BootIdentity> joined = [];
    private readonly Dictionary<NodeId, (Entry Opened, TimeSpan At)> reported = [];
    private TimeSpan changedAt;

    public string Name => "G";

    public Topic Sees => Topic.Persist | Topic.LeadSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Decided { Effect: Effect.Persist persist })
        {
            Note(sighting.At, persist.Write.Append);
            changedAt = chronicle.Groups.Fresh.Count > 0 ? sighting.At : changedAt;
        }

        return watch.See(sighting, chronicle) ? Look(sighting.At, chronicle) : null;
    }

    private void Note(TimeSpan at, EquatableArray<Entry> appended)
    {
        foreach (var entry in appended)
        {
            if (entry.Payload is EntryPayload.Joined now)
            {
                joined[now.Node] = now.Boot;
            }
            else if (entry.Payload is EntryPayload.Closed closed)
            {
                // Also where the dead one alone could commit it: the word was wrong, and he has died since without any.
                foreach (var (victim, report) in reported)
                {
                    if (report.Opened.Index == closed.Incident.Index)
                    {
                        reported.Remove(victim);
                    }
                }
            }
            else if (entry.Payload is EntryPayload.Opened { Report.IsDrill: false } opened && opened.Kind.IsFatal())
            {
                if (reported.GetValueOrDefault(opened.Victim).Opened != entry)
                {
                    reported[opened.Victim] = (entry, at);
                }
            }
        }
    }

    private string? Look(TimeSpan now, Chronicle chronicle)
    {
        var since = now - Within;

        // Two that have long been parted cost one voter at most.
        var parted = chronicle
            .Faults.OfType<Fault.Cut>()
            .FirstOrDefault(cut =>
                cut is { From.Count: 1, To.Count: 1, Holds: false } && cut.At < since - Within && cut.At + cut.For > now
            );
        if (
            changedAt > since
            || chronicle.Master is not { } master
            || since < Calm.Bootstrapped
            || !watch.IsCalm(since, now, chronicle, parted)
        )
        {
            return null;
        }

        if (
            chronicle.Groups.ViewOf(master) is not [.., var (newest, voters)]
            || chronicle.Log.Find(newest.Index) != newest
            || !chronicle.Log.HasTerm(chronicle.MasterTerm)
        )
        {
            // No change follows one that is not committed, nor a master's first entry that is not (G2), be it that only the dead one
            // could do that.
            return null;
        }

        // G3 (d): the last three keep their votes.
        if (voters.Count == 3)
        {
            return null;
        }

        // One after the other: whoever of them can go has to.
        var live = voters.Count(voter =>
            !watch.Off.ContainsKey(voter.Node)
            && chronicle.Disk(voter.Node)?.Disk == voter.Disk
            && (parted is null || chronicle.Running(voter.Node) is not null)
        );
        return live - (parted is null ? 0 : 1) > (voters.Count - 1) / 2
            ? voters
                .Where(voter => IsReportedDead(voter.Node, master, since, chronicle))
                .Select(voter => $"G3: {voter.Node} is dead, as was told, and {master} has not taken its seat")
                .FirstOrDefault()
            : null;
    }

    private bool IsReportedDead(NodeId node, NodeId master, TimeSpan since, Chronicle chronicle) =>
        watch.Off.TryGetValue(node, out var dead)
        && dead.At < since
        && joined.GetValueOrDefault(node) == dead.Boot
        && reported.TryGetValue(node, out var report)
        && report.At < since
        && report.Opened.Payload is EntryPayload.Opened opened
        && opened.Boot == dead.Boot
        // A crash may have taken it from every disk, and something else stands there now.
        && (chronicle.Log.Find(report.Opened.Index) ?? report.Opened) == report.Opened
        && chronicle.Log.Find(new IncidentId(report.Opened.Index))?.Closed is null
        && chronicle.Disk(master)?.Holds(report.Opened) == true;
}
