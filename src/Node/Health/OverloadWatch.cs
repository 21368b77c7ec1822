using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Reports for a while that the core has dropped peer messages or reports.</summary>
internal sealed class OverloadWatch
{
    private static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(5);

    private long reportsShed;
    private (long Inputs, long Reports, Instant? At) last;

    /// <summary>On the core's thread.</summary>
    public void Note(DiagnosticEvent diagnostic)
    {
        if (diagnostic is DiagnosticEvent.OutboxShed)
        {
            Interlocked.Increment(ref reportsShed);
        }
    }

    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        var (inputs, reports) = (status.InputsShed, Interlocked.Read(ref reportsShed));
        if (inputs > last.Inputs || reports > last.Reports)
        {
            last = (inputs, reports, status.At);
        }

        var node = status.OwnName();
        return last.At is { } at && status.At - at < ShownFor
            ?
            [
                HealthProblem.Warning(
                    "overloaded",
                    node,
                    $"{node} was overloaded in the last 5 minutes; since its start it has dropped {inputs} peer messages and {reports} reports",
                    "look for a flood of events (rasctl events list), and for loop.starved and outbox.shed in its log"
                ),
            ]
            : [];
    }
}
