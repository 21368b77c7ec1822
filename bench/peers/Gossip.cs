using System.Diagnostics;
using ClusterRas.Protocol;

namespace ClusterRas.PeersBench;

/// <summary>A peer whose every process says in its log who is there and who is gone.</summary>
internal abstract class Gossip(NamespaceFixture fixture, string home) : Contender
{
    protected static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(120);
    private readonly List<Agent> agents = [];

    /// <inheritdoc />
    public override int NodeCount => Size;

    public int Size { get; init; } = 16;

    /// <inheritdoc />
    public override IReadOnlyList<int> ProcessIds => [.. agents.Select(a => a.ProcessId).OfType<int>()];

    /// <inheritdoc />
    public override Task<int> DeclarationsAsync(CancellationToken stop) => Task.FromResult(Sightings.DeclarationsMax());

    protected Sightings Sightings { get; } = new();

    /// <summary>A folder of its own.</summary>
    protected string Home { get; } = home;

    protected abstract TimeSpan KnownWithin { get; }

    /// <summary>Program and arguments on one node.</summary>
    protected abstract (string File, IReadOnlyList<string> Arguments) CommandOf(int number);

    /// <summary>What a line of one node's log says about others, to <see cref="Sightings"/>.</summary>
    protected abstract void Read(int observer, string line);

    /// <inheritdoc />
    public override async Task StartAsync(CancellationToken stop)
    {
        StartAgents(NodeCount);
        await WholeAsync(agents, stop);
    }

    public void StartAgents(int count)
    {
        Directory.CreateDirectory(Home);
        for (var number = 1; number <= count; number++)
        {
            var observer = number;
            var (file, arguments) = CommandOf(number);
            agents.Add(new Agent(fixture, number, file, arguments, line => Read(observer, line)));
            agents[^1].Start();
        }
    }

    /// <summary>Starts the last node in a guest.</summary>
    public abstract Task StartInAsync(PanicGuest guest);

    public virtual Task GuestJoinedAsync(CancellationToken stop) =>
        UntilAsync(
            "all nodes see each other and the guest",
            StartWithin,
            () =>
            {
                ThrowIfAgentEnded();
                return Task.FromResult(
                    Enumerable.Range(1, NodeCount).All(node => Sightings.AllHave(agents.Select(a => a.Number), node))
                );
            },
            stop
        );

    public Task<Detection?> GuestMissedAsync(long since, CancellationToken stop) =>
        Sightings.AwaitAsync(agents.ConvertAll(a => a.Number), NodeCount, since, KnownWithin, stop);

    /// <inheritdoc />
    public override async Task<Detection?> DetectAsync(Kill kill, Prng prng, CancellationToken stop)
    {
        var victim = agents[(int)prng.Below(agents.Count)];
        var survivors = agents.Where(a => a != victim).Select(a => a.Number).ToList();
        var killedAt = Stopwatch.GetTimestamp();
        await victim.EndAsync(kill);
        var found = await Sightings.AwaitAsync(survivors, victim.Number, killedAt, KnownWithin, stop);
        Sightings.ForgetObserver(victim.Number);
        await victim.ReturnAsync();
        await WholeAsync([victim], stop);
        return found;
    }

    /// <inheritdoc />
    public override ValueTask DisposeAsync()
    {
        agents.ForEach(a => a.Dispose());
        return ValueTask.CompletedTask;
    }

    protected void ThrowIfAgentEnded()
    {
        if (agents.Find(a => a.ProcessId is null) is { } ended)
        {
            throw new FixtureFailedException($"{Name} on n{ended.Number:00} has ended by itself:\n{ended.Tail}");
        }
    }

    // All see those who are new, and they see all.
    private Task WholeAsync(IReadOnlyList<Agent> fresh, CancellationToken stop) =>
        UntilAsync(
            $"{Name} whole",
            StartWithin,
            () =>
            {
                ThrowIfAgentEnded();
                return Task.FromResult(
                    fresh.All(f => Sightings.AllHave(agents.Select(a => a.Number), f.Number))
                        && agents.TrueForAll(a => Sightings.AllHave(fresh.Select(f => f.Number), a.Number))
                );
            },
            stop
        );
}
