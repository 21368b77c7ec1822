using ClusterRas.Evidence.Consoles;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Keeps the tail of each node's live log, and attaches it with its stack trace when the node fails. Thread-safe.</summary>
/// <param name="type">One of <see cref="AttachmentTypes"/>.</param>
/// <param name="source">One of <see cref="AttachmentSources"/>.</param>
public sealed class LogFollower(
    IEvidenceSink sink,
    KernelLogClassifier classifier,
    string type,
    string source,
    TimeProvider? time = null
)
{
    private const int AllTailsBytes = 16 * 1024 * 1024;

    /// <summary>A line that arrived longer than this before an incident is not its cause.</summary>
    private static readonly TimeSpan Lookback = TimeSpan.FromMinutes(2);

    private readonly TimeProvider clock = time ?? TimeProvider.System;
    private readonly long startedUnixMs = (time ?? TimeProvider.System).GetUtcNow().ToUnixTimeMilliseconds();
    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, NodeLog> nodes = [];
    private ClusterState? seen;
    private NodeId self;

    /// <summary>How much of each node's log is kept, however many nodes there are.</summary>
    public int TailBytesMin { get; init; }

    /// <summary>A panic in the log of a node that has reported none gets an attachment of the type <see cref="AttachmentTypes.Panic"/>.</summary>
    public bool MarksPanics { get; init; }

    /// <summary>Takes a node's next line.</summary>
    /// <param name="location">Where it came from: a path or an address.</param>
    /// <param name="isBacklog">Replayed text of unknown age, which is shown but never gives a cause.</param>
    public void Append(NodeId node, string line, string location, bool isBacklog = false)
    {
        lock (gate)
        {
            var log = LogOf(node);
            log.Location = location;
            log.Tail.Add(
                line,
                isBacklog ? null : clock.GetTimestamp(),
                // In steps, because each new limit reallocates every tail.
                Math.Clamp(
                    AllTailsBytes / (int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)nodes.Count),
                    TailBytesMin,
                    LogTail.MaxBytes
                )
            );
            log.Incidents.FindLast(static followed => followed.Incident.IsOpen)?.Add(line, isBacklog);
        }
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] loops = [WatchAsync(both.Token), PublishEverySecondAsync(both.Token)];
        await Task.WhenAny(loops);
        await both.CancelAsync();
        await Task.WhenAll(loops);
    }

    internal void Observe(NodeId observer, ClusterState state)
    {
        lock (gate)
        {
            if (ReferenceEquals(state, seen))
            {
                return;
            }

            foreach (var log in nodes.Values)
            {
                log.Refresh(state);
            }

            foreach (var incident in state.ChangedSince(seen ?? ClusterState.Empty).Where(IsNewFailure))
            {
                // One update can bring both a new boot and its failure.
                if (HasRebooted(incident.Victim, state) && incident.Boot == state.NodeBoots[incident.Victim].Current)
                {
                    LogOf(incident.Victim).StartOver();
                }

                Follow(incident);
            }

            foreach (var (_, log) in nodes.Where(pair => HasRebooted(pair.Key, state)))
            {
                log.StartOver();
            }

            (seen, self) = (state, observer);
        }
    }

    internal async Task PublishAsync(CancellationToken stop)
    {
        List<(Incident Incident, Attachment Log, string Text, CrashReport Crash)> due = [];
        lock (gate)
        {
            foreach (var log in nodes.Values)
            {
                // A node that catches up sees old incidents open and close.
                log.Incidents.RemoveAll(followed =>
                    followed.Incident.ClosedUnixMs < startedUnixMs || !(followed.Incident.IsOpen || followed.IsChanged)
                );
                foreach (var followed in log.Incidents)
                {
                    if (WasReplacedByLess(followed))
                    {
                        followed.Repeat();
                    }

                    if (followed.TakeUpdate(clock) is var (text, crash) && !HasBetter(followed))
                    {
                        var count = text.AsSpan().Count('\n');
                        var isUnverified =
                            source == AttachmentSources.Conman
                            && seen?.Proofs.HasOnlyMuteConsoles(followed.Incident.Victim) == true;
                        var attachment = new Attachment(
                            type,
                            source,
                            followed.UnixMs!.Value,
                            (count == 1 ? "Last line" : $"Last {count} lines")
                                + (isUnverified ? ConsolePort.UnverifiedMark : "")
                        )
                        {
                            Location = log.Location,
                            IsUnauthenticated = true,
                        };
                        due.Add((followed.Incident, attachment, text, crash));
                    }
                }
            }
        }

        foreach (var (incident, log, text, crash) in due)
        {
            // First, so that the notification of the cause already calls it a panic.
            if (MarksPanics && crash.IsPanic && incident.Kind == EventKind.Silent)
            {
                var panic = log with { Type = AttachmentTypes.Panic, Summary = "The kernel printed a panic" };
                await sink.AttachAsync(incident.Id, panic, null, stop);
            }

            await sink.AttachLogAsync(incident.Id, log, text, crash, stop);
        }
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        await foreach (var status in sink.WatchViewAsync(stop))
        {
            Observe(status.Node, status.State);
        }
    }

    private async Task PublishEverySecondAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), clock);
        while (await timer.WaitForNextTickAsync(stop))
        {
            await PublishAsync(stop);
        }
    }

    private bool HasRebooted(NodeId node, ClusterState state) =>
        seen is not null
        && state.NodeBoots.TryGetValue(node, out var boots)
        && boots.Current != seen.NodeBoots.GetValueOrDefault(node)?.Current;

    // A report can arrive after its boot has been replaced; the tail is then of the wrong boot.
    private bool IsNewFailure(Incident incident) =>
        incident.Kind.IsFatal()
        && !incident.IsDrill
        && seen?.Incidents.ContainsKey(incident.Id) != true
        && (incident.IsOpen || incident.Boot == seen?.NodeBoots.GetValueOrDefault(incident.Victim)?.Current);

    private void Follow(Incident incident)
    {
        var log = LogOf(incident.Victim);
        var recent = log
            .Tail.From(log.Start)
            .Where(line => line.Arrived is { } arrived && clock.GetElapsedTime(arrived) <= Lookback)
            .Select(static line => line.Text);
        log.Incidents.Add(new IncidentLog(incident, log.Tail.TextFrom(log.Start), recent, classifier));
        if (!incident.IsOpen)
        {
            log.StartOver();
        }
    }

    /// <summary>Another collector, or this one before a restart, has attached more.</summary>
    private bool HasBetter(IncidentLog followed) =>
        Find(followed.Incident, type) is { } log
        && (log.Collector != self || log.UnixMs < startedUnixMs)
        && AttachedSize(followed.Incident).CompareTo(followed.Size) >= 0;

    /// <summary>Two collectors that attach at once cannot see each other's text, so one that missed some lines may have won.</summary>
    private bool WasReplacedByLess(IncidentLog followed) =>
        Find(followed.Incident, type) is { } log
        && (log.Collector != self || (Find(followed.Incident, AttachmentTypes.StackTrace) ?? log).Collector != self)
        && AttachedSize(followed.Incident).CompareTo(followed.Size) < 0;

    private (long Trace, long Text) AttachedSize(Incident incident) =>
        (Find(incident, AttachmentTypes.StackTrace)?.Size ?? 0, Find(incident, type)?.Size ?? 0);

    private Attachment? Find(Incident incident, string wanted) =>
        incident.Attachments.FirstOrDefault(record => record.Attachment.Key == (wanted, source, ""))?.Attachment;

    private NodeLog LogOf(NodeId node) => nodes.TryGetValue(node, out var log) ? log : nodes[node] = new NodeLog();

    private sealed class NodeLog
    {
        public LogTail Tail { get; } = new();

        public List<IncidentLog> Incidents { get; } = [];

        public string Location { get; set; } = "";

        /// <summary>Lines before this position belong to an earlier boot or incident.</summary>
        public long Start { get; private set; }

        public void StartOver() => Start = Tail.Position;

        public void Refresh(ClusterState state)
        {
            if (
                Incidents.Exists(followed =>
                    followed.Incident.IsOpen
                    && state.Incidents.GetValueOrDefault(followed.Incident.Id) is not { IsOpen: true }
                )
            )
            {
                StartOver();
            }

            Incidents.RemoveAll(followed => !state.Incidents.ContainsKey(followed.Incident.Id));
            Incidents.ForEach(followed => followed.Incident = state.Incidents[followed.Incident.Id]);
        }
    }
}
