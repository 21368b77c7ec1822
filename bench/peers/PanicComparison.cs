using ClusterRas.Protocol;
using static System.FormattableString;

namespace ClusterRas.PeersBench;

/// <summary>From a guest kernel's panic until every other node knows. The guest is the last node.</summary>
internal static class PanicComparison
{
    /// <returns>Every trial gave a result.</returns>
    public static async Task<bool> RunAsync(
        NamespaceFixture fixture,
        PeersOptions options,
        int nodes,
        CancellationToken stop
    )
    {
        await fixture.OpenAsync(nodes - 1, stop);
        await PanicGuest.CreatePortsAsync(fixture);
        Console.WriteLine($"peers: guest panic, {nodes} nodes, default settings, seed={options.Seed}");
        var isComplete = true;
        List<string> rows = [];
        foreach (var name in options.Names.Except(["etcd"]))
        {
            var home = Path.Combine(options.Home, $"{name}-panic");
            await using Gossip system = name switch
            {
                "rasd" => new RasdWithModule(fixture, home, options.Rasd) { Size = nodes },
                "serf" => new Serf(fixture, home, isTuned: false) { Size = nodes },
                _ => new Corosync(fixture, home, isTuned: false) { Size = nodes },
            };
            system.StartAgents(nodes - 1);
            var prng = new Prng(options.Seed);
            List<Detection> results = [];
            while (results.Count < options.Trials && await TrialAsync(system, home, prng, stop) is { } found)
            {
                results.Add(found);
                Console.WriteLine(
                    Invariant(
                        $"{name} {results.Count}: first {found.First.TotalMilliseconds:0} ms, all {found.All.TotalMilliseconds:0} ms"
                    )
                );
            }

            isComplete &= results.Count == options.Trials;
            rows.Add(
                $"| {name} | {new Quantiles(results.Select(r => r.First))} | {new Quantiles(results.Select(r => r.All))} |"
            );
        }

        Console.WriteLine("\n| System | The first node knows | Every other node knows |\n|---|---|---|");
        rows.ForEach(Console.WriteLine);
        return isComplete;
    }

    private static async Task<Detection?> TrialAsync(Gossip system, string home, Prng prng, CancellationToken stop)
    {
        await using var guest = new PanicGuest(home);
        try
        {
            await guest.BootAsync(system.NodeCount).WaitAsync(stop);
            await system.StartInAsync(guest);
            await guest.PrepareAsync();
            await system.GuestJoinedAsync(stop);

            // Lets the join's traffic end, and puts the panic at a random phase of the probe timers.
            await Task.Delay(2000 + (int)prng.Below(1000), stop);
            await system.GuestJoinedAsync(stop);
            var found = await system.GuestMissedAsync(await guest.PanicAsync(), stop);
            await guest.ConfirmPanicAsync();
            return found ?? throw new FixtureFailedException("some nodes did not log the failure in time");
        }
        catch (Exception error) when (PanicGuest.IsFailure(error))
        {
            Console.WriteLine($"{system.Name} failed: {error.Message}\n{guest.Tail}");
            return null;
        }
    }
}
