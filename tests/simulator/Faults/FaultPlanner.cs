using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults.Episodes;
using ClusterRas.Simulator.Moments;

namespace ClusterRas.Simulator.Faults;

/// <summary>Draws a <see cref="FaultPlan"/> from a seed: how many faults of which kinds, and when they begin.</summary>
internal sealed class FaultPlanner
{
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(5);

    // Primes, so that each pair of a life goes round in another order.
    private static readonly ulong[] DueSteps = [1, 1009, 2003, 3001, 4001, 5003];
    private const ulong GroupFaultsSalt = 0x6720_7570_5ea7_0001;
    private const ulong ProfileSalt = 0x9e0f_11e5_0fb3_a75;
    private const ulong OperatorFaultsSalt = 0x6f70_6572_a702_0001;
    private const ulong MinorityFaultsSalt = 0x6d69_6e6f_a717_0001;
    private const ulong ClogFaultsSalt = 0x636c_6f67_6765_6401;
    private const ulong FirstStartSalt = 0x6669_7273_a75a_0001;
    private const ulong StrangerFaultsSalt = 0x7374_7261_6e67_0001;
    private const ulong AnswerFaultsSalt = 0x616e_7377_6572_0001;
    private const ulong DiskFaultsSalt = 0x6469_736b_5a75_0001;
    private const ulong CrowdFaultsSalt = 0x6372_6f77_6465_0001;
    private const ulong WornRailSalt = 0x776f_726e_5a11_0001;
    private const ulong OutageSalt = 0x6f75_7461_6765_0001;
    private const ulong StormSalt = 0x7374_6f72_6d79_0001;
    private const ulong LateCopySalt = 0x6c61_7465_c0b1_0001;
    private const ulong EpisodeSalt = 0x6570_6973_0de5_0001;
    private const ulong SlowMasterSalt = 0x736c_6f77_3a57_0001;
    private const ulong RetimeSalt = 0x7265_7469_6d65_0001;
    private const ulong CompactsSalt = 0x636f_6d70_ac75_0001;
    private static readonly TimeSpan DueEvery = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan AfterMax = TimeSpan.FromMilliseconds(5);

    // Agents start within the first second, and with the last of them the cluster is founded.
    private const int BootstrapFromMs = 200;
    private const int BootstrapToMs = 1_100;
    private static readonly MomentName[] Moments =
    [
        .. Enum.GetValues<MomentName>().Where(name => name != MomentName.GroupChange || GroupEntries.Exist),
    ];

    // Moments that hardly come unless somebody waits for them have more turns.
    private static readonly MomentName[] Turns =
    [
        .. Moments,
        MomentName.Steady,
        MomentName.Electing,
        MomentName.HandlersRun,
        MomentName.CatchUp,
        MomentName.GroupChange,
        MomentName.LastMillisecond,
        MomentName.LastMillisecond,
    ];

    private readonly Dice dice;
    private readonly Prng chance;
    private readonly List<Fault> faults = [];

    private FaultPlanner(Dice dice) => (this.dice, chance) = (dice, dice.Chance);

    /// <summary>They take their time to agree again: elections of seconds, doubled with each that fails.</summary>
    public static TimeSpan SlowTimingsSettleWithin => TimeSpan.FromSeconds(120);

    /// <summary>The plan of this seed.</summary>
    /// <param name="nodeCount">2 to 32; null: drawn.</param>
    /// <param name="dieCount">1 or 2; null: drawn.</param>
    public static FaultPlan Draw(ulong seed, int? nodeCount, int? dieCount = null)
    {
        var chance = new Prng(seed);
        var dice = DrawShape();

        // A third of the lives are nearly quiet: there the promises of time apply, not only those of safety.
        var roughness = chance.Below(3);
        var length = TimeSpan.FromSeconds(8 + chance.Below(18));
        var due = roughness > 0 ? 3 * roughness : Math.Min(1, chance.Below(4));

        // A twelfth, and an eleventh of the rest: one life in six.
        if (dice.Shape.HasCast && (due == 0 || new Prng(seed ^ EpisodeSalt).Chance(1, 11)))
        {
            var (cast, episode) = Episode.Draw(dice, () => DrawShape() is { Shape.HasCast: true } other ? other : dice);
            return new FaultPlanner(cast.Dice).Stage(seed, cast, episode);
        }

        return new FaultPlanner(dice).DrawMixed(seed, roughness, length, due);

        Dice DrawShape() => new(chance, Shape.Draw(chance, nodeCount, dieCount));
    }

