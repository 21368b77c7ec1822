using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Processes;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Schedulers;

/// <summary>The slow questions before a step: the site's check before a release, and the proof of death before an eviction.</summary>
internal static class Preconditions
{
    private const int OutputBytes = 4096;
    private const int OutputLengthMax = 200;

    // Only a signed report can become a proof, and it does so soon.
    private static readonly TimeSpan ProofComesWithin = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ProofWaitMin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ProofInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan BmcTimeout = TimeSpan.FromSeconds(10);

    public static bool IsSlow(Step step, SchedulerSettings settings) =>
        step.Kind == StepKind.Evict || (step.Kind == StepKind.Release && !settings.Check.IsEmpty);

    /// <returns>Why the step must wait; null: it may go ahead.</returns>
    public static Task<string?> ObjectionAsync(
        Step step,
        IClusterAccess cluster,
        SchedulerSettings settings,
        CancellationToken stop
    ) =>
        step.Kind == StepKind.Evict
            ? DoubtOfDeathAsync(step, cluster, settings, stop)
            : CheckAsync(step, settings, stop);

    private static async Task<string?> CheckAsync(Step step, SchedulerSettings settings, CancellationToken stop)
    {
        var command = new ProcessCommand("/bin/sh", ["-c", "exec \"$0\" \"$@\" >&2", .. settings.Check, step.Name])
        {
            Environment = [("CLUSTERRAS_NODE", step.Node), ("CLUSTERRAS_POWERED_DOWN", step.IsPoweredDown ? "1" : "0")],
            Error = new(OutputBytes, KeepsTail: true),
        };
        var result = await ProcessRunner.RunAsync(command, settings.CheckTimeout, stop);
        var start = $"{step.Name} stays out of service: the check";
        var lastLines = result
            .Error.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .TakeLast(3);
        var output =
            result.Error.Trim().Length > 0
                ? $": {PlainText.Of(string.Concat(string.Join("; ", lastLines).TakeLast(OutputLengthMax)))}"
                : "";
        return result switch
        {
            { ExitCode: 0 } => null,
            { ExitCode: { } code } => $"{start} exited with {code}{output}",
            { IsTimedOut: true } => $"{start} did not end within {settings.CheckTimeout.TotalSeconds} s{output}",
            _ => $"{start} {result.Summary}",
        };
    }

    // Kubernetes starts the pods of an evicted node elsewhere without asking it, so doubt means no.
    private static async Task<string?> DoubtOfDeathAsync(
        Step step,
        IClusterAccess cluster,
        SchedulerSettings settings,
        CancellationToken stop
    )
    {
        string? doubt;
        try
        {
            doubt = await DoubtOfReportAsync(step, cluster, settings.MaxAge, stop);
        }
        catch (SchedulerException error)
        {
            // This server may not have the incident, and the BMC can still confirm the death.
            doubt = error.Message;
        }

        if (doubt is null)
        {
            return null;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(BmcTimeout);
        string ofBmc;
        try
        {
            var power = await cluster.ReadPowerAsync(step.Node, limit.Token);
            if (power.ConfirmedOff)
            {
                return null;
            }

            ofBmc = power.Reason;
        }
        catch (Exception) when (limit.IsCancellationRequested && !stop.IsCancellationRequested)
        {
            ofBmc = "its BMC did not answer in time";
        }
        catch (SchedulerException error)
        {
            ofBmc = error.Message;
        }

        return $"node/{step.Name} is not known to be dead: {doubt}; {ofBmc}";
    }

    private static async Task<string?> DoubtOfReportAsync(
        Step step,
        IClusterAccess cluster,
        TimeSpan maxAge,
        CancellationToken stop
    )
    {
        var incident = await cluster.ReadIncidentAsync(step.Incident, stop);
        if (!incident.Reports.Any(IsSignedPanic))
        {
            return "it has sent no signed panic report";
        }

        var age = ClusterTime.Now - DateTimeOffset.FromUnixTimeMilliseconds((long)incident.OpenedUnixMs);
        var wait = Math.Clamp((ProofComesWithin - age).Ticks, ProofWaitMin.Ticks, ProofComesWithin.Ticks);
        var watch = System.Diagnostics.Stopwatch.StartNew();
        while (true)
        {
            var reply = await cluster.ConfirmDeathAsync(step.Node, maxAge + watch.Elapsed, stop);
            if (reply.Dead)
            {
                return reply.Incident == step.Incident ? null : $"it has failed again, in incident {reply.Incident}";
            }

            if (watch.Elapsed.Ticks >= wait)
            {
                return reply.Reason;
            }

            await Task.Delay(ProofInterval, stop);
        }
    }

    private static bool IsSignedPanic(V1.ReportView report) =>
        report is { Kind: V1.EventKind.Panic, Door: V1.ReportDoor.KernelModule or V1.ReportDoor.CrashKernel };
}
