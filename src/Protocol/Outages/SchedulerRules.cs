namespace ClusterRas.Protocol;

/// <summary>Records a node's state in the scheduler with an incident, which the archive then keeps for the report.</summary>
internal static class SchedulerRules
{
    public static bool IsRecorded(ClusterState state, EntryPayload.SchedulerSeen seen) =>
        state
            .SchedulerIncidentsOf(seen.Node)
            .Any(one => (seen.Incident ?? one.Id) == one.Id && one.Scheduler[^1].State == seen.State);

    /// <summary>Appends the record, after a new incident if the request names none.</summary>
    public static MasterReply Decide(ClusterState appended, EntryPayload.SchedulerSeen seen, IReplicatedLog log)
    {
        if (appended.FeatureLevel < FeatureLevels.Outages)
        {
            return "this needs every member to be upgraded";
        }

        if (IsRecorded(appended, seen))
        {
            return "";
        }

        if (seen.Incident is { } id)
        {
            if (appended.Incidents.GetValueOrDefault(id)?.Victim != seen.Node)
            {
                return $"no incident {id}";
            }

            return log.Propose(seen) ? "" : MasterReply.Busy;
        }

        var boot = appended.NodeBoots.GetValueOrDefault(seen.Node)?.Current ?? default;
        var isAppended =
            log.Propose(new EntryPayload.Opened(seen.Node, boot, 0, EventKind.Scheduler, null, 0, null, []))
            && log.Propose(seen with { Incident = new(log.LastIndex) });
        return isAppended ? "" : MasterReply.Busy;
    }

    public static Incident Apply(Incident incident, Entry entry, SchedulerState state) =>
        incident with
        {
            Scheduler =
            [
                .. incident.Scheduler.Take(SchedulerRecord.PerIncidentMax - 1),
                new(new(entry.Index, entry.UnixMs ?? 0), state),
            ],
        };
}
