using System.Collections.Concurrent;
using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Tests the BMCs of running nodes: whether they work, whose they are, and where their event logs end.</summary>
/// <param name="testsAgent">Also test the fence agent and the logs of restarts, because recovery depends on them.</param>
public sealed class BmcMonitor(IEvidenceSink sink, BmcFiles files, PowerAgent agent, bool readsLogs, bool testsAgent)
{
    private const int JobsMax = 4;

    private static readonly TimeSpan FilesInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan IntervalPerBmc = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<NodeId, Watched> watched = new();
    private volatile string? problem;
    private volatile BmcFindings findings = new([], [], []);
    private volatile SystemUuids uuids = new([]);
    private (BootIndex?, INodeDirectory?) uuidInputs;

    /// <summary>What is wrong with the inventory or its BMCs; null: nothing.</summary>
    public string? Problem => problem;

    public BmcFindings Findings => findings;

    /// <summary>Null: nothing is recorded, so no BMC becomes verified.</summary>
    public IAccessLedger? Ledger { get; init; }

    /// <summary>Called with each BMC's new proof.</summary>
    public Action<TopologyNode, AccessProof>? Recorded { get; init; }

    /// <summary>As last read; another instance after each change.</summary>
    internal BmcInventory? Inventory { get; private set; }

    internal bool ReadsLogs => readsLogs;

    /// <summary>Runs until cancelled.</summary>
    /// <param name="following">Called with the number of working BMCs, when it has changed.</param>
    public async Task RunAsync(Action<int> following, CancellationToken stop)
    {
        (BmcInventory? Inventory, INodeDirectory? Nodes, Instant At) read = default;
        var reported = 0;
        var jobs = new NodeJobs(JobsMax);
        while (true)
        {
            var view = await sink.ViewAsync(stop);
            if (read.Inventory is null || view.At - read.At >= FilesInterval)
            {
                var inventory = await files.ReadAsync(stop);
                if (inventory != read.Inventory || view.Nodes != read.Nodes)
                {
                    Match(view, inventory, isChanged: inventory != read.Inventory);
                }

                read = (Inventory = inventory, view.Nodes, view.At);
            }

            FollowUuids(view);
            var (working, isBusy) = (0, false);
            foreach (var (node, one) in watched)
            {
                Advance(jobs, view, read.Inventory, one, stop);
                working += one is { Confirmed.IsOn: true, Error: null } ? 1 : 0;
                isBusy |= jobs.IsRunning(node);
            }

            problem = read.Inventory.Problem ?? Summarize();
            findings = BmcFindings.Of(view, watched.Values.Select(static one => (one.Node, one.Bmc, one.Confirmed)));
            if (!isBusy && working != reported)
            {
                following(reported = working);
            }

            await jobs.NextRoundAsync(stop);
        }
    }

    /// <summary>The other nodes whose BMCs the inventory names.</summary>
    internal IEnumerable<NodeId> Nodes => watched.Select(static pair => pair.Key);

    internal bool Has(NodeId node) => watched.ContainsKey(node);

    /// <summary>The last reading of this BMC that the incident's boot outlived; null: none.</summary>
    /// <param name="bmc">Null: of any BMC.</param>
    internal BmcReading? Before(Incident incident, BmcTarget? bmc = null) =>
        watched.TryGetValue(incident.Victim, out var one)
            ? Array.Find([one.Confirmed, one.OfPreviousBoot], reading =>
                reading?.Boot == incident.Boot.Id && (bmc is null || reading.Bmc.IsSame(bmc))
            )
            : null;

    /// <summary>The reading of a BMC that only a marker can still verify; null: the node has no such BMC.</summary>
    internal BmcReading? Unproven(ClusterView view, NodeId node) =>
        watched.GetValueOrDefault(node) is { Confirmed: { IsOn: true, Bmc.IsRedfish: false } reading, Bmc: { } bmc } one
        && one.Judged == reading
        && reading.Bmc.IsSame(bmc)
        && reading.Boot == view.HealthyBoot(node)
        && ProofRules.Doubt(view.State, node, bmc) is not null
            ? reading
            : null;

