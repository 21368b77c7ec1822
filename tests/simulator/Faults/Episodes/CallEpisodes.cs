using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Episodes;

/// <summary>Episodes in which a handler is called, and the call does not come off.</summary>
internal static class CallEpisodes
{
    public static readonly Func<Cast, Episode>[] All = [HeldCallForMemory];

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
}
