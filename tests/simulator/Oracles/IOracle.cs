namespace ClusterRas.Simulator.Oracles;

/// <summary>Watches one promise of the design. Sees inputs, effects, disks and kernels, never a machine's inside.</summary>
internal interface IOracle
{
    /// <summary>The promise, as the design names it.</summary>
    string Name { get; }

    /// <summary>What it is shown, beside all that has no topic; whatever it does not need costs a sweep nothing.</summary>
    Topic Sees { get; }

    /// <summary>What it looks things up in, beside the chronicle.</summary>
    IReadOnlyList<IRegister> Reads => [];

    /// <summary>Takes one sighting, which the chronicle and what it reads have already taken.</summary>
    /// <returns>How the promise was broken; null: it was not.</returns>
    string? See(Sighting sighting, Chronicle chronicle);
}
