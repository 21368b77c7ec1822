using System.Collections.Immutable;
using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Options;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Reloading;

/// <summary>Keeps the servers' reports on the board. Heartbeats carry only a revision, and a peer is called when that changes.</summary>
internal sealed class ServerConfigurations(
    NodeOptions options,
    LiveOptions live,
    OwnConfiguration own,
    DigestKey key,
    ConfigurationBoard board,
    ProblemBoard heartbeats,
    StatusFeed feed,
    PeerChannels peers
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RailTimeout = TimeSpan.FromSeconds(1.5);

    // A channel's URL or token may be in a file that is replaced without a reload.
    private static readonly TimeSpan ReadChannelFilesEvery = TimeSpan.FromSeconds(10);

    private volatile ImmutableDictionary<string, string> channels = [];
    private volatile bool hasReadChannels;

    public Task RunAsync(CancellationToken stop) => Loops.AllAsync(PublishAsync(stop), FollowPeersAsync(stop));

    /// <summary>Asks a server now; null: it does not answer.</summary>
    public async Task<V1.NodeConfiguration?> FetchAsync(NodeId node, CancellationToken stop)
    {
        if (node == options.Node.Id)
        {
            return hasReadChannels ? Describe() : null;
        }

        try
        {
            var report = await peers.CallAsync(
                node,
                (channel, call) =>
                    new V1.Configurations.ConfigurationsClient(channel).GetConfigurationAsync(new(), call),
                RailTimeout,
                stop
            );
            board.Take(node, report);
            return report;
        }
        catch (RpcException)
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }

    private V1.NodeConfiguration Describe()
    {
        var report = own.Describe(key.Exists);
        var digests = channels;
        report.Channels.Add(digests);
        report.ChannelsDigest = SettingsDigests.Of(digests.Values.Order(StringComparer.Ordinal));
        key.Apply(report);
        return report;
    }

    private async Task PublishAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Interval);
        (RasdSettings? Of, long AtMs) read = default;
        do
        {
            var (settings, now) = (live.Current.Settings!, Environment.TickCount64);
            var mayHaveChanged = !channels.IsEmpty && now - read.AtMs > ReadChannelFilesEvery.TotalMilliseconds;
            if (settings != read.Of || mayHaveChanged)
            {
                await ReadChannelsAsync(settings, stop);
                read = (settings, now);
            }

            if (board.RevisionOf(options.Node.Id) != own.Revision)
            {
                var report = Describe();
                board.Take(options.Node.Id, report);
                heartbeats.Announce(report.Revision);
            }
        } while (await timer.WaitForNextTickAsync(stop));
    }

    private async Task ReadChannelsAsync(RasdSettings settings, CancellationToken stop)
    {
        var digests = await BlockingCall
            .StartAsync(() => SettingsDigests.Channels(settings, key.Exists))
            .WaitAsync(stop);
        if (digests.Count != channels.Count || digests.Except(channels).Any())
        {
            channels = digests;
            own.NoteChange();
        }

        hasReadChannels = true;
    }

    private async Task FollowPeersAsync(CancellationToken stop)
    {
        while (true)
        {
            var status = await feed.ReadSharedAsync().WaitAsync(stop);
            List<Task<V1.NodeConfiguration?>> calls = [];
            foreach (var node in status.Reachable().Select(node => node.Id).Where(node => node != status.Node))
            {
                var revision = heartbeats.ConfigurationRevisionOf(node);
                if (revision == 0)
                {
                    board.Forget(node);
                }
                else if (revision != board.RevisionOf(node))
                {
                    calls.Add(FetchAsync(node, stop));
                }
            }

            var answers = await Task.WhenAll(calls);
            await Task.Delay(answers.All(answer => answer is not null) ? Interval : RetryAfter, stop);
        }
    }
}
