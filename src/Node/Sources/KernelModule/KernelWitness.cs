using System.Threading.Channels;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Receives the datagrams of other nodes' kernels, reports them to the cluster and returns the ack.</summary>
internal sealed class KernelWitness(
    int number,
    Witness self,
    CurrentTopology currentTopology,
    BootKeyCache keys,
    PanicReportingTracker tracker,
    KernelEvidence evidence,
    Func<Task<NodeStatus>> readStatus,
    FeatureSupervisor supervisor
) : IEventSource
{
    private const string Feature = "receiver of kernel reports";

    // A reboot, a panic during it, and both again in the next boot.
    private const int ExchangesPerNodeMax = 4;
    private const int QueuedMax = 1024;
    private static readonly TimeSpan ResendEvery = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AdmitEvery = TimeSpan.FromMilliseconds(10);

    // Beyond its window. By then the log recognises a replay.
    private static readonly TimeSpan AgentExchangeLasts = TimeSpan.FromMinutes(2);

    private readonly Channel<Verified> queue = Channel.CreateBounded<Verified>(QueuedMax);
    private readonly CancellationTokenSource stopping = new();
    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, List<KernelExchange>> byNode = [];
    private readonly Dictionary<ReportId, KernelExchange> byReport = [];
    private readonly HashSet<KernelExchange> acking = [];
    private readonly ReportAdmission admission = new(self.Node);
    private readonly Queue<(KernelExchange Exchange, Instant At)> expiring = new();
    private Action<Input> post = static _ => { };
    private Task processing = Task.CompletedTask;
    private Timer? resend;
    private Timer? admit;
    private bool isResendSet;
    private bool isAdmitSet;

    /// <inheritdoc />
    public int Number => number;

    /// <inheritdoc cref="KernelEvidence.IsAckingStorm"/>
    public bool IsAckingStorm(Instant now) => evidence.IsAckingStorm(now);

    /// <inheritdoc />
    public void Start(Action<Input> into)
    {
        post = into;
        resend = new Timer(_ => Contain(ResendAcks));
        admit = new Timer(_ => Contain(AdmitWaiting));
        processing = supervisor.RunAsync(Feature, ProcessAsync, stopping.Token);
    }

    /// <summary>Takes a datagram from the socket's thread, without waiting.</summary>
    /// <param name="at">When it arrived.</param>
    /// <returns>The event of an agent that it reports; null: it is anything else.</returns>
    public KernelEventId? Receive(ReadOnlySpan<byte> bytes, Action<byte[]> reply, Instant at)
    {
        try
        {
            if (Enqueue(bytes, reply, at, out var reported) is { } result)
            {
                tracker.Count(result);
            }

            return reported;
        }
        catch (Exception error) when (supervisor.Contain(Feature, error))
        {
            tracker.Count(DatagramResult.Malformed);
            return null;
        }
    }

    /// <inheritdoc />
    public void Release(Effect.Release release)
    {
        lock (gate)
        {
            if (byReport.TryGetValue(release.Report, out var exchange))
            {
                var hasLog = evidence.HasLog(exchange.Event, currentTopology.State);
                exchange.Release(release.Incident, hasLog, MonotonicClock.Now);
                Advance(exchange);
            }
            else
            {
                post(new Input.Released(release.Report, ReleaseOutcome.Overtaken));
            }
        }
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await processing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (gate)
        {
            byNode.Clear();
            byReport.Clear();
            acking.Clear();
            post = static _ => { };
            resend?.Dispose();
            admit?.Dispose();
            (resend, admit) = (null, null);
        }

        stopping.Dispose();
    }

    private string? Enqueue(ReadOnlySpan<byte> bytes, Action<byte[]> reply, Instant at, out KernelEventId? reported)
    {
        reported = null;
        var (datagram, piece) = (KernelDatagram.Parse(bytes), LogPiece.Parse(bytes));
        if ((datagram?.Event ?? piece?.Event) is not var (node, boot, _, _))
        {
            return DatagramResult.Malformed;
        }

        if (keys.KeyOf(bytes, node, boot, isLogPiece: piece is not null) is not { } key)
        {
            return DatagramResult.BadSignature;
        }

        // This node's module has read it on the way here.
        if (datagram?.Type == DatagramType.ProbeAnswer && node == self.Node)
        {
            return null;
        }

        if (
            datagram?.Type is DatagramType.Ack or DatagramType.ProbeAnswer
            || KernelDatagram.ReadWitness(bytes) != self.Node
            || (
                node.IsAgent
                    ? !currentTopology.State.Agents.Active.ContainsKey(node)
                    : currentTopology.Topology.FindNode(node) is null
            )
        )
        {
            return DatagramResult.Misaddressed;
        }

        if (piece is not null)
        {
            evidence.Add(bytes, key, at);
            return null;
        }

        return Enqueue(new Verified(datagram!, key, reply, at), out reported);
    }

    private string? Enqueue(Verified arrival, out KernelEventId? reported)
    {
        reported = null;
        var datagram = arrival.Datagram;
        if (!datagram.Event.Node.IsAgent)
        {
            return queue.Writer.TryWrite(arrival) ? null : DatagramResult.Overflow;
        }

        // This needs only the committed log, so it does not wait for the core.
        var state = currentTopology.State;
        lock (gate)
        {
            var result = Take(arrival, state, id => ReplayCheck.IsStaleForAgent(id, state));
            var isReport = result == DatagramResult.Accepted && datagram.Type == DatagramType.Report;
            reported = isReport ? datagram.Event : null;
            return result;
        }
    }

    private async Task ProcessAsync(CancellationToken stop)
    {
        while (await queue.Reader.WaitToReadAsync(stop))
        {
            // One status for a batch, so that a flood of replays does not keep the core busy.
            var status = await readStatus().WaitAsync(stop);
            for (var count = 0; count < QueuedMax && queue.Reader.TryRead(out var arrival); count++)
            {
                Contain(() => TakeFromMember(arrival, status));
            }
        }
    }

    private void TakeFromMember(Verified arrival, NodeStatus status)
    {
        lock (gate)
        {
            tracker.Count(
                Take(arrival, status.State, id => ReplayCheck.IsStale(id, status, tracker.LastBootOf(id.Node)))
            );
        }
    }

    private void Contain(Action work)
    {
        try
        {
            work();
        }
        catch (Exception error) when (supervisor.Contain(Feature, error))
        {
            // The kernel repeats its report.
        }
    }

    private string Take(Verified arrival, ClusterState state, Func<KernelEventId, bool> isStale)
    {
        var datagram = arrival.Datagram;
        if (datagram.Type == DatagramType.Probe)
        {
            return isStale(datagram.Event) ? DatagramResult.Stale : AnswerProbe(arrival);
        }

        var exchange = byNode.GetValueOrDefault(datagram.Event.Node)?.Find(known => known.Event == datagram.Event);
        if (exchange is null)
        {
            if (datagram.Type != DatagramType.Report || isStale(datagram.Event))
            {
                return DatagramResult.Stale;
            }

            // An agent is not trusted to stop: its new events do not replace its older ones of the same boot.
            Expire(arrival.At);
            if (
                datagram.Event.Node.IsAgent
                && byNode.GetValueOrDefault(datagram.Event.Node) is { Count: ExchangesPerNodeMax } open
                && open[0].Event.Boot == datagram.Event.Boot
            )
            {
                return DatagramResult.Overflow;
            }

            exchange = Open(arrival);
        }

        if (!exchange.Take(datagram, arrival.Reply))
        {
            return DatagramResult.Replayed;
        }

        Advance(exchange);
        return DatagramResult.Accepted;
    }

    private static string AnswerProbe(Verified probe)
    {
        probe.Reply((probe.Datagram with { Type = DatagramType.ProbeAnswer, Message = "" }).Sign(probe.Key));
        return DatagramResult.Probe;
    }

    private KernelExchange Open(Verified arrival)
    {
        var datagram = arrival.Datagram;
        var (node, boot, kind, _) = datagram.Event;
        var origin = datagram.IsFromCrashKernel ? ReportOrigin.CrashKernel : ReportOrigin.KernelModule;
        var report = new Report(
            new EventReport(
                ReportId.ForNonce(self.Node, self.Boot, origin, kind, datagram.Event.ReportNonce),
                VictimEid: null,
                VictimCna: null,
                node,
                boot.Id,
                boot.Counter,
                datagram.Waits ? Waiter.Ours : Waiter.Nobody,
                datagram.Waits ? datagram.WindowMs : null,
                datagram.Message.Length > 0 ? new EventDetail.Text(datagram.Message) : null
            ),
            arrival.At - TimeSpan.FromMilliseconds(datagram.WindowMs - datagram.RemainingMs),
            datagram.Waits ? arrival.At + TimeSpan.FromMilliseconds(datagram.RemainingMs) : null
        );

        var exchange = new KernelExchange(datagram, arrival.Key, report);
        if (byNode.GetValueOrDefault(node) is { Count: ExchangesPerNodeMax } older)
        {
            Drop(older[0]);
        }

        byNode[node] = [.. byNode.GetValueOrDefault(node) ?? [], exchange];
        byReport[report.Id] = exchange;
        if (node.IsAgent)
        {
            expiring.Enqueue((exchange, (report.WindowEnds ?? arrival.At) + AgentExchangeLasts));
            evidence.Unacked.Add(exchange.Event, report.WindowEnds, arrival.At);
            admission.Add(exchange, MonotonicClock.Now);
            Admit();
        }
        else
        {
            Raise(exchange);
        }

        // After logind's wait that is the normal end of a shutdown.
        if (datagram is { Waits: false, Reason: not (NoWaitReason.None or NoWaitReason.Logind) })
        {
            evidence.Add((datagram with { Message = "" }).Sign(arrival.Key), arrival.Key, arrival.At);
        }

        return exchange;
    }

    private void Raise(KernelExchange exchange) =>
        post(new Input.Raised(exchange.Report, new DeviceRef(number, Epoch: 0, KeepsCopies: false)));

    private void AdmitWaiting()
    {
        lock (gate)
        {
            isAdmitSet = false;
            admission.Settle(currentTopology.State, currentTopology.Master, MonotonicClock.Now);
            Admit();
        }
    }

    private void Admit()
    {
        while (admission.Next(currentTopology.State, currentTopology.Master, MonotonicClock.Now) is { } exchange)
        {
            Raise(exchange);
        }

        evidence.IsPaused = admission.IsBacklogged;
        if (admission.IsBusy && !isAdmitSet)
        {
            isAdmitSet = admit?.Change(AdmitEvery, Timeout.InfiniteTimeSpan) ?? false;
        }
    }

    private void Expire(Instant now)
    {
        while (expiring.TryPeek(out var oldest) && (oldest.At < now || oldest.Exchange.IsDropped))
        {
            Drop(expiring.Dequeue().Exchange);
        }
    }

    private void Drop(KernelExchange exchange)
    {
        var node = exchange.Event.Node;
        if (byNode.TryGetValue(node, out var others) && others.Remove(exchange) && others.Count == 0)
        {
            byNode.Remove(node);
        }

        if (!exchange.IsDropped)
        {
            exchange.IsDropped = true;
            byReport.Remove(exchange.Report.Id);
        }

        if (acking.Remove(exchange))
        {
            post(new Input.Released(exchange.Report.Id, ReleaseOutcome.Overtaken));
        }
    }

    private void ResendAcks()
    {
        lock (gate)
        {
            isResendSet = false;
            acking.ToList().ForEach(Advance);
        }
    }

    private void Advance(KernelExchange exchange)
    {
        if (exchange.IsConfirmed)
        {
            evidence.Unacked.Remove(exchange.Event);
        }

        if (exchange.Advance(MonotonicClock.Now) is { } outcome)
        {
            acking.Remove(exchange);
            post(new Input.Released(exchange.Report.Id, outcome));
        }
        else if (exchange.IsAcking)
        {
            acking.Add(exchange);
            isResendSet = isResendSet || (resend?.Change(ResendEvery, Timeout.InfiniteTimeSpan) ?? false);
        }
    }

    private sealed record Verified(KernelDatagram Datagram, byte[] Key, Action<byte[]> Reply, Instant At);
}
