using System.Collections.Concurrent;
using ClusterRas.Evidence.Power;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Tests the BMCs of running nodes, and notes where their event logs end.</summary>
/// <param name="testsAgent">Also test the fence agent, because recovery depends on it.</param>
public sealed class BmcMonitor(IEvidenceSink sink, BmcFiles files, PowerAgent agent, bool readsLogs, bool testsAgent)
{
    private const int JobsMax = 4;

    private static readonly TimeSpan FilesInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan IntervalPerBmc = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<NodeId, Watched> watched = new();
    private readonly NodeJobs jobs = new(JobsMax);
    private volatile string? problem;

    /// <summary>What is wrong with the inventory or its BMCs; null: nothing.</summary>
    public string? Problem => problem;

    internal bool ReadsLogs => readsLogs;

    /// <summary>Runs until cancelled.</summary>
    /// <param name="following">Called with the number of working BMCs, when it has changed.</param>
    public async Task RunAsync(Action<int> following, CancellationToken stop)
    {
        (BmcInventory? Inventory, INodeDirectory? Nodes, Instant At) read = default;
        var reported = 0;
        while (true)
        {
            var view = await sink.ViewAsync(stop).ConfigureAwait(false);
            if (read.Inventory is null || view.At - read.At >= FilesInterval)
            {
                var inventory = await files.ReadAsync(stop).ConfigureAwait(false);
                if (inventory != read.Inventory || view.Nodes != read.Nodes)
                {
                    Match(view, inventory, isChanged: inventory != read.Inventory);
                }

                read = (inventory, view.Nodes, view.At);
            }

            var (working, isBusy) = (0, false);
            foreach (var (node, one) in watched)
            {
                Advance(view, read.Inventory, one, stop);
                working += one is { Confirmed: not null, Problem: null } ? 1 : 0;
                isBusy |= jobs.IsRunning(node);
            }

            problem = read.Inventory.Problem ?? Summarize();
            if (!isBusy && working != reported)
            {
                following(reported = working);
            }

            await jobs.NextRoundAsync(stop).ConfigureAwait(false);
        }
    }

    /// <summary>The other nodes whose BMCs the inventory names.</summary>
    internal IEnumerable<NodeId> Nodes => watched.Select(static pair => pair.Key);

    internal bool Has(NodeId node) => watched.ContainsKey(node);

    /// <summary>The last reading that the incident's boot outlived; null: none.</summary>
    internal BmcReading? Before(Incident incident) =>
        watched.TryGetValue(incident.Victim, out var one)
            ? Array.Find([one.Confirmed, one.OfPreviousBoot], reading => reading?.Boot == incident.Life.Boot)
            : null;

    /// <exception cref="IOException">The node has no usable entry, or its entry is known to name another machine.</exception>
    internal async Task<BmcTarget> FindAsync(TopologyNode node, CancellationToken stop)
    {
        var bmc = (await files.ReadAsync(stop).ConfigureAwait(false)).Get(node);
        return
            watched.GetValueOrDefault(node.Id)?.Confirmed is { Mismatch: { } mismatch } reading
            && reading.Address == bmc.Address
            ? throw new IOException(mismatch)
            : bmc;
    }

    private void Match(ClusterView view, BmcInventory inventory, bool isChanged)
    {
        var nodes = view.Nodes.Nodes.Where(node => node.Id != view.Node && inventory.Has(node)).ToList();
        foreach (var gone in inventory.Problem is null ? Nodes.Except(nodes.Select(node => node.Id)) : [])
        {
            watched.TryRemove(gone, out _);
        }

        foreach (var node in nodes)
        {
            var one = watched.GetOrAdd(node.Id, _ => new() { Node = node });
            (one.Node, one.Tried) = (node, isChanged ? null : one.Tried);
        }
    }

    private void Advance(ClusterView view, BmcInventory inventory, Watched one, CancellationToken stop)
    {
        var node = one.Node.Id;
        if (
            jobs.IsRunning(node)
            || !view.IsHeard(node)
            || view.Book.Lives.GetValueOrDefault(node)?.Current.Boot is not { } boot
            || view.Book.OpenFatal(node) is { IsDrill: false }
        )
        {
            return;
        }

        // Without a later heartbeat, the reading may already include the node's failure.
        if (one.Pending is { } reading && reading.Boot == boot && view.HeardAt(node) > reading.At)
        {
            one.OfPreviousBoot = one.Confirmed?.Boot == boot ? one.OfPreviousBoot : one.Confirmed;
            (one.Confirmed, one.Pending) = (reading, null);
        }

        if (one.Tried is not { } tried || tried.Boot != boot || view.At - tried.At >= one.Wait)
        {
            jobs.TryStart(
                node,
                () =>
                {
                    one.Tried = (view.At, boot);
                    return TestAsync(inventory, one, boot, stop);
                }
            );
        }
    }

    private async Task TestAsync(BmcInventory inventory, Watched one, BootId boot, CancellationToken stop)
    {
        var interval = Math.Max(IntervalMin.TotalSeconds, IntervalPerBmc.TotalSeconds * watched.Count);
        try
        {
            var bmc = inventory.Get(one.Node);
            var isOn = await agent.IsOnAsync(bmc, stop).ConfigureAwait(false);
            var position = readsLogs && isOn ? await Ipmitool.ReadPositionAsync(bmc, stop).ConfigureAwait(false) : null;
            one.Pending = new(bmc.Address, boot, (await sink.ViewAsync(stop).ConfigureAwait(false)).At, isOn, position);
            if (testsAgent)
            {
                await agent.StatusAsync(bmc, stop).ConfigureAwait(false);
            }

            (one.Failures, one.Error, one.Wait) = (0, null, TimeSpan.FromSeconds(interval));
        }
        catch (IOException error)
        {
            // One lost packet is no problem. Retries slow down, because BMCs lock accounts after failed logins.
            one.Wait = TimeSpan.FromSeconds(Math.Min(interval, Math.Pow(30, one.Failures)));
            one.Error = ++one.Failures > 1 ? error.Message : null;
        }
    }

    private string? Summarize()
    {
        var failing = watched
            .Select(static pair => (pair.Value.Node.Name, pair.Value.Problem))
            .Where(static one => one.Problem is not null)
            .OrderBy(static one => one.Name, StringComparer.Ordinal)
            .ToList();
        return failing switch
        {
            [] => watched.IsEmpty ? "sol_consoles names the BMC of no other node" : null,
            [var only] => $"{only.Name}: {only.Problem}",
            [var first, ..] => $"{failing.Count} fail, such as that of {first.Name}: {first.Problem}",
        };
    }

    private sealed class Watched
    {
        public required TopologyNode Node { get; set; }
        public (Instant At, BootId Boot)? Tried { get; set; }
        public TimeSpan Wait { get; set; }
        public int Failures { get; set; }
        public string? Error { get; set; }
        public BmcReading? Pending { get; set; }
        public BmcReading? Confirmed { get; set; }
        public BmcReading? OfPreviousBoot { get; set; }
        public string? Problem => Error ?? Confirmed?.Mismatch;
    }
}

/// <summary>What a BMC said while its node was running.</summary>
internal sealed record BmcReading(HostPort Address, BootId Boot, Instant At, bool IsOn, SelPosition? Position)
{
    public string? Mismatch =>
        IsOn ? null : $"BMC {Address} reported power off while the node was running, so it belongs to another machine";
}
