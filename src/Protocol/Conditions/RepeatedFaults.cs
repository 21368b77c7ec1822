namespace ClusterRas.Protocol;

/// <summary>Finds a critical fault that reboots do not cure.</summary>
internal static class RepeatedFaults
{
    // A failing check keeps its node out by itself, and many fail briefly in every boot.
    public static bool Counts(Condition condition) =>
        condition is { Severity: ConditionSeverity.Critical, Clearing: not ConditionClearing.Check }
        && condition.Type != Condition.Quarantine;

    /// <param name="conditions">The incidents of one node's conditions that count, oldest first.</param>
    /// <returns>The incident with which one fault reached this many successive boots; null: none did.</returns>
    public static Incident? Find(IEnumerable<Incident> conditions, int boots)
    {
        Dictionary<(string Type, string Subject, string Signature), (Life Life, int Boots)> runs = [];
        foreach (var incident in conditions.Where(static incident => incident.Life.Boot != default))
        {
            var condition = incident.Condition!.Condition;
            var key = (condition.Type, condition.Subject, condition.Signature);
            var (life, count) = runs.GetValueOrDefault(key);
            if (life.Boot == incident.Life.Boot)
            {
                continue;
            }

            count = HasBootBetween(life, incident.Life) ? 1 : count + 1;
            if (count >= boots)
            {
                return incident;
            }

            runs[key] = (incident.Life, count);
        }

        return null;
    }

    // The boot counter starts again at 1 on a new disk, and then says nothing about the boots before.
    private static bool HasBootBetween(Life earlier, Life later) => earlier.Tag > 0 && later.Tag > earlier.Tag + 1;
}
