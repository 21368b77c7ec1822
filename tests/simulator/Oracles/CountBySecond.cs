namespace ClusterRas.Simulator.Oracles;

/// <summary>How often something has happened within one second of the world's clock. Each second begins at none.</summary>
internal struct CountBySecond
{
    private long second;
    private int count;

    /// <summary>In the second that this time falls into.</summary>
    public readonly int At(TimeSpan time) => (long)time.TotalSeconds == second ? count : 0;

    /// <returns>The count with these.</returns>
    public int Add(TimeSpan time, int more = 1)
    {
        (second, count) = ((long)time.TotalSeconds, At(time) + more);
        return count;
    }
}
