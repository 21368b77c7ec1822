namespace ClusterRas.Simulator.Oracles;

/// <summary>Sightings that wait for the judges, who have a chronicle of their own and see each as if it were the newest.</summary>
/// <remarks>Machines and oracles together are more code than a processor keeps at hand, so each side works for a while alone. The world goes on that
/// much beyond a violation, which changes nothing of what came before.</remarks>
/// <param name="waitingMax">1: each is judged as it comes.</param>
internal sealed class Docket(OracleSet oracles, int waitingMax)
{
    private readonly List<Sighting> waiting = new(waitingMax);

    /// <summary>Of what has been judged; null: all promises were kept.</summary>
    public Violation? Violation => oracles.Violation;

    public void Put(Sighting sighting)
    {
        waiting.Add(sighting);
        if (waiting.Count == waitingMax)
        {
            Judge();
        }
    }

    /// <summary>Lets nothing wait any more.</summary>
    public Violation? Judge()
    {
        try
        {
            foreach (var sighting in waiting)
            {
                oracles.See(sighting);
            }
        }
        finally
        {
            // Also where an oracle has thrown: the others have missed a sighting, and would misjudge what follows.
            waiting.Clear();
        }

        return Violation;
    }
}
