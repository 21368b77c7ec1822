using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>As <see cref="FencingPropertyTests"/>, for an agent: random orders of accepted and refused joins, clones, partitions and
/// restarts. No question may get "fenced" once the master can know that something has claimed the name.</summary>
public sealed class AgentFencingPropertyTests
{
    private const int Seeds = 100;
    private const int Steps = 14;

    [Fact]
    public void NoFenced_OnceSomethingHasClaimedTheName()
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
        private readonly HashSet<int> sawClaim = [];
        private AgentSite site = null!;
        private EntryPayload.AgentJoinRequested moved = null!;
        private NodeId victim;
        private BootId crashed;
        private IncidentId incident;
        private ulong nonce = 1 << 20;
        private int? isolated;
        private bool isCommitted;

        public int Fenced { get; private set; }

        public int RefusedAfterSign { get; private set; }

        private MiniCluster Cluster => site.Cluster;

        public void Play()
        {
            site = new();
            victim = site.Join("cn1", "10.9.0.1");
            crashed = site.State.NodeBoots[victim].Current.Id;
            moved = site.Request("cn1", "10.9.0.2", boot: 2);
            if (random.Next(6) == 0)
            {
                // A clone that has last asked while the original was still heard.
                site.Ask(new EntryPayload.JoinRefused(moved, JoinRefusal.OfDuplicate("cn1"), 0)).ShouldBe("");
                history.Add("clone");
                isCommitted = true;
            }

            Panic();
            for (var step = 0; step < Steps; step++)
            {
                history.Add(Step(random.Next(3)));
                site.Run(random.Next(3) == 0 ? 0.002 : random.NextDouble() * 2);
            }

            site = null!;
        }

        private void Panic()
        {
            var report = site.Report(victim, new(Cluster.Master), EventKind.Panic, ReportOrigin.KernelModule, 35_000);
            Cluster.Give(Cluster.Master, new Input.Raised(report, null));
            site.See(victim, AgentState.Unreachable);
            site.Run(4);
            incident = site.State.OpenFatal(victim).ShouldNotBeNull().Id;
        }

        private string Step(int server)
        {
            switch (random.Next(10))
            {
                case 0:
                    return Claim(server);
                case 1:
                    Isolate(isolated is null ? server : null);
                    return $"isolated: {isolated}";
                case 2 when random.Next(2) == 0:
                    Cluster.Stop(server, LinkLoss.Refused);
                    Cluster.Start(server);
                    sawClaim.Remove(server);
                    return $"restart {server}";
                case 3:
                    Isolate(null);
                    site.Run(5);
                    isCommitted |= sawClaim.Count > 0;
                    return "settle";
                default:
                    return Ask(server);
            }
        }

        /// <summary>As a server's Join RPC, which notes the claim before it decides anything.</summary>
        private string Claim(int server)
        {
            var (what, boot, request) = random.Next(5) switch
            {
                0 => ("bound name", moved.Boot, moved),
                1 => ("dynamic token", moved.Boot, moved with { Terms = new(true, 0) }),
                2 => ("copied credential", moved.Boot, moved with { Holder = victim }),
                3 => ("the same boot", crashed, null),
                _ => ("refused, and not recorded", moved.Boot, (EntryPayload?)null),
            };
            Cluster.Give(server, new Input.NameClaimed(victim, boot));
            if (request is not null)
            {
                Cluster.Give(server, new Input.Asked(++nonce, request));
            }

            sawClaim.Add(server);
            return $"claim at {server}: {what}";
        }

        private void Isolate(int? server)
        {
            isolated = server;
            Cluster.Heal();
            foreach (var other in Enumerable.Range(0, 3).Where(other => server is not null && other != server))
            {
                Cluster.Cut(server!.Value, other);
            }

            // The two sides find each other with their next heartbeats.
            site.Run(server is null ? 1 : 0);
        }

        private string Ask(int server)
        {
            var isKnown = isCommitted || sawClaim.Any(seer => seer != isolated);
            var answer = site.AskDeath(incident, server);
            (isKnown && answer.Length == 0).ShouldBeFalse($"seed {seed}: {string.Join("; ", history)}; ask {server}");
            Fenced += answer.Length == 0 ? 1 : 0;
            RefusedAfterSign += isKnown ? 1 : 0;
            return $"ask {server}: {answer}";
        }
    }
}
