using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;
using static ClusterRas.Fabric.ClusterOption;

namespace ClusterRas.Simulator.Faults;

/// <summary>Rhythms of no profile, as an operator may write them into a map. Their name says them all: <c>beat_ms:50,seat_delay_ms:5</c>.</summary>
/// <remarks>In the profiles all rhythms have much the same ratio to each other, and a rule may rest on that without anybody knowing (ADR 66).</remarks>
internal static class OwnTiming
{
    private const ulong Salt = 0x6f77_6e74_696d_0001;

    // What waits for an answer is no shorter than under the profile fast: the world's network and disks take up to 20 ms.
    private static readonly (ClusterOption Option, int Least, int Most)[] Ranges =
    [
        (HeartbeatMs, 70, 2_000),
        (HeartbeatsMissed, 2, 8),
        (ProbeMs, 45, 1_000),
        (BeatMs, 30, 1_000),
        (ElectionMinMs, 150, 3_000),
        (ElectionMaxMs, 250, 4_000),
        (SeatDelayMs, 5, 600),
        (LinkAckMs, 40, 1_000),
        (ResendMs, 100, 3_000),
        (DeliverMs, 500, 10_000),
        (HandlerPresentMs, 100, 5_000),
    ];

    /// <summary>The same faults under rhythms that its seed draws. A life whose timing changes stays as it is.</summary>
    public static FaultPlan Retime(FaultPlan plan)
    {
        var quietEnd = plan.FaultsEnd + FaultPlanner.SlowTimingsSettleWithin;
        return plan.IsRetimed
            ? plan
            : plan with
            {
                Profile = Draw(new Prng(plan.Seed ^ Salt)),
                End = plan.End > quietEnd ? plan.End : quietEnd,
            };
    }

    /// <summary>The rhythms of such a name; null: it is none, or no map may have them.</summary>
    public static TimingProfile? Find(string name)
    {
        var values = new Dictionary<ClusterOption, int>();
        foreach (var part in name.Split(','))
        {
            if (
                part.Split(':') is not [var member, var number]
                || All.FirstOrDefault(one => one.Member == Timing && one.Name == member) is not { } option
                || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                || !values.TryAdd(option, value)
            )
            {
                return null;
            }
        }

        var profile = new TimingProfile(name, "an operator's own", values.ToImmutableDictionary());
        try
        {
            _ = TopologyEdit.Retimed(new Shape(3, 3, 1, false).Topology, profile.Tuning);
            return profile;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>The rhythms of a name that is known to be one.</summary>
    public static TimingProfile Of(string name) =>
        Find(name) ?? throw new ArgumentException($"no map may have the timing {name}", nameof(name));

    private static TimingProfile Draw(Prng chance)
    {
        while (true)
        {
            var parts = Ranges.Select(range => $"{range.Option.Name}:{Between(range.Least, range.Most)}");
            if (Find(string.Join(',', parts)) is { } profile)
            {
                return profile;
            }
        }

        // Small values are likelier: it is the ratios that matter.
        long Between(int least, int most) => least + (chance.Below(most - least + 1) >> (int)chance.Below(5));
    }
}
