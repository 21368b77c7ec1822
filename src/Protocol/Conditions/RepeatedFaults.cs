namespace ClusterRas.Protocol;

/// <summary>Finds a critical fault that reboots do not cure.</summary>
internal static class RepeatedFaults
{
    // Checks do not count: a failing check already keeps its node out of service, and many checks fail briefly in every boot.
    public static bool Counts(Condition condition) =>
        condition is { Severity: ConditionSeverity.Critical, Clearing: not ConditionClearing.Check }
        && condition.Type != Condition.Quarantine;

    /// <param name="conditions">The incidents of one node's conditions that count, oldest first.</param>
    /// <returns>The incident with which one fault reached this many successive boots; null: none did.</returns>
    public static Incident? Find(IEnumerable<Incident> conditions, int boots)
    {
        Dictionary<(string Type, string Subject, string Signature), (BootIdentity Boot, int Boots)> runs = [];
        foreach (var incident in conditions.Where(static incident => incident.Boot.Id != default))
        {
            var condition = incident.Condition!.Condition;
            var key = (condition.Type, condition.Subject, condition.Signature);
            var (boot, count) = runs.GetValueOrDefault(key);
            if (boot.Id == incident.Boot.Id)
            {
                continue;
            }

            count = HasBootBetween(boot, incident.Boot) ? 1 : count + 1;
            if (count >= boots)
            {
                return incident;
            }

            runs[key] = (incident.Boot, count);
        }

        return null;
    }

    // A gap in the boot counter means that a boot without the fault came between. A new disk restarts the counter at 1, so a counter
    // that went down shows no gap, and the run continues. That includes a counter that has wrapped from 999.
    private static bool HasBootBetween(BootIdentity earlier, BootIdentity later) =>
        earlier.Counter > 0 && later.Counter > earlier.Counter + 1;
}
