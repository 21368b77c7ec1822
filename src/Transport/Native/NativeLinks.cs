using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>Manages a native transport's links across topology changes, grouped by local address.</summary>
/// <typeparam name="TAddress">A link's addresses.</typeparam>
/// <typeparam name="TLink">A link.</typeparam>
/// <typeparam name="TKey">A local address.</typeparam>
/// <typeparam name="TRail">Runs the links of one local address.</typeparam>
/// <param name="newLink">Creates a link without starting it. The task completes when the previous link with that id is gone.</param>
/// <param name="keyOf">Returns a link's local address.</param>
/// <param name="newRail">Creates a rail without starting it.</param>
[SuppressMessage(
    "Reliability",
    "CA1001",
    Justification = "Links may ask for the token after the end; it holds no handle."
)]
public sealed class NativeLinks<TAddress, TLink, TKey, TRail>(
    Func<TAddress, Task, TLink> newLink,
    Func<TLink, TKey> keyOf,
    Func<TKey, TRail> newRail
) : IAsyncDisposable
    where TAddress : class, INativeAddress
    where TLink : class, INativeLink<TAddress>
    where TKey : notnull
    where TRail : INativeRail<TLink>
{
    private readonly CancellationTokenSource ending = new();
    private readonly RunningTasks running = new();
    private readonly Lock following = new();
    private readonly Dictionary<TKey, TRail> rails = [];
    private readonly Dictionary<LinkId, Task> ended = [];
    private volatile FrozenDictionary<LinkId, TLink> links = FrozenDictionary<LinkId, TLink>.Empty;
    private CancellationTokenRegistration stopping;
    private bool isStarted;

    public bool IsEnding => ending.IsCancellationRequested;

    public IEnumerable<TLink> All => links.Values;

    public TLink? Find(LinkId link) => links.GetValueOrDefault(link);

    /// <summary>Sets the initial links, before the start.</summary>
    public void Begin(IEnumerable<TAddress> addresses)
    {
        links = addresses.ToFrozenDictionary(address => address.Link, address => newLink(address, Task.CompletedTask));
        ShareOut();
    }

    /// <summary>Starts all rails, and completes when each is listening or has failed to.</summary>
    public async Task StartAsync(CancellationToken stop)
    {
        Task[] looked;
        lock (following)
        {
            isStarted = true;
            foreach (var rail in rails.Values)
            {
                Run(rail);
            }

            looked = [.. rails.Values.Select(rail => rail.Looked)];
        }

        stopping = stop.UnsafeRegister(static ending => ((CancellationTokenSource)ending!).Cancel(), ending);
        await Task.WhenAll(looked);
    }

    /// <summary>
    /// Applies a new topology: starts new links, recreates those whose address changed, and ends those that are not kept. Thread-safe and
    /// non-blocking.
    /// </summary>
    /// <param name="addresses">Every link of the topology on this transport.</param>
    /// <param name="kept">The links to have from now on, on any transport. One that is not in the topology keeps its old address.</param>
    public void Follow(IReadOnlyList<TAddress> addresses, IReadOnlyCollection<LinkId> kept)
    {
        lock (following)
        {
            var routes = kept.Select(link => (link.Peer, link.Die)).ToHashSet();
            var next = links.Where(link => routes.Contains((link.Key.Peer, link.Key.Die))).ToDictionary();
            foreach (var address in addresses)
            {
                var known = next.GetValueOrDefault(address.Link);
                if (routes.Contains((address.Link.Peer, address.Link.Die)) && !address.Equals(known?.Address))
                {
                    var before = known?.Gone ?? ended.GetValueOrDefault(address.Link, Task.CompletedTask);
                    next[address.Link] = newLink(address, before);
                }
            }

            foreach (var (id, link) in links)
            {
                if (next.GetValueOrDefault(id) != link)
                {
                    ended[id] = link.Gone;
                }
            }

            links = next.ToFrozenDictionary();
            ShareOut();
        }
    }

    /// <summary>Makes disposal wait for the task.</summary>
    public void Watch(Task task) => running.Add(task);

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await stopping.DisposeAsync();
        await ending.CancelAsync();
        await running.WhenEndedAsync();
    }

    private void ShareOut()
    {
        var shares = links.Values.GroupBy(keyOf).ToDictionary(share => share.Key);
        foreach (var (key, rail) in rails.Where(rail => !shares.ContainsKey(rail.Key)).ToArray())
        {
            rail.Leave();
            rails.Remove(key);
        }

        foreach (var (key, share) in shares)
        {
            if (rails.TryGetValue(key, out var rail))
            {
                rail.Follow([.. share]);
                continue;
            }

            rail = rails[key] = newRail(key);
            rail.Follow([.. share]);
            if (isStarted && !IsEnding)
            {
                Run(rail);
            }
        }
    }

    private void Run(TRail rail) => Watch(Task.Run(() => rail.RunAsync(ending.Token), CancellationToken.None));
}
