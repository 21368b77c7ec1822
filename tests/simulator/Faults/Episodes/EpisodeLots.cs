using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Draws among names so that a new one takes its share from all, and no lot goes from one old name to another.</summary>
/// <remarks>Rendezvous hashing (Thaler and Ravishankar, 1998). So a seed that was written down outlives nearly every new episode.</remarks>
internal sealed class EpisodeLots(IEnumerable<string> names)
{
    // A string's own hash is another in each process.
    private readonly ulong[] keys =
    [
        .. names.Select(static name => name.Aggregate(0ul, static (key, letter) => Mix(key ^ letter))),
    ];

    /// <returns>The place of the name that has this lot.</returns>
    public int Draw(ulong lot) => keys.Index().MaxBy(key => Mix(key.Item ^ lot)).Index;

    private static ulong Mix(ulong bits) => new Prng(bits).NextBits();
}
