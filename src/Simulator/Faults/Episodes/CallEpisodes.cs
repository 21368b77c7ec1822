using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes in which a handler is called, and the call does not come off.</summary>
internal static class CallEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [HeldCallForMemory, HandlerGoneBeforeItsStart];

    // The call comes back as too old, mostly with time left and now and then with none (H5).
    private static Episode HeldCallForMemory(Cast cast) =>
        new(
            "held call for memory",
            [
                new Fault.HeldStart(default, cast.Between(600, 3_500)) { IsForMemory = true },
                new Fault.WaitingTask(cast.Between(1, 300), 4_000),
            ]
        )
        {
            Handlers = [HandlerEpisodes.Handler(cast, "drain", cast.Witness, EventKind.OutOfMemory)],
            Profile = TimingProfile.Default,
            Length = TimeSpan.FromSeconds(10),
        };

    // Its master has not heard yet that it has left, and no other node has it (H1).
    private static Episode HandlerGoneBeforeItsStart(Cast cast)
    {
        var fence = HandlerEpisodes.Handler(cast, "fence", cast.Witness, EventKind.Panic);
        return new(
            "handler gone before its start",
            [
                cast.Isolate(cast.Witness, default, cast.Between(60, 90)) with
                {
                    OneWay = true,
                    Holds = true,
                },
                new Fault.HandlersRestart(cast.Between(1, 5), cast.Witness, cast.Between(3_000, 5_000)),
                new Fault.Said(cast.Between(5, 20), cast.Master, cast.Victim, EventKind.Panic, 8_000),
            ]
        )
        {
            Handlers = [fence with { Declaration = fence.Declaration with { Deadline = TimeSpan.FromSeconds(6) } }],
            IsSlow = false,
            Length = TimeSpan.FromSeconds(10),
        };
    }
}
