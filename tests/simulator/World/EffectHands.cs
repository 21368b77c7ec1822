using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Kernel;
using ClusterRas.Simulator.Store;

namespace ClusterRas.Simulator.World;

/// <summary>Carries out what a machine asks for: on the wires, on the disk, at the device, at handlers and callers.</summary>
internal sealed class EffectHands(Cluster cluster, Host host, AgentProcess process, HostKernel kernel, Prng chance)
{
    private readonly DeviceReader device = new(cluster, host, process, kernel, chance.Fork());
    private readonly StoreClient? store = cluster.Store is { } model
        ? new(cluster, model, host.Node, process, chance.Fork())
        : null;
    private readonly HandlerPlan[] handlers =
    [
        .. cluster.Plan.Handlers.Where(handler => handler.IsAt(host.Node, cluster.Plan.Shape.NodeCount)),
    ];

    /// <summary>So long the product's roster waits for a handler that has left.</summary>
    private static readonly TimeSpan BackWithin = TimeSpan.FromSeconds(1);

    private TimeSpan handlersBackAt;

    public FifoReader Fifo { get; } = new(host, process);

    /// <summary>The programs of its handlers lose their connections, and make new ones after a while.</summary>
    public void DropHandlers(TimeSpan away)
    {
        handlersBackAt = cluster.Now + away;
        process.Give(new Input.HandlersPresent([]));
        cluster.Agenda.After(away, () => Connect(null));
    }

    /// <summary>The process is up: its doors open.</summary>
    /// <param name="runner">Handlers connect to it; null: to nobody, the core is told at once.</param>
    /// <param name="topology">What it has read of its disk; whom it dials.</param>
    public void Begin(IEffectRunner? runner, Topology topology)
    {
        cluster.Network.Attach(host.Node, topology);
        device.Open();
        store?.Watch();
        if (handlers.Length > 0)
        {
            cluster.Agenda.After(chance.Below(TimeSpan.FromMilliseconds(500)), () => Connect(runner));
        }
    }

    /// <summary>The process runs again after a pause.</summary>
    public void Resume() => device.Resume();

    public void ResumeAhead() => device.ResumeAhead();

