using System.Globalization;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Store;

namespace ClusterRas.Simulator;

/// <summary>What the operator typed.</summary>
/// <param name="Seed">Play this one; null: sweep.</param>
/// <param name="From">First seed of a sweep; null: a fresh one.</param>
/// <param name="NodeCount">Null: drawn by seed.</param>
/// <param name="StopsAtFirst">A sweep ends with the first broken life.</param>
internal sealed record Arguments(ulong? Seed, ulong? From, int Count, int? NodeCount, bool StopsAtFirst)
{
    public const string Usage =
        "usage: ./x sim [seed] [--count N] [--for 30s|5m|8h [--at-least N]] [--nodes 2..32] [--dies 1|2] [--from S] "
        + "[--with FAULT]... [--first] [--cores N] [--coverage] [--report] [--succession | --store] [--own-timing]\n"
        + "       ./x sim SEED --minimise [--nodes 2..32] [--dies 1|2] [--succession | --store] [--own-timing]\n"
        + "       ./x sim --detection [--count N] [--nodes 3|5|16] [--from S]\n"
        + "       ./x sim --scenario NAME|FILE\n"
        + "tests/simulator/README.md describes the options.";

    private const int CountDefault = 3000;
    private const int DeathsDefault = 1000;
    private const int KindRunsDefault = 30;

    /// <summary>As <see cref="SweepOrder.KindRunsMin"/>; 0 where it was said how many lives, for how long, or which.</summary>
    public int KindRunsMin { get; init; }

    /// <summary>DIEs of each node; null: drawn by seed.</summary>
    public int? DieCount { get; init; }

    /// <summary>A sweep passes over seeds whose plan lacks one of these kinds of fault.</summary>
    public EquatableArray<string> With { get; init; }

    /// <summary>A sweep plays so many lives at once; null: one on each processor.</summary>
    public int? CoreCount { get; init; }

    /// <summary>A sweep goes on for so long; null: until its count.</summary>
    public TimeSpan? For { get; init; }

    /// <inheritdoc cref="SweepOrder.CountMin"/>
    public int CountMin { get; init; }

    /// <summary>Prints where the faults have been, and fails where they have not.</summary>
    public bool Coverage { get; init; }

    /// <summary>Shrinks the seed's plan to the fewest faults that still break the same promise, and prints it.</summary>
    public bool Minimise { get; init; }

    /// <summary>Play the scenario of this file, or of this name among the tests' own; null: none.</summary>
    public string? Scenario { get; init; }

    /// <summary>Measures how long a silent death takes to be known, by profile.</summary>
    public bool Detection { get; init; }

    /// <summary>Prints how fast it was.</summary>
    public bool Report { get; init; }

    /// <summary>Seeds stand for short lives in which the master dies, and not for those with all faults.</summary>
    public bool Failover { get; init; }

    /// <summary>Seeds stand for clusters on a model of etcd.</summary>
    public bool UsesStore { get; init; }

    /// <summary>Each life has rhythms of its own, and not those of a profile.</summary>
    public bool HasOwnTiming { get; init; }

    /// <summary>The life that a seed stands for on this command line.</summary>
    public FaultPlan PlanOf(ulong seed)
    {
        var plan =
            Failover ? FailoverPlanner.Draw(seed, NodeCount, DieCount)
            : UsesStore ? StorePlanner.Draw(seed, NodeCount, DieCount)
            : FaultPlanner.Draw(seed, NodeCount, DieCount);
        return HasOwnTiming ? OwnTiming.Retime(plan) : plan;
    }

    /// <summary>How such a life went, with the line that plays it again.</summary>
    public string ReportOf(SimulationRun run) =>
        run.Report(
            NodeCount,
            DieCount,
            (Failover ? " --succession" : "") + (UsesStore ? " --store" : "") + (HasOwnTiming ? " --own-timing" : "")
        );

