namespace ClusterRas.Protocol.Tests;

/// <summary>Random orders of panic, dump, reboot, partition, restart and stale reader. The test keeps its own account of who has seen
/// a later boot, and no question may get "fenced" once the master can know.</summary>
public sealed class FencingPropertyTests
{
    private const int Seeds = 120;
    private const int Steps = 24;

    private enum Phase
    {
        Panicked,
        Dumping,
        Rebooting,
        NewKernel,
        NewRasd,
    }

    [Fact]
    public void NoFenced_OnceTheClusterHasSeenALaterBoot()
    {
        var runs = Enumerable.Range(1, Seeds).Select(seed => new Run(seed)).ToList();
        runs.ForEach(run => run.Play());

        // Neither side of the property may be empty.
        runs.Count(run => run.Fenced > 0).ShouldBeGreaterThan(Seeds / 4);
        runs.Count(run => run.Fenced > 0 && run.RefusedAfterSign > 0).ShouldBeGreaterThan(Seeds / 10);
    }

    private sealed class Run(int seed)
    {
        private readonly Random random = new(seed);
        private readonly List<string> history = [];
        private readonly HashSet<int> blind = [];
        private readonly HashSet<int> sawLaterBoot = [];
        private readonly Dictionary<int, LinkLoss> found = [];
        private FencingScenario scenario = null!;
        private Phase phase;
        private int? isolated;
        private int? stale;
        private bool isCommitted;

        public int Fenced { get; private set; }

        public int RefusedAfterSign { get; private set; }

        private MiniCluster Cluster => scenario.Cluster;

        private int AnyNode => scenario.Others[random.Next(scenario.Others.Length)];

        public void Play()
        {
            scenario = new FencingScenario(victimIsMaster: random.Next(3) == 0);
            Cluster.IsLost = (_, node, message) => node == stale && FencingTests.CarriesEntries(message);
            Cluster.Stop(scenario.Victim);
            if (random.Next(4) > 0)
            {
                scenario.Report(ReportOrigin.KernelModule, AnyNode);
            }

            for (var step = 0; step < Steps; step++)
            {
                history.Add(Step());
                Dial();
                Cluster.Run(random.Next(3) == 0 ? 0.002 : random.NextDouble() * 2);
            }

            scenario = null!;
        }

        private string Step()
        {
            var node = AnyNode;
            switch (random.Next(12))
            {
                case 0 or 1 when phase < Phase.NewRasd:
                    Advance();
                    return $"{phase}";
                case 2:
                    blind.SymmetricExceptWith(random.Next(2) == 0 ? [node] : scenario.Others);
                    Partition();
                    return $"blind: {string.Join(' ', blind)}";
                case 3:
                    isolated = isolated is null ? node : null;
                    Partition();
                    return $"isolated: {isolated}";
                case 4:
                    stale = stale is null ? node : null;
                    return $"stale: {stale}";
                case 5 when random.Next(2) == 0:
                    scenario.Restart(node);
                    sawLaterBoot.Remove(node);
                    found.Remove(node);
                    return $"restart {node}";
                case 6:
                    Settle();
                    return "settle";
                default:
                    return Ask(node);
            }
        }

        private void Advance()
        {
            phase = phase == Phase.Panicked && random.Next(2) == 0 ? Phase.Rebooting : phase + 1;
            Dial();
            if (phase == Phase.Dumping)
            {
                foreach (var witness in scenario.Others.Except(blind).Take(2))
                {
                    scenario.Report(ReportOrigin.CrashKernel, witness);
                }
            }
            else if (phase == Phase.Rebooting)
            {
                // The manual names a faster reboot as what the cluster cannot see.
                Cluster.Run(11);
            }
            else if (phase == Phase.NewRasd)
            {
                Cluster.Boot[scenario.Victim]++;
                Cluster.Start(scenario.Victim);
            }
        }

        /// <summary>As the transport, which reports each change of what a connection attempt finds.</summary>
        private void Dial()
        {
            foreach (var node in scenario.Others)
            {
                var answers = !blind.Contains(node) && phase is not (Phase.Panicked or Phase.Rebooting);
                var loss =
                    !answers ? LinkLoss.Unreachable
                    : phase == Phase.NewRasd ? LinkLoss.Closed
                    : LinkLoss.Refused;
                if (found.TryGetValue(node, out var last) && last == loss)
                {
                    continue;
                }

                found[node] = loss;
                if (loss == LinkLoss.Closed)
                {
                    Cluster.Reconnect(node, scenario.Victim);
                }
                else
                {
                    scenario.Address(loss, node);
                }

                if (answers && phase >= Phase.NewKernel)
                {
                    sawLaterBoot.Add(node);
                }
            }
        }

        private void Partition()
        {
            Cluster.Heal();
            foreach (var node in scenario.Others)
            {
                if (blind.Contains(node))
                {
                    Cluster.Cut(node, scenario.Victim);
                }

                if (isolated is { } alone && alone != node)
                {
                    Cluster.Cut(node, alone);
                }
            }

            // The two sides find each other with their next heartbeats.
            Cluster.Run(isolated is null ? 1 : 0);
        }

        /// <summary>After this a sign must outlast the restart of those who saw it, if there is a panic to attach it to.</summary>
        private void Settle()
        {
            (isolated, stale) = (null, null);
            Partition();
            Cluster.Run(5);
            isCommitted |=
                sawLaterBoot.Count > 0
                && scenario.Others.All(node => scenario.Incident(node) is { } known && DeathRule.HasSignedPanic(known));
        }

        private string Ask(int node)
        {
            var isKnown = isCommitted || sawLaterBoot.Any(seer => seer != isolated);
            var answer = scenario.Ask(node);
            (isKnown && answer.Length == 0).ShouldBeFalse($"seed {seed}: {string.Join("; ", history)}; ask {node}");
            Fenced += answer.Length == 0 ? 1 : 0;
            RefusedAfterSign += isKnown ? 1 : 0;
            return $"ask {node}: {answer}";
        }
    }
}
