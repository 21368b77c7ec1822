using System.Collections.Immutable;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>A few faults that mean something only together and in their order, in a life where nothing else goes wrong.</summary>
/// <remarks>Among other faults one of its steps mostly fails, or the promise that it tries is not owed.</remarks>
/// <param name="Name"><c>--with 'episode: NAME'</c> plays this one, <c>--with episode</c> all.</param>
/// <param name="Faults">Timed from its beginning.</param>
internal sealed record Episode(string Name, ImmutableArray<Fault> Faults)
{
    /// <summary>All of them are over by then, or are ended.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(25);

    private static readonly Func<Cast, Episode>[] All =
    [
        .. WordEpisodes.All,
        .. HandlerEpisodes.All,
        .. VoterEpisodes.All,
    ];

    /// <summary>Null: any.</summary>
    public ImmutableArray<HandlerPlan>? Handlers { get; init; }

    /// <summary>Null: as in the product.</summary>
    public TableLimits? Tables { get; init; }

    public static Episode Draw(Cast cast) => All[cast.Dice.Chance.Below(All.Length)](cast);
}
