using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Five nodes, one of which crashes, and a fence agent that can ask any of the others.</summary>
internal sealed class FencingScenario
{
    private ulong nonce;

    public FencingScenario(bool victimIsMaster = false)
    {
        foreach (var node in Enumerable.Range(0, 5))
        {
            Cluster.Start(node);
        }

        Cluster
            .RunUntil(() => Cluster.Running.All(node => Cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        Cluster.Run(1);
        Victim = victimIsMaster ? Cluster.Master : 4;
        Crashed = Cluster.BootOf(Victim);
    }

    public MiniCluster Cluster { get; } = new(5, dies: 1);

    public int Victim { get; }

    public BootIdentity Crashed { get; }

    public int[] Others => [.. Enumerable.Range(0, 5).Where(node => node != Victim)];

    public Incident? Incident(int node) =>
        Cluster.Status(node).State.FatalIncidentsOf(new NodeId(Victim)).FirstOrDefault(one => one.Boot == Crashed);

    public void Report(ReportOrigin origin, int witness = 3, EventKind kind = EventKind.Panic, double ageSeconds = 0)
    {
        var id = ReportId.ForNonce(new NodeId(witness), Cluster.BootOf(witness).Id, origin, kind, ++nonce);
        var report = new EventReport(
            id,
            null,
            null,
            new NodeId(Victim),
            Crashed.Id,
            Crashed.Counter,
            Waiter.Nobody,
            null,
            null
        );
        Cluster.Give(
            witness,
            new Input.Raised(new(report, Cluster.Now - TimeSpan.FromSeconds(ageSeconds), null), null)
        );
    }

    public void Panic(ReportOrigin origin = ReportOrigin.KernelModule, EventKind kind = EventKind.Panic)
    {
        Cluster.Stop(Victim);
        Report(origin, kind: kind);
        Cluster.Run(4);
    }

    /// <summary>What these nodes find at the victim's address from now on.</summary>
    public void Address(LinkLoss loss, params IEnumerable<int> nodes)
    {
        foreach (var node in nodes)
        {
            Cluster.Give(node, new Input.LinkClosed(new(new NodeId(Victim), new Die(0), TransportKind.Grpc), loss));
        }
    }

    public void Isolate(int node) => Array.ForEach(Others, other => Cluster.Cut(node, other == node ? Victim : other));

    public void Restart(int node)
    {
        Cluster.Stop(node, LinkLoss.Refused);
        Cluster.Start(node);
    }

    /// <returns>The objection; empty: fenced.</returns>
    public string Ask(int node = 3, long maxAgeMs = 600_000)
    {
        if (Incident(node) is not { } incident)
        {
            return "no incident";
        }

        var (asked, from) = (++nonce, Cluster.Effects.Count);
        Cluster.Give(node, new Input.DeathAsked(new(asked, incident.Id, maxAgeMs)));
        string? answer = null;
        Cluster.RunUntil(
            () =>
            {
                for (; from < Cluster.Effects.Count; from++)
                {
                    answer ??=
                        Cluster.Effects[from].Effect is Effect.Granted granted && granted.Nonce == asked
                            ? granted.Refusal
                            : null;
                }

                return answer is not null;
            },
            seconds: 6
        );
        return answer ?? "no answer";
    }
}