    public void CarryOut(Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                cluster.Network.Send(host.Node, send.Link, send.Frame);
                break;
            case Effect.Relink relink:
                cluster.Network.Relink(host.Node, relink.Link);
                break;
            case Effect.CloseLink close:
                cluster.Network.Close(host.Node, close.Link);
                break;
            case Effect.TopologyTaken taken:
                cluster.Network.Follow(host.Node, taken.Links);
                break;
            case Effect.Persist persist:
                host.Disk.Write(persist.Ticket, persist.Write);
                break;
            case Effect.Committed committed:
                host.Disk.Show(committed);
                process.Notifications?.See(committed);
                process.Collector.See(committed);
                break;
            case Effect.ToStore { Request: var request } when store is not null:
                store.Send(request);
                break;
            case Effect.RunJob job:
                // Most end before the next frame, and some only after an election.
                AnswerAfter(TimeSpan.FromMilliseconds(chance.Chance(1, 10) ? 800 : 5), new Input.JobDone(job.Kind));
                break;
            case Effect.Restored:
                break;
            case Effect.Release release:
                Release(release);
                break;
            case Effect.StartHandler start:
                Start(start.Call);
                break;
            case Effect.Granted granted:
                cluster.Operator.Hear(granted);
                process.Notifications?.Hear(granted);
                break;
            case Effect.WindowOver or Effect.Delivered or Effect.Alarm or Effect.Note:
                break;
            default:
                throw new System.Diagnostics.UnreachableException(effect.ToString());
        }
    }

    /// <summary>The product's own runner has carried this out; what stands for its disk and for operators follows.</summary>
    public void Follow(Effect effect)
    {
        switch (effect)
        {
            case Effect.Persist persist:
                host.Disk.Follow(persist.Ticket, persist.Write);
                break;
            case Effect.Committed committed:
                host.Disk.Follow(committed);
                process.Notifications?.See(committed);
                process.Collector.See(committed);
                break;
            case Effect.Granted granted:
                cluster.Operator.Hear(granted);
                process.Notifications?.Hear(granted);
                break;
        }
    }

    /// <summary>How a handler takes a call.</summary>
    /// <returns>Null: it never answers.</returns>
    public (TimeSpan After, HandlerResult Result)? Answer(HandlerCall call)
    {
        var trouble = cluster.HandlerTrouble;
        if (
            handlers.FirstOrDefault(h => h.Declaration.Name == call.Handler) is not { } handler
            || chance.Chance(handler.SilentPermille, 1000)
            || trouble == HandlerTrouble.Hung
        )
        {
            return null;
        }

        var fails = chance.Chance(handler.FailsPermille, 1000) || trouble == HandlerTrouble.Failing;
        // A veto is an answer like any other.
        var vetoes = fails && call.Kind == EventKind.PowerOff && chance.Chance(1, 2);
        var outcome = fails && !vetoes ? HandlerOutcome.Failed : HandlerOutcome.Done;
        var deadline = handler.Declaration.Deadline;
        var after =
            trouble == HandlerTrouble.Late
                ? deadline + chance.Below(deadline)
                : chance.Below(handler.AnswersWithin) + TimeSpan.FromTicks(1);

        // Each frees another number of pages, so that whoever is not counted is missed.
        var pages = call.Kind == EventKind.OutOfMemory ? (ulong)deadline.TotalMilliseconds : 0;
        return (after, new HandlerResult(call.Handler, outcome, fails ? 1 : pages, ""));
    }

    private void Connect(IEffectRunner? runner)
    {
        if (runner is null)
        {
            process.Give(new Input.HandlersPresent([.. handlers.Select(h => h.Declaration.Name)]));
            return;
        }

        foreach (var handler in handlers)
        {
            runner.Connect(handler.Declaration);
        }
    }

    private void Release(Effect.Release release)
    {
        // A caller reads its answer unless it has hung up.
        var outcome =
            release.Device is { Source: FifoReader.Source } fifo ? Fifo.Release(fifo)
            : release.Device is { } opened ? device.Release(release.Report, opened, release.Result)
            : chance.Chance(1, 30) ? ReleaseOutcome.Failed
            : ReleaseOutcome.Acked;
        AnswerAfter(TimeSpan.FromMilliseconds(1), new Input.Released(release.Report, outcome));
    }

    private void Start(HandlerCall call)
    {
        if (AnswerByDeadline(call) is not { } answer)
        {
            return;
        }

        var away = handlersBackAt - cluster.Now;
        if (away > BackWithin)
        {
            answer = (BackWithin, new HandlerResult(call.Handler, HandlerOutcome.Absent, 0, ""));
        }
        else if (away > TimeSpan.Zero)
        {
            answer.After += away;
        }

        var input = new Input.HandlerAnswered(call.Incident, answer.Result) { Term = call.Term };
        cluster.Agenda.After(answer.After, () => process.Give(input));
        if (cluster.HandlerTrouble == HandlerTrouble.AnswersTwice)
        {
            cluster.Agenda.After(answer.After + chance.Below(answer.After), () => process.Give(input));
        }
    }

    // The product's roster ends a call at its deadline. Every other time it is late with that, and the master has to.
    private (TimeSpan After, HandlerResult Result)? AnswerByDeadline(HandlerCall call)
    {
        var (answer, left) = (Answer(call), call.Deadline);
        return answer?.After < left || chance.Chance(1, 2)
            ? answer
            : (left, new HandlerResult(call.Handler, HandlerOutcome.TimedOut, 0, ""));
    }

    private void AnswerAfter(TimeSpan atMost, Input input) =>
        cluster.Agenda.After(chance.Below(atMost) + TimeSpan.FromTicks(1), () => process.Give(input));
}
