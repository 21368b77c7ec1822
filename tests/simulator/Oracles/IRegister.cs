namespace ClusterRas.Simulator.Oracles;

/// <summary>What several oracles look things up in. Judges nothing, and takes each sighting once, before they do.</summary>
internal interface IRegister
{
    /// <summary>What it takes of the routine, beside all else.</summary>
    Topic Sees { get; }

    void See(Sighting sighting);
}
