using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>A few faults that mean something only together and in their order, in a life where nothing else goes wrong.</summary>
/// <remarks>Among other faults one of its steps mostly fails, or the promise that it tries is not owed.</remarks>
/// <param name="Name"><c>--with 'episode: NAME'</c> plays this one, <c>--with episode</c> all.</param>
/// <param name="Faults">Timed from its beginning.</param>
internal sealed record Episode(string Name, ImmutableArray<Fault> Faults)
{
    private const int ShapesTried = 30;

    private static readonly Func<Cast, Episode>[] All =
    [
        .. ReportEpisodes.All,
        .. HandlerEpisodes.All,
        .. VoterEpisodes.All,
        .. BootEpisodes.All,
        .. ReleaseEpisodes.All,
        .. DiskEpisodes.All,
        .. LinkEpisodes.All,
        .. FailoverEpisodes.All,
        .. OperatorEpisodes.All,
        .. TimingEpisodes.All,
        .. RetryEpisodes.All,
        .. PromotionEpisodes.All,
        .. SourceEpisodes.All,
        .. RecoveryEpisodes.All,
        .. PairEpisodes.All,
        .. TopologyEpisodes.All,
        .. OwnTimingEpisodes.All,
        .. CallEpisodes.All,
    ];

    private static readonly EpisodeLots Lots = new(Names);

    /// <summary>Of all that there are.</summary>
    public static IEnumerable<string> Names =>
        All.Select(static write => write(new Cast(new Dice(new Prng(0), new Shape(7, 5, 2, Uvb: false)))).Name);

    /// <summary>Null: any.</summary>
    public ImmutableArray<HandlerPlan>? Handlers { get; init; }

    /// <summary>With which it begins; null: any.</summary>
    public TimingProfile? Profile { get; init; }

    /// <summary>Null: as in the product.</summary>
    public TableLimits? Tables { get; init; }

    /// <summary>Null: any.</summary>
    public NodeSet? WithoutCounter { get; init; }

    /// <summary>These nodes make a snapshot every few entries, and the others make none. Null: any.</summary>
    public NodeSet? CompactsAlone { get; init; }

    /// <summary>Network and disks are the slowest that any life has, or the fastest. Null: any.</summary>
    public bool? IsSlow { get; init; }

    /// <summary>Its faults are over by then, or are ended.</summary>
    public TimeSpan Length { get; init; } = TimeSpan.FromSeconds(25);

    /// <summary>False: in a cluster of this shape it can be played, and mostly misses what it was written for.</summary>
    public bool Fits { get; init; } = true;

    /// <summary>Each as often as any other, in a shape that it fits, unless a sweep allows no such shape.</summary>
    public static (Cast Cast, Episode Episode) Draw(Dice dice, Func<Dice> ofAnotherShape)
    {
        var write = All[Lots.Draw(dice.Chance.NextBits())];
        for (var tried = 1; ; tried++, dice = ofAnotherShape())
        {
            var cast = new Cast(dice);
            var episode = write(cast);
            if (episode.Fits || tried == ShapesTried)
            {
                return (cast, episode);
            }
        }
    }
}
