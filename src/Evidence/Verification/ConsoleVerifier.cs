using System.Collections.Concurrent;
using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Verification;

/// <summary>Has healthy nodes print a marker, to verify their consoles and the BMCs that their GUID does not identify.</summary>
/// <param name="testsConsoles">This node runs the hang policy. Otherwise nothing is typed.</param>
/// <param name="log">Called with each console's new proof.</param>
public sealed class ConsoleVerifier(
    IEvidenceSink sink,
    IAccessLedger ledger,
    ConsolePorts ports,
    BmcMonitor monitor,
    MarkerRequest request,
    bool testsConsoles,
    Action<TopologyNode, AccessProof> log
)
{
    private const int JobsMax = 16;

    // A getty may start after rasd.
    private const int QuietFailures = 3;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ProofRenewal = TimeSpan.FromDays(1);
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HeartbeatPoll = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<NodeId, Watched> watched = new();
    private volatile NodeFinding[] unverified = [];

    /// <summary>The consoles that the hang policy cannot rely on.</summary>
    public IReadOnlyList<NodeFinding> Unverified => unverified;

    public async Task RunAsync(CancellationToken stop)
    {
        var jobs = new NodeJobs(JobsMax);
        while (true)
        {
            var view = await sink.ViewAsync(stop);
            foreach (var gone in watched.Keys.Where(node => view.Nodes.FindNode(node) is null))
            {
                watched.TryRemove(gone, out _);
            }

            List<NodeFinding> findings = [];
            foreach (var node in view.Nodes.Nodes.Where(node => node.Id != view.Node))
            {
                var one = watched.GetOrAdd(node.Id, _ => new() { ProbedAt = view.At });
                Advance(jobs, view, node, one, stop);
                if (DoubtToShow(view, node.Id, one) is { } doubt)
                {
                    findings.Add(new(node.Name, doubt));
                }
            }

            unverified = [.. findings];
            await jobs.NextRoundAsync(stop);
        }
    }

    private static string? DoubtToShow(ClusterView view, NodeId node, Watched one)
    {
        if (one.Port is not { } port)
        {
            return null;
        }

        var doubt = ProofRules.Doubt(view, node, port);
        one.HasWorked |= doubt is null;
        return doubt is null || (one.HasWorked && one.Failures < QuietFailures)
            ? null
            : one.Error ?? $"{port.Location}: {doubt}";
    }

    private void Advance(NodeJobs jobs, ClusterView view, TopologyNode node, Watched one, CancellationToken stop)
    {
        if (view.HealthyBoot(node.Id) is not { } boot)
        {
            return;
        }

        var unproven = monitor.Unproven(view, node.Id);
        var inputs = (boot, monitor.Inventory, unproven?.Bmc);
        var isNew = inputs != one.Inputs;
        if ((testsConsoles || unproven is not null) && (isNew || view.At - one.TriedAt >= one.Wait))
        {
            jobs.TryStart(node.Id, () =>
            {
                (one.Inputs, one.TriedAt, one.Failures) = (inputs, view.At, isNew ? 0 : one.Failures);
                return TryAsync(view, node, one, boot, stop);
            });
        }
    }

    private async Task TryAsync(ClusterView view, TopologyNode node, Watched one, BootId boot, CancellationToken stop)
    {
        // Until the test succeeds. Each retry writes to the node's log, and a failed login counts towards the BMC's lockout.
        one.Wait = FirstRetry * Math.Pow(3, Math.Min(one.Failures, 6));
        var isDone = false;
        if (ports.TryReserveForTest(node.Id))
        {
            try
            {
                isDone = await TestAsync(view, node, one, boot, stop);
                one.Error = null;
            }
            catch (IOException error)
            {
                one.Error = error.Message;
            }
            finally
            {
                ports.Release(node.Id);
            }
        }

        (one.Failures, one.Wait) = isDone ? (0, Interval) : (one.Failures + 1, one.Wait);
    }

    /// <returns>Whether nothing is left to verify.</returns>
    private async Task<bool> TestAsync(
        ClusterView view,
        TopologyNode node,
        Watched one,
        BootId boot,
        CancellationToken stop
    )
    {
        var port = one.Port = testsConsoles ? await ports.FindAsync(node, "", stop) : null;
        var unproven = monitor.Unproven(view, node.Id);
        bool? hasArrivedThroughBmc = null;
        var isDone = true;
        if (
            port is not null
            && (ProofRules.Doubt(view, node.Id, port) is not null || view.At - one.ProbedAt > ProofRenewal)
        )
        {
            var proof = await ProbeAsync(view, node, port, boot, stop);
            isDone = await RecordAsync(view, node, port, proof, stop);
            one.ProbedAt = view.At;
            hasArrivedThroughBmc = port.Location == $"{unproven?.Bmc}" ? proof.State == ProofState.Verified : null;
        }

        if (unproven is null)
        {
            return isDone;
        }

        var sol = ConsolePort.Of(unproven.Bmc);
        if (hasArrivedThroughBmc ?? await AwaitMarkerAsync(sol, node, boot, stop) is null)
        {
            return await monitor.RecordMarkerAsync(node, unproven, stop) && isDone;
        }

        return false;
    }

    private Task<string?> AwaitMarkerAsync(ConsolePort port, TopologyNode node, BootId boot, CancellationToken stop) =>
        ConsoleMarker.AwaitAsync(port, boot, () => request(node, stop), stop);

    private async Task<AccessProof> ProbeAsync(
        ClusterView view,
        TopologyNode node,
        ConsolePort port,
        BootId boot,
        CancellationToken stop
    )
    {
        var proof = new AccessProof(AccessKind.Console, ProofRules.TargetOf(view, port), ProofState.Verified, "")
        {
            Boot = boot,
        };
        if (await AwaitMarkerAsync(port, node, boot, stop) is { } failure)
        {
            return proof with { State = ProofState.Unverified, Reason = ProofRules.Fit(failure) };
        }

        // Only now is it known whose console this is.
        var echoes = await HangProbe.FindSignOfLifeAsync(port, stop) is not null;
        var typing = echoes ? "and echoes typing" : "but does not echo typing";
        return proof with { Echoes = echoes, Reason = $"it carries the kernel's text {typing}" };
    }

    /// <returns>Whether the console counts as verified now.</returns>
    private async Task<bool> RecordAsync(
        ClusterView view,
        TopologyNode node,
        ConsolePort port,
        AccessProof proof,
        CancellationToken stop
    )
    {
        var current = ProofRules.Find(view, node.Id, port);
        if (current?.Proof == proof)
        {
            return proof.Echoes;
        }

        var isVouched = current?.Proof.State == ProofState.Vouched && ProofRules.Doubt(view, node.Id, port) is null;
        if (!proof.Echoes && (isVouched || !await OutlivesAsync(node.Id, proof.Boot, stop)))
        {
            return isVouched;
        }

        if (await ledger.RecordAsync(node.Id, proof, current, stop) is not "")
        {
            return false;
        }

        log(node, ProofRules.Explained(current?.Proof, proof));
        return proof.Echoes;
    }

    /// <summary>A node that hangs during a test must not lose the proof that its recovery needs.</summary>
    private async Task<bool> OutlivesAsync(NodeId node, BootId boot, CancellationToken stop)
    {
        var view = await sink.ViewAsync(stop);
        var ended = view.At;
        while (view.HealthyBoot(node) == boot && view.At - ended < HeartbeatTimeout)
        {
            if (view.HeardAt(node) > ended)
            {
                return true;
            }

            await Task.Delay(HeartbeatPoll, stop);
            view = await sink.ViewAsync(stop);
        }

        return false;
    }

    private sealed class Watched
    {
        public (BootId, BmcInventory?, BmcTarget?) Inputs { get; set; }
        public Instant TriedAt { get; set; }
        public required Instant ProbedAt { get; set; }
        public TimeSpan Wait { get; set; }
        public int Failures { get; set; }
        public bool HasWorked { get; set; }
        public string? Error { get; set; }
        public ConsolePort? Port { get; set; }
    }
}
