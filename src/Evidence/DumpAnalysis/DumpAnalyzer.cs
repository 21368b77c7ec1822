using System.Threading.Channels;
using ClusterRas.Evidence.Dumps;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.DumpAnalysis;

/// <summary>Analyzes vmcores one at a time. Of the nodes that see a vmcore, the first idle one claims it in the ledger.</summary>
/// <remarks>An analysis is never repeated by itself, because it may be what brought its node down.</remarks>
/// <param name="settings">Null: this node does not analyze.</param>
/// <param name="log">Gets the incident, whether its analysis is complete, the summary and the duration.</param>
public sealed class DumpAnalyzer(
    AnalysisSettings? settings,
    IEvidenceSink sink,
    Action<IncidentId, bool, string, TimeSpan> log,
    TimeProvider clock
) : IDisposable
{
    private static readonly TimeSpan SweepEvery = TimeSpan.FromSeconds(15);

    private readonly AnalysisQueue queue = new();
    private readonly Channel<bool> due = Channel.CreateBounded<bool>(1);

    // Held between marking an analysis as running and queuing it.
    private readonly SemaphoreSlim starting = new(1);

    internal Func<string, AnalysisSettings, CancellationToken, AnalysisResult> Analyze { get; init; } =
        AnalysisRunner.Run;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        do
        {
            await DrainAsync(stop);
        } while (await due.Reader.ReadAsync(stop));
    }

    /// <summary>Marks analyses that ended with their rasd or node as stalled, until cancelled.</summary>
    public async Task WatchInterruptedAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(SweepEvery, clock);
        while (await timer.WaitForNextTickAsync(stop))
        {
            await MarkInterruptedAsync(stop);
        }
    }

    /// <summary>Queues a vmcore of the incident ahead of the automatic analyses, unless it is queued already.</summary>
    /// <returns>Why this node will not analyze it; null: the ledger shows it as running here.</returns>
    public async Task<string?> RequestAsync(IncidentId incident, string name, CancellationToken stop)
    {
        if (queue.Visible.Find(job => job.Key == (incident, name)) is not { } job)
        {
            return settings is null ? "dump_analysis is off" : "its dump_dirs hold no complete copy";
        }

        await starting.WaitAsync(stop);
        try
        {
            var isQueued = queue.Contains(incident, name);
            if (isQueued || queue.IsFull)
            {
                return isQueued ? null : $"{AnalysisQueue.JobsMax} analyses are queued; try again later";
            }

            var status = await sink.ViewAsync(stop);
            var refusal = await sink.AttachAsync(incident, Running(job, status), null, stop);
            if (refusal is null)
            {
                queue.Add(job);
                due.Writer.TryWrite(true);
            }

            return refusal;
        }
        finally
        {
            starting.Release();
        }
    }

    /// <inheritdoc />
    public void Dispose() => starting.Dispose();

    /// <summary>Replaces what is known of one dump directory.</summary>
    internal void Offer(string store, List<AnalysisJob> complete)
    {
        if (settings is not null)
        {
            queue.SetVisible(store, complete);
            due.Writer.TryWrite(true);
        }
    }

    internal async Task DrainAsync(CancellationToken stop)
    {
        while ((queue.First ?? await ClaimAsync(stop)) is { } job)
        {
            try
            {
                var started = clock.GetTimestamp();
                var result = await BlockingCall
                    .StartAsync(() => Analyze(job.Dump.Core!, settings!, stop))
                    .WaitAsync(stop);
                log(job.Incident, result.IsComplete, result.Summary, clock.GetElapsedTime(started));
                if (await AttachAsync(job, result, stop) is { } refusal)
                {
                    await AttachAsync(job, new(false, $"Cannot attach the report: {refusal}"), stop);
                }
            }
            finally
            {
                // A job that throws is then marked as interrupted, and does not hold up the others.
                queue.Remove(job);
            }
        }
    }

    internal async Task MarkInterruptedAsync(CancellationToken stop)
    {
        await starting.WaitAsync(stop);
        try
        {
            var status = await sink.ViewAsync(stop);
            var interrupted =
                from incident in status.State.Incidents.Values
                from record in incident.Attachments
                where record.Attachment is { Type: AttachmentTypes.Analysis, State: AttachmentStates.Running }
                where
                    record.Attachment.Collector == status.Node
                        ? !queue.Contains(incident.Id, record.Attachment.Name)
                        : status.Master == status.Node
                            && !AnalysisTarget.LiveNodes(status).Contains(record.Attachment.Collector)
                select (incident.Id, record.Attachment);
            foreach (var (id, running) in interrupted)
            {
                var stalled = running with
                {
                    State = AttachmentStates.Stalled,
                    Summary =
                        $"rasd on {status.Nodes.NameOf(running.Collector)} stopped during the analysis; repeat it with rasctl events analyze {id}",
                };
                await sink.AttachAsync(id, stalled, null, stop);
            }
        }
        finally
        {
            starting.Release();
        }
    }

    private static Attachment? Recorded(ClusterView status, AnalysisJob job, string type) =>
        status.State.Incidents.TryGetValue(job.Incident, out var incident)
            ? DumpMatch.Recorded(incident, type, job.Dump.Name)
            : null;

    private async Task<AnalysisJob?> ClaimAsync(CancellationToken stop)
    {
        await starting.WaitAsync(stop);
        try
        {
            var status = await sink.ViewAsync(stop);
            foreach (var job in queue.Visible)
            {
                if (
                    queue.First is null
                    && Recorded(status, job, AttachmentTypes.Dump)?.State == AttachmentStates.Complete
                    && Recorded(status, job, AttachmentTypes.Analysis) is null
                    && queue.TryOnce(job)
                    && await sink.ClaimAsync(job.Incident, Running(job, status), stop)
                )
                {
                    queue.Add(job);
                }
            }

            return queue.First;
        }
        finally
        {
            starting.Release();
        }
    }

    /// <summary>It keeps the text of an earlier analysis.</summary>
    private Attachment Running(AnalysisJob job, ClusterView status)
    {
        var earlier = Recorded(status, job, AttachmentTypes.Analysis);
        return new(
            AttachmentTypes.Analysis,
            AttachmentSources.Kdump,
            clock.GetUtcNow().ToUnixTimeMilliseconds(),
            $"The vmcore analysis is running on {status.Nodes.NameOf(status.Node)}"
        )
        {
            Name = job.Dump.Name,
            State = AttachmentStates.Running,
            Location = job.Dump.Core!,
            Sha256 = earlier?.Sha256 ?? "",
            Size = earlier?.Size ?? 0,
        };
    }

    private async Task<string?> AttachAsync(AnalysisJob job, AnalysisResult result, CancellationToken stop)
    {
        var running = Running(job, await sink.ViewAsync(stop));
        var keepsEarlier = !result.IsComplete && running.Sha256.Length > 0;
        var ended = running with
        {
            State = result.IsComplete ? AttachmentStates.Complete : AttachmentStates.Failed,
            Summary = keepsEarlier ? $"{result.Summary}. The earlier report is kept" : result.Summary,
        };
        return await sink.AttachAsync(job.Incident, ended, keepsEarlier ? null : result.Text, stop);
    }
}