    /// <summary>Null: this is no command line of ours.</summary>
    public static Arguments? Parse(IReadOnlyList<string> words)
    {
        var parsed = new Arguments(null, null, 0, null, false);
        for (var i = 0; i < words.Count; i++)
        {
            var value = i + 1 < words.Count ? words[i + 1] : "";
            Arguments? next;
            switch (words[i])
            {
                case "--first":
                    next = parsed with { StopsAtFirst = true };
                    break;
                case "--coverage":
                    next = parsed with { Coverage = true };
                    break;
                case "--detection":
                    next = parsed with { Detection = true };
                    break;
                case "--succession":
                    next = parsed with { Failover = true };
                    break;
                case "--store":
                    next = parsed with { UsesStore = true };
                    break;
                case "--own-timing":
                    next = parsed with { HasOwnTiming = true };
                    break;
                case "--report":
                    next = parsed with { Report = true };
                    break;
                case "--minimise":
                    next = parsed with { Minimise = true };
                    break;
                case "--scenario" when value.Length > 0:
                    (next, i) = (parsed with { Scenario = value }, i + 1);
                    break;
                case "--with" when value.Length > 0:
                    (next, i) = (parsed with { With = [.. parsed.With, value] }, i + 1);
                    break;
                case "--for" when TryDuration(value, out var duration):
                    (next, i) = (parsed with { For = duration }, i + 1);
                    break;
                case "--count" when TryCount(value, out var count):
                    (next, i) = (parsed with { Count = count }, i + 1);
                    break;
                case "--at-least" when TryCount(value, out var least):
                    (next, i) = (parsed with { CountMin = least }, i + 1);
                    break;
                case "--nodes" when TryCount(value, out var nodes) && nodes is >= 2 and <= Fabric.Limits.NodeCountMax:
                    (next, i) = (parsed with { NodeCount = nodes }, i + 1);
                    break;
                case "--dies" when value is "1" or "2":
                    (next, i) = (parsed with { DieCount = int.Parse(value, CultureInfo.InvariantCulture) }, i + 1);
                    break;
                case "--cores" when TryCount(value, out var cores):
                    (next, i) = (parsed with { CoreCount = cores }, i + 1);
                    break;
                case "--from" when TrySeed(value, out var from):
                    (next, i) = (parsed with { From = from }, i + 1);
                    break;
                case var word when parsed.Seed is null && TrySeed(word, out var seed):
                    next = parsed with { Seed = seed };
                    break;
                default:
                    next = null;
                    break;
            }

            if (next is null)
            {
                return null;
            }

            parsed = next;
        }

        if (
            parsed
            is { Minimise: true, Seed: null }
                or { CountMin: > 0, For: null }
                or { Detection: true, NodeCount: not (null or 3 or 5 or 16) }
                or { UsesStore: true, Failover: true }
                or { UsesStore: true, Coverage: true }
                or { UsesStore: true }
                and ({ Detection: true } or { Scenario: not null })
                or { HasOwnTiming: true, Detection: true }
                or { HasOwnTiming: true, Scenario: not null }
        )
        {
            return null;
        }

        // Whoever says how long need not say how many.
        return parsed with
        {
            Count =
                parsed.Count > 0 ? parsed.Count
                : parsed.For is not null ? int.MaxValue
                : parsed.Detection ? DeathsDefault
                : CountDefault,

            // Coverage is a rate among seeds as they come.
            KindRunsMin = parsed
                is { Count: 0, For: null, With.Count: 0, Coverage: false, Failover: false, UsesStore: false }
                ? KindRunsDefault
                : 0,
        };
    }

    private static bool TryDuration(string text, out TimeSpan duration)
    {
        var unit =
            text.Length == 0
                ? TimeSpan.Zero
                : text[^1] switch
                {
                    's' => TimeSpan.FromSeconds(1),
                    'm' => TimeSpan.FromMinutes(1),
                    'h' => TimeSpan.FromHours(1),
                    _ => TimeSpan.Zero,
                };
        var isOne = unit > TimeSpan.Zero && TryCount(text[..^1], out var count) && count <= 10_000 && count > 0;
        duration = isOne ? unit * int.Parse(text[..^1], CultureInfo.InvariantCulture) : default;
        return isOne;
    }

    private static bool TryCount(string text, out int count) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count) && count > 0;

    private static bool TrySeed(string text, out ulong seed) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out seed);
}
