using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Conditions;

/// <summary>Attaches the kernel log, and the result of the site's collector, to each new condition of this node.</summary>
/// <param name="collectors">Those in force.</param>
/// <param name="owner">Names the collectors' directories.</param>
internal sealed class ConditionEvidence(
    ILocalEvidenceSink sink,
    Func<IEnumerable<CollectorSetting>> collectors,
    FeatureSupervisor supervisor,
    TimeProvider time,
    string owner
)
{
    public const string Feature = "collection of evidence for conditions";

    /// <summary>The runs that one collector may have due. A node has no more conditions at once.</summary>
    private const int DueMax = Condition.PerNodeMax;

    private static readonly TimeSpan FollowLogFor = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CleanUpWithin = TimeSpan.FromSeconds(2);

    // By type, so that a collector that hangs holds up no other.
    private readonly Dictionary<string, Lane> lanes = [];

    public async Task RunAsync(ChannelReader<NewCondition> conditions, CancellationToken stop)
    {
        await BlockingCall.StartAsync(() => CollectorDirectory.RemoveAllOf(owner));
        try
        {
            await foreach (var opened in conditions.ReadAllAsync(stop))
            {
                supervisor.Observe(Feature, AttachKernelLogAsync(opened, stop));
                if (collectors().FirstOrDefault(one => one.Condition == opened.Condition.Type) is { } collector)
                {
                    Enqueue(collector, opened, stop);
                }
            }
        }
        finally
        {
            // Killed collectors remove their directories.
            await Task.WhenAll(lanes.Values.SelectMany(static lane => lane.Due))
                .WaitAsync(CleanUpWithin, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static Attachment Found(string type, string summary) =>
        new(type, AttachmentSources.Host, ClusterTime.UnixMs, summary);

    private static Attachment Progress(CollectorSetting collector, string state, string outcome) =>
        Found(AttachmentTypes.Collector, $"{Path.GetFileName(collector.Command[0])}: {outcome}") with
        {
            State = state,
            Location = collector.Command[0],
        };

    /// <summary>At once, because the node may not live long, and again with what the kernel has logged since.</summary>
    private async Task AttachKernelLogAsync(NewCondition opened, CancellationToken stop)
    {
        using var excerpt = opened.KernelLog;
        if (excerpt is null)
        {
            return;
        }

        var attachment = Found(AttachmentTypes.KernelLog, "Kernel log around the condition");
        var first = excerpt.Text();
        if (first.Length > 0)
        {
            await sink.AttachAsync(opened.Incident, attachment, first, stop);
        }

        await Task.Delay(FollowLogFor, time, stop);
        if (excerpt.Text() is var longer && longer != first)
        {
            await sink.AttachAsync(opened.Incident, attachment, longer, stop);
        }
    }

    private void Enqueue(CollectorSetting collector, NewCondition opened, CancellationToken stop)
    {
        var (runner, due) = lanes[collector.Condition] = lanes.GetValueOrDefault(collector.Condition)
            ?? new(new(owner), []);
        due.RemoveAll(static run => run.IsCompleted);
        if (due.Count >= DueMax)
        {
            var skipped = Progress(collector, AttachmentStates.Failed, $"not run: {DueMax} earlier runs are due");
            supervisor.Observe(Feature, sink.AttachAsync(opened.Incident, skipped, null, stop));
            return;
        }

        due.Add(CollectAsync(runner, due.LastOrDefault() ?? Task.CompletedTask, collector, opened, stop));
        supervisor.Observe(Feature, due[^1]);
    }

    private async Task CollectAsync(
        CollectorRunner runner,
        Task previous,
        CollectorSetting collector,
        NewCondition opened,
        CancellationToken stop
    )
    {
        // This stays if rasd or the node stops first. The run does not wait for it.
        var pending = Progress(
            collector,
            AttachmentStates.Incomplete,
            "still running, or interrupted by a stop of rasd"
        );
        Task noted = sink.AttachAsync(opened.Incident, pending, null, stop);
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        var result = collectors().FirstOrDefault(one => one.Condition == collector.Condition) is { } current
            ? await runner.RunAsync(collector = current, opened, stop)
            : new(false, "not run: a reload has removed it", "", []);
        await noted;

        if (await AttachFilesAsync(opened.Incident, result.Archive, stop) is { } refusal)
        {
            result = result with { IsSuccess = false, Outcome = $"its files are lost: {refusal}" };
        }

        var state = result.IsSuccess ? AttachmentStates.Complete : AttachmentStates.Failed;
        var output = result.Output.Length > 0 ? result.Output : null;
        await sink.AttachAsync(opened.Incident, Progress(collector, state, result.Outcome), output, stop);
    }

    /// <returns>Why a part was refused; null: none was.</returns>
    private async Task<string?> AttachFilesAsync(IncidentId incident, byte[] archive, CancellationToken stop)
    {
        foreach (var (name, text) in CollectorParts.Split(archive))
        {
            var part = Found(AttachmentTypes.CollectorFiles, $"The collector's files, part {name}") with
            {
                Name = name,
            };
            if (await sink.AttachAsync(incident, part, text, stop) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private sealed record Lane(CollectorRunner Runner, List<Task> Due);
}