    private FaultPlan Stage(ulong seed, Cast cast, Episode episode)
    {
        faults.Add(new Fault.Handover(Calm - TimeSpan.FromSeconds(1), cast.Master));
        faults.Add(
            new Fault.Series(Calm + dice.Between(1_000, 2_000), $"episode: {episode.Name}", new(episode.Faults))
        );
        var plan = Finish(seed, Calm + episode.Length, episode.Tables, null, episode.IsSlow);
        plan = episode.CompactsAlone is { } some ? plan with { LogEntriesMax = null, CompactsSoon = some } : plan;
        return plan with
        {
            Handlers = episode.Handlers ?? plan.Handlers,
            WithoutCounter = episode.WithoutCounter ?? plan.WithoutCounter,
            Profile = episode.Profile ?? plan.Profile,
        };
    }

    private FaultPlan DrawMixed(ulong seed, long roughness, TimeSpan length, long due)
    {
        var faultsEnd = Calm + length;
        for (var i = 0L; i < due; i++)
        {
            // The first comes before anything else has upset the cluster.
            var from = Calm + (i * DueEvery);
            AddDue((seed * DueSteps[(int)i]) + (ulong)i, from < faultsEnd - DueEvery ? from : Calm);
        }

        var count = chance.Below(1 + roughness);
        for (var i = 0L; i < count; i++)
        {
            AddAnywhere(length);
        }

        if (chance.Chance(1, 5))
        {
            AddDuringBootstrap(FaultKinds.All[(int)chance.Below(FaultKinds.All.Length)]);
        }

        var words = 1 + chance.Below(4);
        for (var i = 0L; i < words; i++)
        {
            faults.Add(FaultKinds.Draw(FaultKinds.Reports, dice).Draw(dice, Calm + chance.Below(length)));
        }

        if (!dice.Shape.HasCast)
        {
            return Finish(seed, faultsEnd, null, null, isSlow: null);
        }

        new GroupFaults(new Dice(new Prng(seed ^ GroupFaultsSalt), dice.Shape), faults).Draw(
            Calm,
            length,
            !dice.HasLost
        );
        new OperatorFaults(new Dice(new Prng(seed ^ OperatorFaultsSalt), dice.Shape), faults).Draw(
            Calm,
            length,
            !dice.HasLost
        );
        var batches = new MinorityFaults(new Dice(new Prng(seed ^ MinorityFaultsSalt), dice.Shape), faults).Draw(
            Calm,
            length
        );
        new ClogFaults(new Dice(new Prng(seed ^ ClogFaultsSalt), dice.Shape), faults).Draw(Calm, length);
        AddMissingAtFirst(new Dice(new Prng(seed ^ FirstStartSalt), dice.Shape));
        new StrangerFaults(new Dice(new Prng(seed ^ StrangerFaultsSalt), dice.Shape), faults).Draw(Calm, length);
        new AnswerFaults(new Dice(new Prng(seed ^ AnswerFaultsSalt), dice.Shape), faults).Draw(Calm, length);
        new DiskFaults(new Dice(new Prng(seed ^ DiskFaultsSalt), dice.Shape), faults).Draw(Calm, length, !dice.HasLost);
        var tables = new CrowdFaults(new Dice(new Prng(seed ^ CrowdFaultsSalt), dice.Shape), faults).Draw(Calm, length);
        new WornRailFaults(new Dice(new Prng(seed ^ WornRailSalt), dice.Shape), faults).Draw(Calm, length);
        new OutageFaults(new Dice(new Prng(seed ^ OutageSalt), dice.Shape), faults).Draw(Calm, length);
        new LateCopyFaults(new Dice(new Prng(seed ^ LateCopySalt), dice.Shape), faults).Draw(Calm, length);
        AddSlowMaster(new Prng(seed ^ SlowMasterSalt), length);
        AddRetime(new Dice(new Prng(seed ^ RetimeSalt), dice.Shape), length);
        if ((tables ?? batches) is null)
        {
            new StormFaults(new Dice(new Prng(seed ^ StormSalt), dice.Shape), faults).Draw(Calm, length);
        }

        return Finish(seed, faultsEnd, tables, batches, isSlow: null);
    }

