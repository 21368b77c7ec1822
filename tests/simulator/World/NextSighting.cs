namespace ClusterRas.Simulator.World;

/// <summary>Waits for the next thing of a kind that is seen, and tells of it once, at that very instant.</summary>
/// <param name="find">Null: this is not it.</param>
internal sealed class NextSighting<T>(Func<Sighting, T?> find)
    where T : struct
{
    private Action<T>? next;

    public void Await(Action<T> reported) => next = reported;

    public void Forget() => next = null;

    public void See(Sighting sighting)
    {
        if (next is { } reported && find(sighting) is { } found)
        {
            next = null;
            reported(found);
        }
    }
}
