using System.Collections.Immutable;
using ClusterRas.Processes;

namespace ClusterRas.Master.Notifications;

/// <summary>Runs a program on the master for each attempt, with the details in its environment, and kills it at the timeout.</summary>
public sealed class NotifyProgram(ImmutableArray<string> command, TimeSpan timeout, TimeProvider time)
    : INotificationDelivery
{
    /// <inheritdoc />
    public TimeSpan Patience => timeout;

    /// <inheritdoc />
    public async Task<DeliveryOutcome> AttemptAsync(Notification notification, CancellationToken stop)
    {
        // Only a test reports the output; otherwise it goes to the daemon's log.
        OutputLimit? kept = notification.TestId is null ? null : OutputLimit.Default;
        var program = ProcessCommand.ViaShell(command) with
        {
            Environment = Variables(notification),
            Output = kept,
            Error = kept,
        };
        var run = await ProcessRunner.RunAsync(program, timeout, stop, time);
        var summary =
            run.IsTimedOut ? $"killed after the timeout of {timeout.TotalMilliseconds:F0} ms"
            : run.StartError is not null ? $"{command[0]} {run.Summary}"
            : run.Summary;
        return run.ExitCode == 0
            ? new DeliveryOutcome(true, summary)
            : new DeliveryOutcome(false, summary) { Response = ErrorText.Clip($"{run.Error}\n{run.Output}") };
    }

    private static IEnumerable<(string, string)> Variables(Notification notification)
    {
        foreach (
            var (name, value) in new[]
            {
                ("KEY", notification.Key),
                ("MOMENT", notification.MomentWord),
                ("CLUSTER", notification.Cluster),
                ("INCIDENT", notification.Incident.ToString()),
                ("VICTIM", notification.Node),
                ("KIND", notification.KindWord),
                ("SEVERITY", notification.Severity),
                ("DRILL", notification.IsDrill ? "1" : "0"),
                ("SUMMARY", notification.Summary),
                ("MESSAGE", InertText.OneLine(notification.VictimMessage)),
                ("UPDATE", notification.UpdateWord),
                ("LINK", notification.Link),
                ("NODES", string.Join(' ', notification.Nodes)),
                ("INCIDENTS", string.Join(' ', notification.Incidents)),
                ("DESCRIPTION", string.Join('\n', MessageLines.Of(notification))),
            }.Concat([
                .. notification.Details.Fields,
                .. notification.ConditionFields,
                .. notification.Audit?.Fields ?? [],
            ])
        )
        {
            // Text from a node may contain NUL, which an environment variable cannot hold.
            yield return ($"CLUSTERRAS_{name.ToUpperInvariant()}", value.Replace('\0', ' '));
        }
    }
}
