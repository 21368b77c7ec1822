using System.Threading.RateLimiting;
using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>Forwards agents' reports about their own nodes. A report keeps the agent's id for it, so every retry is the same event.</summary>
internal sealed class AgentReports(CurrentTopology currentTopology, CallerRegistry callers, CoreGateway core)
    : IDisposable
{
    /// <summary>After this many checks without a master, the agent should try a server on the other side of a partition.</summary>
    private const int ChecksWithoutMasterMax = 3;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(1);

    // Separate, so that a flood of memory errors cannot delay a shutdown.
    private readonly ConcurrencyLimiter reboots = AgentCall.Limiter(running: 1024, waiting: 0);
    private readonly ConcurrencyLimiter others = AgentCall.Limiter(running: 64, waiting: 192);
    private readonly AgentRateLimit rebootRate = new("reboot reports");
    private readonly AgentRateLimit otherRate = new("reports");

    public void Dispose()
    {
        reboots.Dispose();
        others.Dispose();
    }

    public Task<V1.AgentReportReply> ReportAsync(V1.AgentReportRequest wire, NodeId node, CancellationToken stop)
    {
        var report = Read(wire, node, currentTopology.State.NodeBoots[node]);
        var left = report.WindowEnds - MonotonicClock.Now;
        var isWaiting = left > TimeSpan.Zero;
        if (!isWaiting && Recorded(report) is { Recorded: true } known)
        {
            return Task.FromResult(known);
        }

        AgentCall.RequireMaster(currentTopology);
        var isReboot = !report.Id.Kind.IsOnlyNoted();
        return (isReboot ? reboots : others).RunAsync(
            AgentCall.CommitWithin + (isWaiting ? left!.Value : TimeSpan.Zero),
            limit =>
            {
                (isReboot ? rebootRate : otherRate).Take(node);
                return ForwardAsync(report, isWaiting, limit);
            },
            stop
        );
    }

    private static Report Read(V1.AgentReportRequest wire, NodeId node, NodeBoots boots)
    {
        var (origin, kind) = ((ReportOrigin)wire.Origin, (EventKind)wire.Kind);
        if (
            (origin, kind, wire.HasWindowMs)
            is not (

                (ReportOrigin.Said, >= EventKind.PowerOff and <= EventKind.LinkChange, _)
                or
                (ReportOrigin.Logind, EventKind.KernelReboot, _)
                or
                (ReportOrigin.KernelLog, EventKind.OutOfMemory or EventKind.MemoryFault, false)
            )
        )
        {
            throw AgentCall.Invalid(
                "an agent reports what rasctl report says, a reboot from logind, or an OOM or memory fault from the kernel log, which has no window"
            );
        }

        if (wire.WindowMs > Limits.WindowMsMax)
        {
            throw AgentCall.Invalid($"a window is at most {Limits.WindowMsMax} ms");
        }

        var boot = AgentCall.Read(wire.Life, boots);
        var hasEnded = boot != boots.Current;
        if (hasEnded && !kind.IsOnlyNoted() && boot != boots.Previous)
        {
            // Nothing would close its incident.
            throw AgentCall.Refused($"boot {boot.Id} is neither the node's current nor its previous one");
        }

        long? windowMs = wire.HasWindowMs ? (long)wire.WindowMs : null;
        var report = new EventReport(
            new ReportId(node, boot.Id, origin, kind, wire.NonceHigh, wire.NonceLow),
            VictimEid: null,
            VictimCna: null,
            node,
            boot.Id,
            boot.Counter,
            windowMs is null ? Waiter.Nobody : Waiter.Ours,
            windowMs,
            DetailView.Text(wire.Text)
        );
        var now = MonotonicClock.Now;
        var raisedAt = now - AgentCall.Age(wire.AgeMs);
        Instant? ends = windowMs is { } ms
            ? Instant.Min(raisedAt + TimeSpan.FromMilliseconds(ms), hasEnded ? now : Instant.Never)
            : null;
        return new Report(report, raisedAt, ends, AgeIsAtLeast: hasEnded);
    }

    private async Task<V1.AgentReportReply> ForwardAsync(Report report, bool isWaiting, CancellationToken stop)
    {
        CallerAnswer? answer;
        using (var caller = callers.Come(report.Id))
        {
            core.Post(new Input.Raised(report, null));
            answer = await WaitAsync(caller, () => isWaiting ? IsOver(report) : Recorded(report).Recorded, stop);
        }

        if (!isWaiting && answer is { Verdict: Verdict.None })
        {
            // That was only the end of its window. The caller wants to know when the report is committed.
            using var caller = callers.Come(report.Id);
            answer = await WaitAsync(caller, () => Recorded(report).Recorded, stop);
        }

        return answer is { Incident: { } incident }
            ? new()
            {
                Recorded = true,
                Acked = !answer.IsLate,
                Verdict = (V1.Verdict)answer.Verdict,
                Result = answer.Result,
                Incident = (ulong)incident.Index.Value,
            }
            : Recorded(report);
    }

    /// <summary>Null: <paramref name="isDone"/> became true first. The core tells only a report's first caller when its window ends.</summary>
    private async Task<CallerAnswer?> WaitAsync(CallerRegistry.Caller caller, Func<bool> isDone, CancellationToken stop)
    {
        for (var checksWithoutMaster = 0; checksWithoutMaster < ChecksWithoutMasterMax; )
        {
            await ((Task)caller.Answer.WaitAsync(CheckEvery, stop)).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
            );
            stop.ThrowIfCancellationRequested();
            if (caller.Answer.IsCompleted)
            {
                return await caller.Answer;
            }

            if (isDone())
            {
                return null;
            }

            checksWithoutMaster = currentTopology.Master is null ? checksWithoutMaster + 1 : 0;
        }

        throw AgentCall.Unavailable("this server has lost the master");
    }

    private static bool IsOver(Report report) => MonotonicClock.Now >= report.WindowOverAt;

    private V1.AgentReportReply Recorded(Report report) =>
        currentTopology.State.FindByReport(report.Id) is { } incident
            ? new()
            {
                Recorded = true,
                Acked = report.WindowEnds is null,
                Incident = (ulong)incident.Id.Index.Value,
            }
            : new();
}