    /// <summary>The node's marker has arrived through the BMC of this reading.</summary>
    /// <returns>Whether that is committed.</returns>
    internal async Task<bool> RecordMarkerAsync(TopologyNode node, BmcReading reading, CancellationToken stop)
    {
        const string reason = "a line that the node's kernel printed arrived through it";
        var proof = new AccessProof(AccessKind.Bmc, ProofRules.TargetOf(reading.Bmc), ProofState.Verified, reason)
        {
            Boot = reading.Boot,
            SystemUuid = uuids.Match(node.Id, reading.Guid).Uuid,
            BmcGuid = reading.Guid,
        };
        var view = await sink.ViewAsync(stop);
        return await RecordAsync(node, proof, ProofRules.Find(view.State, node.Id, reading.Bmc), stop);
    }

    /// <summary>The node's BMC for reading, and why it is not verified, if it is not.</summary>
    /// <exception cref="IOException">The node has no usable entry, or its entry is known to name another machine.</exception>
    internal async Task<(BmcTarget Bmc, string? Doubt)> FindAsync(TopologyNode node, CancellationToken stop)
    {
        var bmc = (await files.ReadAsync(stop)).Get(node);
        var state = (await sink.ViewAsync(stop)).State;
        return ProofRules.Find(state, node.Id, bmc)?.Proof is { State: ProofState.Wrong } wrong
            ? throw new IOException($"{bmc}: {wrong.Reason}")
            : (bmc, ProofRules.Doubt(state, node.Id, bmc));
    }

