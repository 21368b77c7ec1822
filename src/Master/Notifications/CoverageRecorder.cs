using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>Keeps the ledger's topics equal to those of this master's channels. Not thread-safe.</summary>
/// <param name="ended">Called when a request is over, since it may have to be repeated.</param>
internal sealed class CoverageRecorder(
    IReadOnlyList<NotificationChannel> channels,
    RecordedDelivery recorded,
    NotificationDependencies dependencies,
    Action ended
)
{
    private static readonly TimeSpan CheckPeersEvery = TimeSpan.FromSeconds(2);

    private readonly HashSet<string> missing = [];

    /// <summary>By channel, for the current term.</summary>
    public IReadOnlyDictionary<string, ChannelCoverage> Coverage { get; private set; } =
        new Dictionary<string, ChannelCoverage>();

    /// <summary>The latest request.</summary>
    public Task Recording { get; private set; } = Task.CompletedTask;

    /// <summary>Call at the start of each term as master.</summary>
    /// <param name="now">New topics begin after this entry.</param>
    public void Reset(ClusterState state, LogIndex now)
    {
        missing.Clear();
        Coverage = channels.ToDictionary(
            static one => one.Name,
            one => new ChannelCoverage(one, state, now, all: channels)
        );
    }

    /// <summary>Call after a reload. The topics that a channel keeps also keep their start, even if the ledger lacks them yet.</summary>
    public void Use(IReadOnlyList<NotificationChannel> next, ClusterState state, LogIndex now)
    {
        channels = next;
        Coverage = next.ToDictionary(
            static one => one.Name,
            one => new ChannelCoverage(one, state, now, Coverage.GetValueOrDefault(one.Name), next)
        );
    }

    /// <summary>Records what differs. A channel is recorded as removed once no server has it, and is owed its messages until then.</summary>
    /// <returns>When to call again without news, since a peer's reload brings none.</returns>
    public TimeSpan Update(NodeStatus status, CancellationToken stop)
    {
        var rules = status.State.NotificationRules;
        var lacking = rules.ActiveChannels.Where(name => !Coverage.ContainsKey(name)).ToList();
        foreach (var name in lacking.Where(missing.Add))
        {
            dependencies.NoChannel(name);
        }

        var ofPeers = lacking.FindAll(name => dependencies.MayPeerHaveChannel(status, name));
        if (Recording.IsCompleted)
        {
            Record(rules.Channels.Keys.Union(Coverage.Keys).Except(ofPeers), rules, stop);
        }

        return ofPeers.Count > 0 ? CheckPeersEvery : Timeout.InfiniteTimeSpan;
    }

    private void Record(IEnumerable<string> names, NotificationRules rules, CancellationToken stop)
    {
        var changes = names
            .Select(name => new EntryPayload.ChannelDeclared(name)
            {
                Topics = Coverage.TryGetValue(name, out var coverage)
                    ? coverage.Topics
                    : [.. AuditPositions.NotSending(rules.TopicsOf(name) ?? [])],
            })
            .Where(declared => !rules.Holds(declared))
            .ToList();
        if (changes.Count > 0)
        {
            dependencies.Observe(Recording = RecordAsync(changes, stop));
            _ = Recording.ContinueWith(
                _ => ended(),
                CancellationToken.None,
                TaskContinuationOptions.NotOnFaulted,
                TaskScheduler.Default
            );
        }
    }

    private async Task RecordAsync(List<EntryPayload.ChannelDeclared> changes, CancellationToken stop)
    {
        try
        {
            await Task.WhenAll(changes.Select(change => recorded.RecordAsync(change, stop)));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next master records its own.
        }
    }
}
