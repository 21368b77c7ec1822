using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Handles the panics and reboots of machines outside the topology as sysSentry's monitor does. Thread-safe.</summary>
/// <remarks>
/// The first ack from any peer releases a victim, and this one's handlers run elsewhere. So the cluster is not asked: the subscribers get
/// the alarm, and only their ack goes to the kernel.
/// </remarks>
/// <param name="nodes">The current topology.</param>
/// <param name="hub">Null if xalarm is off.</param>
internal sealed class NeighbourRelay(Func<INodeDirectory> nodes, AlarmHub? hub, Func<Instant> clock, ILogger log)
{
    /// <summary>A reboot and a panic of 1,024 machines, each over two transports.</summary>
    private const int RecordsMax = 4096;

    private readonly Lock gate = new();
    private readonly OrderedDictionary<ReportId, Relay> relays = [];

    /// <summary>Called with each copy of a record; never blocks.</summary>
    /// <param name="ack">Writes an ack with this result to the record's device.</param>
    /// <returns>False: it is not about a neighbour, and is left to the caller.</returns>
    public bool TryTake(Report report, Func<ulong, ReleaseOutcome> ack)
    {
        var eventReport = report.Event;
        if (
            eventReport.Kind is not (EventKind.Panic or EventKind.KernelReboot)
            || VictimOf(eventReport, nodes()) is not null
        )
        {
            return false;
        }

        lock (gate)
        {
            if (!relays.TryGetValue(report.Id, out var relay))
            {
                log.UnknownVictim(report.Id, AddressOf(eventReport));
                MakeRoom();
                relays[report.Id] = relay = new Relay();
            }

            // The kernel leaves a copy behind an ack that it took (D3). Any later copy needs another ack from a subscriber.
            var now = clock();
            var left = report.WindowEnds - now ?? AlarmHandlers.WindowOf(eventReport);
            if (hub is not null && relay.End is null && now >= relay.QuietUntil && left > TimeSpan.Zero)
            {
                relay.End = new CancellationTokenSource(left);
                var asked = hub.AskAsync(RemoteAlarmHandler.RecordOf(eventReport), yields: true, relay.End.Token);
                _ = PassOnAsync(eventReport, relay, asked, ack);
            }
        }

        return true;
    }

    /// <summary>The node that a kernel's report names, found as the master finds it; null: none.</summary>
    public static NodeId? VictimOf(EventReport report, INodeDirectory nodes)
    {
        var byEid = report.VictimEid is { } eid ? nodes.FindDie(eid)?.Node : null;
        var byCna = report.VictimCna is { } cna ? nodes.FindNode(cna) : null;
        return (byEid ?? byCna)?.Id;
    }

    private static string AddressOf(EventReport report) =>
        report.VictimEid?.ToString() ?? report.VictimCna?.ToString() ?? "nobody";

    private async Task PassOnAsync(
        EventReport report,
        Relay relay,
        Task<AlarmOutcome> asked,
        Func<ulong, ReleaseOutcome> ack
    )
    {
        var answer = await asked.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

        // If the victim has joined meanwhile, its ack needs a commit.
        var isAcked =
            answer.Outcome == HandlerOutcome.Done
            && VictimOf(report, nodes()) is null
            && ack(answer.Result) == ReleaseOutcome.Acked;
        lock (gate)
        {
            relay.End?.Dispose();
            relay.End = null;
            relay.QuietUntil = isAcked ? clock() + Relay.LeftoverWithin : default;
        }

        if (isAcked)
        {
            SentryLog.Relayed(log, report.Kind, AddressOf(report), answer.Message);
        }
    }

    private void MakeRoom()
    {
        if (relays.Count >= RecordsMax)
        {
            _ = relays.GetAt(0).Value.End?.CancelAsync();
            relays.RemoveAt(0);
        }
    }

    private sealed class Relay
    {
        public static readonly TimeSpan LeftoverWithin = TimeSpan.FromMilliseconds(1400);

        /// <summary>Ends the wait for the subscribers; null: they are not being asked.</summary>
        public CancellationTokenSource? End { get; set; }

        public Instant QuietUntil { get; set; }
    }
}
