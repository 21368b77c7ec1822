using ClusterRas.E2e.Fixture;
using ClusterRas.Harness.Agents;

namespace ClusterRas.E2e.Agents;

/// <summary>The servers, agents and logs of one scenario. Nothing runs before <see cref="StartAsync"/>.</summary>
internal sealed class Site : IAsyncDisposable
{
    private const int FirstServerHost = 11;

    private readonly List<IAsyncDisposable> guests = [];
    private readonly List<RealAgent> machines = [];
    private RealAgents? real;

    public Site(Options options, bool usesEtcd)
    {
        Options = options;
        Logs.AddRange(SiteCluster.Servers.Select(server => new LineLog(SiteCluster.NameOf(server), options.Verbose)));
        Cluster = new(Path.Combine(Paths.Home, Path.GetRandomFileName()), usesEtcd)
        {
            Profile = options.Profile,
            LaunchOf = name => Logs.Single(log => log.Name == name).Launch with { KillsTree = false },
        };
        Synthetic = new(Cluster);
    }

    public Options Options { get; }
    public SiteCluster Cluster { get; }
    public SyntheticAgents Synthetic { get; }

    /// <summary>The servers' come first.</summary>
    public List<LineLog> Logs { get; } = [];

    public Rasctl Rasctl => new(Cluster.Rasctl);

    /// <summary>Starts the servers on loopback, or on the guest's first rail.</summary>
    public async Task StartAsync(bool forGuest = false)
    {
        await Network.CreateAsync();
        if (forGuest)
        {
            Cluster.Addresses = [.. SiteCluster.Servers.Select(server => Network.Address(FirstServerHost + server, 0))];
        }

        await Cluster.StartAsync();
    }

    public async Task<RealAgents> StartRealAgentsAsync(int count)
    {
        Logs.Add(new("agents", Options.Verbose));
        real = new(Cluster, count);
        await real.StartAsync(Logs[^1].Launch.OnLine);
        return real;
    }

    /// <summary>A real agent's machine, which is off.</summary>
    public RealAgent AddAgent(string name, string? tokenFile = null)
    {
        if (machines.Count == 0)
        {
            Logs.Add(new("machines", Options.Verbose));
        }

        var onLine = Logs.Single(log => log.Name == "machines").Launch.OnLine;
        machines.Add(new(Cluster, name, onLine) { TokenFile = tokenFile ?? Cluster.JoinTokenFile });
        return machines[^1];
    }

    public async Task<Guest> BootAsync(GuestSpec spec)
    {
        var guest = new Guest(spec, Cluster.Home, guests.Count + 1, Options.Verbose);
        guests.Add(guest);
        Logs.AddRange(guest.Console, guest.Log);
        await guest.BootAsync();
        return guest;
    }

    /// <summary>Waits until every server has one incident for each of these agents, the same one, and none for any other.</summary>
    /// <param name="closeReason">Null: they are open.</param>
    public async Task<Dictionary<string, SiteIncident>> ExpectAsync(
        IEnumerable<string> victims,
        string kind,
        string? closeReason = null,
        Action<SiteIncident>? check = null
    )
    {
        var expected = victims.ToHashSet();
        List<SiteIncident> first = [];
        await Cluster.MasterAsync();
        await Check.EventuallyAsync(async () =>
        {
            foreach (var server in SiteCluster.Servers)
            {
                var (all, name) = (await Cluster.IncidentsAsync(server), SiteCluster.NameOf(server));
                var byVictim = all.ToLookup(incident => incident.Victim);
                None($"{name} has unexpected incidents", all.Where(incident => !expected.Contains(incident.Victim)));
                None(
                    $"{name} has doubled incidents",
                    byVictim.Where(some => some.Count() > 1).SelectMany(some => some)
                );
                None($"{name} has no incident for", expected.Where(victim => !byVictim.Contains(victim)));
                None(
                    $"{name} should have only {kind}, {closeReason ?? "open"}",
                    all.Where(incident => (incident.Kind, incident.CloseReason) != (kind, closeReason))
                );
                first = server == 0 ? all : first;
                None(
                    $"only {name} has",
                    all.ExceptBy(first.Select(one => (one.Id, one.Victim)), one => (one.Id, one.Victim))
                );
                all.ForEach(incident => check?.Invoke(incident));
            }
        });
        return first.ToDictionary(incident => incident.Victim);
    }

    /// <summary>Waits until <c>rasctl nodes</c> shows these agents as up.</summary>
    public Task ExpectUpAsync(IReadOnlyList<string> names) =>
        Check.EventuallyAsync(async () =>
        {
            var up = await Rasctl.RunAsync("--json", "nodes", string.Join(',', names), "--state=up");
            None("not up", names.Where(name => !up.Contains($"\"{name}\"", StringComparison.Ordinal)));
        });

    public async ValueTask DisposeAsync()
    {
        foreach (var guest in guests)
        {
            await guest.DisposeAsync();
        }

        machines.ForEach(machine => machine.Dispose());
        real?.Dispose();
        Synthetic.Dispose();
        Cluster.Dispose();
        await Network.DeleteAsync();
    }

    public static void None<T>(string failure, IEnumerable<T> wrong) =>
        Check.That(!wrong.Any(), $"{failure} ({wrong.Count()}): {string.Join(", ", wrong.Take(5))}");
}
