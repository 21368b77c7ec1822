using System.Collections.Concurrent;
using System.Threading.Channels;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The latest findings of the problem sources, and those that peers send in their heartbeats. Thread-safe.</summary>
/// <param name="isStarting">The node counts as catching up until <see cref="NoteStarted"/>.</param>
internal sealed class ProblemBoard(bool isStarting = false)
{
    private static readonly ProblemCode CatchingUp = new("catching_up", false);

    private readonly ConcurrentDictionary<NodeId, (EquatableArray<ProblemCode> Problems, uint Revision)> peers = [];
    private readonly Channel<bool> due = Channel.CreateBounded<bool>(1);
    private volatile Findings current = new([], isStarting ? [CatchingUp] : [], isStarting);
    private volatile bool hasStarted = !isStarting;
    private volatile uint revision;

    /// <summary>The value of <see cref="NodeStatus.Problems"/>.</summary>
    public EquatableArray<HealthProblem> ProblemsOf(NodeStatus status)
    {
        var findings = current;
        return findings.IsStarting && MattersToCatchUp(status)
            ? [.. findings.All, Views.HealthViewBuilder.CatchingUp(status, "data")]
            : findings.All;
    }

    /// <summary>The problem sources now know what this node still has to copy.</summary>
    public void NoteStarted()
    {
        hasStarted = true;
        Refresh();
    }

    /// <summary>Sets what the heartbeats say of this node's configuration.</summary>
    public void Announce(uint configurationRevision) => revision = configurationRevision;

    /// <summary>From a peer's last heartbeat; 0: it has not said.</summary>
    public uint ConfigurationRevisionOf(NodeId node) => peers.GetValueOrDefault(node).Revision;

    /// <summary>A peer's last heartbeat listed one of these problems, or had no space to list all.</summary>
    public bool MayHave(NodeId node, params string[] codes) =>
        peers.GetValueOrDefault(node).Problems is var problems
        && (problems.Count == ProblemCode.CountMax || problems.Any(problem => codes.Contains(problem.Code)));

    /// <summary>Has the sources asked now, for a problem that must not be missed even for a second.</summary>
    public void Refresh() => due.Writer.TryWrite(true);

    public ValueTask<bool> WaitForRefreshAsync(CancellationToken stop) => due.Reader.ReadAsync(stop);

    /// <summary>Replaces the findings, and returns whether they differ.</summary>
    public bool Update(NodeStatus status, IEnumerable<HealthProblem> sources)
    {
        // In this order: what the sources say counts only from the start's end.
        var wasStarting = !hasStarted;
        var found = sources.ToList();
        var self = status.OwnName();

        // Whether a peer has a master changes too fast to pass on, but these last.
        var own = HealthRegistration
            .Run(Views.HealthViewBuilder.OfMembers, status)
            .Where(problem => problem.Code is "storage_stalled" or "etcd_unavailable" or "check_failed")
            .Concat(found.Where(problem => problem.Node == self))
            .OrderByDescending(problem => problem.Level)
            .Select(problem => new ProblemCode(problem.Code, problem.Level == HealthLevel.Critical))
            .Concat(wasStarting ? [CatchingUp] : [])
            .DistinctBy(problem => problem.Code)
            .Take(ProblemCode.CountMax);
        var heard =
            from node in status.Reachable()
            where node.Id != status.Node
            let problems = peers.GetValueOrDefault(node.Id).Problems
            let more = problems.Count < ProblemCode.CountMax ? "" : ", and may have more than its heartbeat can list"
            from problem in problems
            where problem != CatchingUp || MattersToCatchUp(status)
            select new HealthProblem(
                // Every ack depends on the master.
                problem.IsCritical
                && node.Id == status.Master
                    ? HealthLevel.Critical
                    : HealthLevel.Warning,
                problem.Code,
                node.Name,
                $"{node.Name} reports the problem {problem.Code}{more}",
                $"run rasctl health on {node.Name}, or with --node {node.Name}, for the cause and its fix"
            );
        var before = current;
        current = new([.. found, .. heard], [.. own], wasStarting);
        return current != before;
    }

    /// <summary>Adds this node's problems to an outgoing heartbeat.</summary>
    public Frame Stamp(Frame frame) =>
        frame.Message is Message.Heartbeat beat && (current.Own.Count > 0 || revision != 0)
            ? frame with
            {
                Message = beat with { Problems = current.Own, ConfigurationRevision = revision },
            }
            : frame;

    /// <summary>Reads a peer's problems from an incoming heartbeat.</summary>
    public void Note(NodeId node, Frame frame)
    {
        if (
            frame.Message is Message.Heartbeat beat
            && peers.GetValueOrDefault(node) != (beat.Problems, beat.ConfigurationRevision)
        )
        {
            peers[node] = (beat.Problems, beat.ConfigurationRevision);
            Refresh();
        }
    }

    /// <summary>Every server of a new cluster is starting, and has nothing to copy.</summary>
    private static bool MattersToCatchUp(NodeStatus status) =>
        status.Master is not null && status.State.Incidents.Count > 0;

    private sealed record Findings(EquatableArray<HealthProblem> All, EquatableArray<ProblemCode> Own, bool IsStarting);
}