    // The world in which those faults strike.
    private FaultPlan Finish(ulong seed, TimeSpan faultsEnd, TableLimits? tables, TableLimits? batches, bool? isSlow)
    {
        var profile = ProfileOf(seed);
        faults.Sort(static (left, right) => left.At.CompareTo(right.At));
        var lastEnds = faults.Max(fault => EndsBy(fault, faultsEnd)) + TimeSpan.FromSeconds(12);
        var isCalm = profile == TimingProfile.Calm || FaultPlan.Has<Fault.Retime>(faults);
        var quietEnd = faultsEnd + (isCalm ? SlowTimingsSettleWithin : TimeSpan.FromSeconds(20));
        var end = lastEnds > quietEnd ? lastEnds : quietEnd;
        var fast = DrawFast(isSlow);
        var waitsForHandler = faults.Exists(fault => fault.When?.Name == MomentName.HandlersRun);
        var plan = new FaultPlan(
            seed,
            dice.Shape,
            [.. Enumerable.Range(0, dice.Shape.NodeCount).Select(_ => chance.Below(TimeSpan.FromSeconds(1)))],
            chance.Chance(1, 5) ? dice.AnyNodes() : default,
            TimeSpan.FromMicroseconds(fast ? 30 : 500),
            TimeSpan.FromMicroseconds(fast ? 1500 : 20_000),
            TimeSpan.FromMilliseconds(DrawFast(isSlow) ? 3 : 20),
            HandlerDraw.Draw(dice, waitsForHandler ? 2 : 0),
            [.. faults],
            faultsEnd,
            end,
            // Incidents are forgotten with a snapshot only.
            chance.Chance(1, 4)
                ? 4 + (int)chance.Below(12)
                : EntriesBesideALonelyMaster(seed) ?? (tables is null ? null : 8)
        )
        {
            OnRealLedger = FaultPlan.IsOnRealLedger(seed),
            Profile = profile,
            Tables = tables ?? batches,
        };
        var own = new Dice(new Prng(seed ^ CompactsSalt), dice.Shape);
        return plan.LogEntriesMax is not null && own.Chance.Chance(1, 2)
            ? plan with
            {
                CompactsSoon = own.AnyNodes(),
            }
            : plan;
    }

    // Drawn in any case, so that what follows stays what it is.
    private bool DrawFast(bool? isSlow)
    {
        var isFast = chance.Chance(3, 4);
        return !isSlow ?? isFast;
    }

    // Who comes back with entries that never counted is sent a snapshot that ends among them, where the others make one soon.
    private int? EntriesBesideALonelyMaster(ulong seed) =>
        faults.Exists(static fault => fault is Fault.LonelyMaster)
        && new Prng(seed ^ MinorityFaultsSalt ^ 1) is var own
        && own.Chance(1, 2)
            ? 3 + (int)own.Below(4)
            : null;

    // By numbers of their own, so that a seed's faults are what they are under any profile.
    private static TimingProfile ProfileOf(ulong seed) =>
        new Prng(seed ^ ProfileSalt).Below(10) switch
        {
            0 => TimingProfile.Fast,
            1 => TimingProfile.Calm,
            _ => TimingProfile.Default,
        };

