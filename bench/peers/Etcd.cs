using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using ClusterRas.Protocol;

namespace ClusterRas.PeersBench;

/// <summary>etcd: a Raft store of three members. It declares nobody gone; its failover is what can be timed.</summary>
internal sealed class Etcd(NamespaceFixture fixture, string home, bool isTuned) : Contender
{
    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan WrittenWithin = TimeSpan.FromSeconds(60);

    // A put that was sent on to a dead leader is never answered; so each is given up soon and said again.
    private static readonly TimeSpan PutWithin = TimeSpan.FromMilliseconds(150);
    private readonly HttpClient client = new();
    private readonly EtcdCluster cluster = new(home)
    {
        AddressOf = member => IPAddress.Parse(FixtureTopology.EidOf(member + 1, 0).ToString()),
        LaunchOf = member => fixture.OnNode(member + 1),
        Flags = isTuned ? ["--heartbeat-interval=30", "--election-timeout=150"] : [],
    };
    private int lastTerm;

    /// <inheritdoc />
    public override string Name => "etcd";

    /// <inheritdoc />
    public override string Settings => isTuned ? "heartbeat 30, election 150 ms" : "defaults";

    /// <inheritdoc />
    public override int NodeCount => 3;

    /// <inheritdoc />
    public override bool Detects => false;

    /// <inheritdoc />
    public override bool FailsOver => true;

    /// <inheritdoc />
    public override TimeSpan TrialTakes => TimeSpan.FromSeconds(6);

    /// <inheritdoc />
    public override IReadOnlyList<int> ProcessIds => [.. cluster.Members.Select(member => cluster[member].Id)];

    /// <summary>Its false alarms are changes of the leader that nothing asked for: each is a new term.</summary>
    public override async Task<int> DeclarationsAsync(CancellationToken stop)
    {
        await LeaderAsync(stop);
        return lastTerm;
    }

    /// <inheritdoc />
    public override async Task StartAsync(CancellationToken stop)
    {
        cluster.Start();
        await LeaderAsync(stop);
    }

    /// <inheritdoc />
    public override async Task<TimeSpan?> FailOverAsync(Kill kill, Prng prng, CancellationToken stop)
    {
        var leader = await LeaderAsync(stop);
        var others = cluster.Members.Where(member => member != leader).ToList();
        var survivor = others[(int)prng.Below(others.Count)];
        var endedAt = Stopwatch.GetTimestamp();
        await Agent.EndAsync(fixture, leader + 1, cluster[leader], kill);
        TimeSpan? took = null;
        while (took is null && Stopwatch.GetElapsedTime(endedAt) < WrittenWithin)
        {
            if (await AskAsync(survivor, "kv/put", new { key = "aw==", value = "dg==" }, stop) is not null)
            {
                took = Stopwatch.GetElapsedTime(endedAt);
            }
        }

        await fixture.SetRailsAsync(leader + 1, isUp: true);
        cluster.Kill(leader);
        cluster.Start();
        await LeaderAsync(stop);
        return took;
    }

    /// <inheritdoc />
    public override ValueTask DisposeAsync()
    {
        cluster.Dispose();
        client.Dispose();
        return ValueTask.CompletedTask;
    }

    // All members answer and name the same leader, which is one of them.
    private async Task<int> LeaderAsync(CancellationToken stop)
    {
        var leader = -1;
        await UntilAsync(
            "etcd whole",
            StartWithin,
            async () =>
            {
                cluster.EnsureRunning();
                var all = await Task.WhenAll(
                    cluster.Members.Select(member => AskAsync(member, "maintenance/status", new { }, stop))
                );
                var named = all.Select(s => s?.GetProperty("leader").GetString()).ToHashSet();
                leader =
                    named is { Count: 1 } && named.Single() is { } id
                        ? Array.FindIndex(all, s => s?.GetProperty("header").GetProperty("member_id").GetString() == id)
                        : -1;
                lastTerm =
                    all[0] is { } status && status.TryGetProperty("raftTerm", out var term)
                        ? int.Parse(term.GetString()!, System.Globalization.CultureInfo.InvariantCulture)
                        : lastTerm;
                return leader >= 0;
            },
            stop
        );
        return leader;
    }

    // Null: refused, or no answer in time.
    private async Task<JsonElement?> AskAsync(int member, string what, object question, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(PutWithin);
        try
        {
            using var reply = await client.PostAsJsonAsync($"{cluster.Url(member)}/v3/{what}", question, limit.Token);
            return reply.IsSuccessStatusCode ? await reply.Content.ReadFromJsonAsync<JsonElement>(limit.Token) : null;
        }
        catch (Exception e)
            when (e is HttpRequestException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return null;
        }
    }
}