    /// <summary>Why an action must not rest on this BMC; null: it is verified, and still the one that was tested.</summary>
    /// <exception cref="IOException">It does not answer.</exception>
    internal async Task<string?> ConfirmAsync(NodeId node, BmcTarget bmc, CancellationToken stop)
    {
        var state = (await sink.ViewAsync(stop)).State;
        if (ProofRules.Doubt(state, node, bmc) is { } doubt)
        {
            return $"{bmc} is not verified: {doubt}";
        }

        await using var reader = agent.Open(bmc);
        var guid = await reader.ReadGuidAsync(stop);
        var inventory = await files.ReadAsync(stop);
        var view = await sink.ViewAsync(stop);
        var objection =
            guid == ProofRules.Find(state, node, bmc)?.Proof.BmcGuid
                ? BmcOwners.Objection(view, inventory, node, bmc, guid)
            : guid == "" ? "it does not report its system GUID now"
            : "its system GUID has changed since the last test";
        return objection is null ? null : $"{bmc} is not verified: {objection}";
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
            try
            {
                one.Bmc = inventory.Find(node);
            }
            catch (IOException)
            {
                // Its test reports the faulty entry.
                one.Bmc = null;
            }
        }
    }

    /// <summary>Tests a BMC again when the UUIDs say something new about it, as when its true owner joins.</summary>
    private void FollowUuids(ClusterView view)
    {
        var inputs = (view.State.Boots, view.Nodes);
        if (inputs == uuidInputs)
        {
            return;
        }

        (uuidInputs, uuids) = (inputs, SystemUuids.Of(view));
        foreach (var (node, one) in watched)
        {
            if (one.Judged is { } reading && one.Match != uuids.Match(node, reading.Guid))
            {
                (one.Tried, one.Judged) = (null, null);
            }
        }
    }

    private void Advance(NodeJobs jobs, ClusterView view, BmcInventory inventory, Watched one, CancellationToken stop)
    {
        var node = one.Node.Id;
        if (jobs.IsRunning(node) || view.HealthyBoot(node) is not { } boot)
        {
            return;
        }

        // Without a later heartbeat, the reading may already include the node's failure.
        if (one.Pending is { } reading && reading.Boot == boot && view.HeardAt(node) > reading.ReadUntil)
        {
            one.OfPreviousBoot = one.Confirmed?.Boot == boot ? one.OfPreviousBoot : one.Confirmed;
            (one.Confirmed, one.Pending, one.IsJudgementDue) = (reading, null, true);
        }

        // A commit takes no slot, so that it does not wait behind dead BMCs.
        if (
            one is { IsJudgementDue: true, Confirmed: { } confirmed }
            && confirmed.Boot == boot
            && SystemUuids.Of(view.State, node) is { } uuid
        )
        {
            jobs.Start(node, JudgeAsync(view.State, one, confirmed, uuid, stop));
        }
        else if (one.Tried is not { } tried || tried.Boot != boot || view.At - tried.At >= one.Wait)
        {
            jobs.TryStart(node, () =>
            {
                one.Tried = (view.At, boot);
                return TestAsync(inventory, one, boot, stop);
            });
        }
    }

    private async Task TestAsync(BmcInventory inventory, Watched one, BootId boot, CancellationToken stop)
    {
        var interval = Math.Max(IntervalMin.TotalSeconds, IntervalPerBmc.TotalSeconds * watched.Count);

        // Until the test succeeds. Retries slow down, because BMCs lock accounts after failed logins.
        one.Wait = TimeSpan.FromSeconds(Math.Min(interval, Math.Pow(30, one.Failures)));
        try
        {
            var bmc = inventory.Get(one.Node);
            var previous = one.Confirmed is { } last && last.Bmc.IsSame(bmc) ? last : null;
            var reading = one.Pending = await ReadAsync(bmc, boot, previous, stop);
            if (testsAgent)
            {
                await agent.StatusAsync(bmc, stop);
            }

            if (reading.LogError is { } logError)
            {
                throw new IOException(logError);
            }

            (one.Failures, one.Error, one.Wait) = (0, null, TimeSpan.FromSeconds(interval));
        }
        catch (IOException error)
        {
            // One lost packet is no problem.
            one.Error = ++one.Failures > 1 ? error.Message : null;
        }
    }

    private async Task<BmcReading> ReadAsync(BmcTarget bmc, BootId boot, BmcReading? previous, CancellationToken stop)
    {
        await using var reader = agent.Open(bmc);
        var isOn = await reader.IsOnAsync(stop);
        var guid = await reader.ReadGuidAsync(stop);
        var reading = new BmcReading(bmc, boot, await NowAsync(), isOn, guid, null);
        if (!readsLogs || !isOn)
        {
            return reading;
        }

        reading = await reading.WithLogAsync(reader, previous, NowAsync, stop);
        return testsAgent ? await reading.WithRestartLogsTestedAsync(reader, stop) : reading;

        async Task<Instant> NowAsync() => (await sink.ViewAsync(stop)).At;
    }

    private async Task JudgeAsync(
        ClusterState state,
        Watched one,
        BmcReading reading,
        string uuid,
        CancellationToken stop
    )
    {
        var node = one.Node;
        var current = ProofRules.Find(state, node.Id, reading.Bmc);
        var used = uuids;
        var match = used.Match(node.Id, reading.Guid);
        var proof = ProofRules.Judge(current?.Proof, reading, match, uuid);
        if (proof != current?.Proof && !await RecordAsync(node, proof, current, stop))
        {
            return;
        }

        (one.Judged, one.Match, one.IsJudgementDue) = (reading, match, used != uuids);
        if (Ledger is null || ProofRules.Doubt(proof, reading.Boot, uuid) is not null)
        {
            return;
        }

        // Another server may have set it, and an operator cleared it.
        var known = state.Conditions.HistoryOf(node.Id).Select(static record => record.Condition.Reason).ToHashSet();
        foreach (var fault in reading.Faults.Where(fault => !known.Contains(fault.Reason)))
        {
            await Ledger.SetConditionAsync(node.Id, fault, stop);
        }
    }

    private async Task<bool> RecordAsync(
        TopologyNode node,
        AccessProof proof,
        ProofRecord? current,
        CancellationToken stop
    )
    {
        if (Ledger is null || await Ledger.RecordAsync(node.Id, proof, current, stop) is not "")
        {
            return false;
        }

        Recorded?.Invoke(node, ProofRules.Explained(current?.Proof, proof));
        return true;
    }

    private string? Summarize()
    {
        var failing = watched
            .Select(static pair => (pair.Value.Node.Name, pair.Value.Error))
            .Where(static one => one.Error is not null)
            .OrderBy(static one => one.Name, StringComparer.Ordinal)
            .ToList();
        return failing switch
        {
            [] => watched.IsEmpty ? "sol_consoles names the BMC of no other node" : null,
            [var only] => $"{only.Name}: {only.Error}",
            [var first, ..] => $"{failing.Count} fail, such as that of {first.Name}: {first.Error}",
        };
    }

    private sealed class Watched
    {
        public required TopologyNode Node { get; set; }
        public BmcTarget? Bmc { get; set; }
        public (Instant At, BootId Boot)? Tried { get; set; }
        public TimeSpan Wait { get; set; }
        public int Failures { get; set; }
        public string? Error { get; set; }
        public BmcReading? Pending { get; set; }
        public BmcReading? Confirmed { get; set; }
        public BmcReading? OfPreviousBoot { get; set; }
        public bool IsJudgementDue { get; set; }
        public BmcReading? Judged { get; set; }
        public UuidMatch? Match { get; set; }
    }
}
