using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Routes a member's reports over its links, or directly to its own master.</summary>
internal sealed class ReportRoute(
    Backend backend,
    MasterMachine master,
    INodeDirectory nodes,
    StateVersions states,
    StepContext step
) : IReportRoute
{
    public NodeId? Master => backend.Log.Leader;

    public int AgentCount => states.Committed.Agents.Active.Count;

    public IEnumerable<NodeId> Targets() => backend.ReportTargets();

    public NodeId? VictimOf(EventReport report) => Correlation.Victim(report, nodes);

    public void ToOwnMaster(Report report) => master.OnReport(report);

    public void TellReleasing(Message.Releasing releasing)
    {
        if (backend.Log.IsLeader)
        {
            master.OnReleasing(releasing);
        }
        else if (Master is { } leader)
        {
            step.Send(leader, releasing, Spread.All);
        }
    }

    // Whether the log has the outcome of an ack. If the incident's index is committed but the state lacks it, a snapshot has dropped it.
    // It can no longer take an outcome, so the witness must stop sending one.
    public bool IsRecorded(Message.Releasing releasing) =>
        states.Committed.Incidents.TryGetValue(releasing.Incident, out var incident)
            ? MasterMachine.IsRecorded(incident, releasing)
            : releasing.Incident.Index.CompareTo(backend.Log.CommitIndex) <= 0;
}
