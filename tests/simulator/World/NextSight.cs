namespace ClusterRas.Simulator.World;

/// <summary>Waits for the next thing of a kind that is seen, and tells of it once, at that very instant.</summary>
/// <param name="find">Null: this is not it.</param>
internal sealed class NextSight<T>(Func<Sighting, T?> find)
    where T : struct
{
    private Action<T>? next;

    public void Await(Action<T> told) => next = told;

    public void Forget() => next = null;

    public void See(Sighting sighting)
    {
        if (next is { } told && find(sighting) is { } found)
        {
            next = null;
            told(found);
        }
    }
}
