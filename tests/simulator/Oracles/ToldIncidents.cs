using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5 for people: what a node tells of a death is what was said of it. Its kind is the gravest word's, and it is over when its victim is in
/// another life, and not in this one.</summary>
/// <remarks>Folded here by the rules alone: where all nodes fold wrongly, they agree.</remarks>
internal sealed class ToldIncidents : IOracle
{
    public string Name => "S5";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Told told ? WhatIsWrong(told.Status, chronicle.Log) : null;

    private static string? WhatIsWrong(NodeStatus status, CommittedLog log) =>
        status
            .Book.Incidents.Values.Select(incident => WhatIsWrong(status, incident, log))
            .FirstOrDefault(reason => reason is not null);

    private static string? WhatIsWrong(NodeStatus status, Incident incident, CommittedLog log)
    {
        if (
            incident is { Kind: EventKind.PowerOff, IsTold: true }
            && incident.Releases.TrueForAll(static release => release.Outcome != ReleaseOutcome.Acked)
        )
        {
            return $"{status.Node} takes the power-off of incident {incident.Id} for announced, and nobody has let it go";
        }

        if (!incident.Kind.IsFatal() || log.Find(incident.Id) is not { } story)
        {
            return null;
        }

        CloseReason? closed = story.Closed is var (reason, at) && at.CompareTo(status.CommitIndex) <= 0 ? reason : null;
        if (closed != incident.Closed)
        {
            return $"{status.Node} says that incident {incident.Id} {Ended(incident.Closed)}, and by the log it {Ended(closed)}";
        }

        var kind = GravestOf(incident, story);
        return kind == incident.Kind
            ? null
            : $"{status.Node} says that incident {incident.Id} is a {incident.Kind}, and a {kind} was told";
    }

    // What comes after the end changes it no more.
    private static EventKind GravestOf(Incident incident, IncidentStory story)
    {
        var gravest = story.Opened.Kind;
        foreach (var said in incident.Reports)
        {
            var isInTime = story.Closed is not { } closed || said.Index.CompareTo(closed.Index) < 0;
            gravest = isInTime && said.Words.Kind > gravest ? said.Words.Kind : gravest;
        }

        return gravest;
    }

    private static string Ended(CloseReason? closed) => closed is { } reason ? $"has ended as {reason}" : "is open";
}