    /// <summary>Each pair of kind and moment is due in its turn, so that no pair has to wait for luck.</summary>
    private void AddDue(ulong turn, TimeSpan from)
    {
        var kinds = FaultKinds.Turns;
        var kind = kinds[(int)(turn % (ulong)kinds.Length)];
        var moment = (int)(turn / (ulong)kinds.Length % (ulong)(Turns.Length + 1));
        if (!kind.Fits(dice.Shape))
        {
            AddAnywhere(DueEvery);
        }
        else if (moment < Turns.Length)
        {
            AddAt(kind, new Moment(Turns[moment], TimeSpan.Zero), from + chance.Below(TimeSpan.FromSeconds(1)));
        }
        else
        {
            AddDuringBootstrap(kind);
        }
    }

    private void AddDuringBootstrap(FaultKind kind)
    {
        if (kind.NotBeforeBootstrap is null && kind.Fits(dice.Shape))
        {
            faults.Add(kind.Draw(dice, dice.Between(BootstrapFromMs, BootstrapToMs)));
        }
    }

    private void AddMissingAtFirst(Dice own)
    {
        var group = dice.Shape.Topology.ControlGroup;
        if (own.Chance.Chance(1, 12))
        {
            var node = group[(int)own.Chance.Below(group.Length)];
            faults.Add(new Fault.MissingAtFirst(TimeSpan.Zero, node, own.Between(3_000, 15_000)));

            // With followers that are late, too, half of the map is missing, where it has so many: one more than may be (B3).
            var late = dice.Shape.Topology.Nodes.Skip(group.Length).Take(((dice.Shape.NodeCount + 1) / 2) - 1);
            foreach (var follower in own.Chance.Chance(1, 2) ? late : [])
            {
                faults.Add(new Fault.PowerCut(TimeSpan.Zero, follower.Id, own.Between(2_500, 6_000)));
            }
        }
    }

    // Half of them before anything else has upset the cluster, since it is promised to be replaced only where little else is wrong.
    private void AddSlowMaster(Prng own, TimeSpan length)
    {
        if (own.Chance(1, 10))
        {
            faults.Add(new Fault.SlowMaster(own.Chance(1, 2) ? Calm / 3 : Calm + own.Below(length), null));
        }
    }

    // Seldom, as such a life has only the judges who know no rhythm.
    private void AddRetime(Dice own, TimeSpan length)
    {
        if (own.Chance.Chance(1, 50))
        {
            var profile = own.Chance.Chance(1, 2) ? TimingProfile.Fast : TimingProfile.Calm;
            faults.Add(
                new Fault.Retime(Calm + own.Chance.Below(length), profile.Name, own.AnyNodes(), own.Between(0, 30_000))
            );
        }
    }

    private void AddAnywhere(TimeSpan length)
    {
        var at = Calm + chance.Below(length);
        if (chance.Chance(1, 2))
        {
            var kinds = FaultKinds.All.Where(kind => kind.Fits(dice.Shape)).ToArray();
            var after = chance.Chance(1, 2) ? TimeSpan.Zero : chance.Below(AfterMax);
            var moment = new Moment(Moments[(int)chance.Below(Moments.Length)], after);
            AddAt(kinds[chance.Below(kinds.Length)], moment, at);
        }
        else
        {
            faults.Add(FaultKinds.Draw(FaultKinds.All, dice).Draw(dice, at));
        }
    }

    private void AddAt(FaultKind kind, Moment moment, TimeSpan at)
    {
        faults.Add(kind.Draw(dice, at) with { When = moment });
        faults.AddRange(Bait.For(moment.Name, dice, at));
    }

    // When windows are over and machines are back: the run goes on beyond that, so that each word ends in a stated way.
    private static TimeSpan EndsBy(Fault fault, TimeSpan faultsEnd)
    {
        var begins = fault.When is null ? fault.At : fault.At + World.Triggers.Patience;
        return (begins < faultsEnd ? begins : faultsEnd) + fault.Lasts;
    }
}
