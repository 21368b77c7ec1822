using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5 for people: what a node tells of a death is what was said of it. Its kind is the gravest word's, and it is over when its victim is in
/// another life, and not in this one.</summary>
/// <remarks>Folded here by the rules alone: where all nodes fold wrongly, they agree.</remarks>
internal sealed class ShownIncidents : IOracle
{
    public string Name => "S5";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.StatusRead reported ? WhatIsWrong(reported.Status, chronicle.Log) : null;

    private static string? WhatIsWrong(NodeStatus status, CommittedLog log) =>
        status
            .State.Incidents.Values.Select(incident => WhatIsWrong(status, incident, log))
            .FirstOrDefault(reason => reason is not null);

    private static string? WhatIsWrong(NodeStatus status, Incident incident, CommittedLog log)
    {
        if (
            incident is { Kind: EventKind.PowerOff, IsFailureReported: true }
            && incident.Releases.TrueForAll(static release => release.Outcome != ReleaseOutcome.Acked)
        )
        {
            return $"{status.Node} takes the power-off of incident {incident.Id} for announced, and nobody has let it go";
        }

        if (!incident.Kind.IsFatal() || log.Find(incident.Id) is not { } logged)
        {
            return null;
        }

        CloseReason? closed =
            logged.Closed is var (reason, at) && at.CompareTo(status.CommitIndex) <= 0 ? reason : null;
        if (closed != incident.Closed)
        {
            return $"{status.Node} says that incident {incident.Id} {Ended(incident.Closed)}, and by the log it {Ended(closed)}";
        }

        var kind = GravestOf(incident, logged);
        return kind == incident.Kind
            ? null
            : $"{status.Node} says that incident {incident.Id} is a {incident.Kind}, and a {kind} was told";
    }

    // What comes after the end changes it no more.
    private static EventKind GravestOf(Incident incident, LoggedIncident logged)
    {
        var gravest = logged.Opened.Kind;
        foreach (var reported in incident.Reports)
        {
            var isInTime = logged.Closed is not { } closed || reported.Index.CompareTo(closed.Index) < 0;
            gravest = isInTime && reported.Report.Kind > gravest ? reported.Report.Kind : gravest;
        }

        return gravest;
    }

    private static string Ended(CloseReason? closed) => closed is { } reason ? $"has ended as {reason}" : "is open";
}
