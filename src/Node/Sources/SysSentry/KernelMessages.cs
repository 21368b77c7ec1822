using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma;

namespace ClusterRas.Node.Sources;

/// <summary>
/// Handles panic and reboot messages that stock sysSentry kernels send straight to this node's jetty, with no local driver in between.
/// </summary>
/// <remarks>
/// A kernel repeats its message once a second on each DIE until it is acked. The first copy becomes a report. The ack is sent when the
/// cluster answers, and again for each later copy, which shows that the ack was lost. Messages have no id, so the report's id is derived
/// from the eid, the random number that the kernel drew at boot, and the first copy's time. A message is dated by its earliest possible
/// arrival. After this process was paused, that date may be much too early, and may even point to an earlier boot of the victim. A message
/// that is read late is therefore held back until a timely copy gives it a better date, or until no copy comes. Reporting both dates would
/// open two incidents for one failure (S6).
/// </remarks>
internal sealed class KernelMessages(
    int number,
    IReadOnlySet<EventKind> kinds,
    Witness witness,
    Func<Instant> clock,
    TimeProvider time,
    Func<Die, Eid, NodeMessage, bool> say,
    ILogger log
) : IEventSource
{
    private const string Name = "urma";

    /// <summary>Room for a panic and a reboot from each node on each DIE.</summary>
    private const int HeldMax = Limits.NodeCountMax * Limits.DieCountMax * 2;

    /// <summary>A message that arrives more than this long after the window has ended is a new event.</summary>
    private static readonly TimeSpan CopiesEndWithin = TimeSpan.FromSeconds(2);

    /// <summary>How long a kernel waits after each copy before it resends or gives up.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    /// <summary>A kernel that is still waiting sends another copy within this time.</summary>
    private static readonly TimeSpan NextCopyWithin = Round * 1.5;

    private readonly Lock gate = new();
    private readonly OrderedDictionary<(EventKind Kind, Eid Eid), Held> held = [];
    private Action<Input> into = static _ => { };
    private long refused;

    /// <inheritdoc />
    public int Number => number;

    /// <summary>Called with each copy of a report that goes to the core; must not block.</summary>
    public Action<Report>? Heard { get; init; }

    private DeviceRef Device => new(number, 1, KeepsCopies: false);

    /// <inheritdoc />
    public void Start(Action<Input> into)
    {
        lock (gate)
        {
            this.into = into;
        }
    }

    /// <summary>Handles a 40-byte message from one of this node's jetties. Thread-safe.</summary>
    public void Hear(HeardMessage heard)
    {
        var (_, from, message, since, _) = heard;
        if (KindOf(message) is not { } kind)
        {
            return;
        }

        if (message.Eid != from || !kinds.Contains(kind))
        {
            Refuse(message.Eid != from ? $"it names another eid, {message.Eid}" : $"{kind} is off", from);
            return;
        }

        lock (gate)
        {
            var now = clock();
            var isLate = now - since > Round;
            var known = held.GetValueOrDefault((kind, from)) is { } last && last.Message == message ? last : null;
            if (known is null || known.IsOverAt(since) || (known.HeldBack is not null && !isLate))
            {
                known = Hold(kind, heard, known) with { HeldBack = isLate ? RaiseLater((kind, from)) : null };
            }

            known = held[(kind, from)] = known.WithCopy(since, isLate);
            if (known.Answer is { } answer && known.IsWaitedForAt(now))
            {
                say(known.Die, from, answer);
            }
            else if (known.HeldBack is null)
            {
                Heard?.Invoke(known.Report);
                into(new Input.Raised(known.Report, Device));
            }
        }
    }

    /// <inheritdoc />
    public void Release(Effect.Release release)
    {
        lock (gate)
        {
            var outcome = Answer(release, out var reason);
            if (outcome != ReleaseOutcome.Acked)
            {
                SourceLog.NotReleased(log, release.Report, Name, outcome, reason);
            }

            into(new Input.Released(release.Report, outcome));
        }
    }

    /// <summary>Raises the reports that are held back, and then stops forwarding.</summary>
    public ValueTask DisposeAsync()
    {
        lock (gate)
        {
            held.Keys.ToList().ForEach(RaiseHeldBack);
            into = static _ => { };
        }

        return ValueTask.CompletedTask;
    }

    private static EventKind? KindOf(NodeMessage message) =>
        message.Type switch
        {
            NodeMessageType.Panic => EventKind.Panic,
            NodeMessageType.KernelReboot => EventKind.KernelReboot,
            _ => null,
        };

    private ReleaseOutcome Answer(Effect.Release release, out string reason)
    {
        if (release.Verdict == Verdict.UnknownVictim)
        {
            reason = "its victim has left the topology";
            return ReleaseOutcome.Failed;
        }

        var at = held.Values.ToList().FindIndex(one => one.Report.Id == release.Report);
        if (at < 0)
        {
            reason = "the sender has since reported another event";
            return ReleaseOutcome.Overtaken;
        }

        var (key, known) = held.GetAt(at);
        var now = clock();
        if (!known.IsWaitedForAt(now))
        {
            reason = now > known.Report.WindowEnds ? "its window is over" : "its window may be over";
            return ReleaseOutcome.Late;
        }

        reason = "the sender's jetty is unreachable";
        if (known.Message.AckWith((uint)release.Result) is not { } answer || !say(known.Die, key.Eid, answer))
        {
            return ReleaseOutcome.Failed;
        }

        held.SetAt(at, known with { Answer = answer });
        return ReleaseOutcome.Acked;
    }

    private ITimer RaiseLater((EventKind, Eid) key)
    {
        ITimer? timer = null;
        return timer = time.CreateTimer(_ => Raise(), null, NextCopyWithin, Timeout.InfiniteTimeSpan);

        void Raise()
        {
            lock (gate)
            {
                if (held.GetValueOrDefault(key)?.HeldBack == timer)
                {
                    RaiseHeldBack(key);
                }
            }
        }
    }

    private void RaiseHeldBack((EventKind, Eid) key)
    {
        if (held.GetValueOrDefault(key) is { HeldBack: { } timer } known)
        {
            timer.Dispose();
            held[key] = known with { HeldBack = null };
            Heard?.Invoke(known.Report);
            into(new Input.Raised(known.Report, Device));
        }
    }

    private void MakeRoom((EventKind, Eid) key)
    {
        var gone = held.Count < HeldMax || held.ContainsKey(key) ? key : held.GetAt(0).Key;
        RaiseHeldBack(gone);
        held.Remove(gone);
    }

    /// <param name="before">The earlier report of the same message, if any.</param>
    private Held Hold(EventKind kind, HeardMessage heard, Held? before)
    {
        var (die, from, message, since, portOpenedAt) = heard;

        // The new report replaces the earlier one. If that was still held back, it is never raised.
        if (before is not null)
        {
            before.HeldBack?.Dispose();
            held.Remove((kind, from));
        }

        MakeRoom((kind, from));

        // Build the msgid as the driver would. It is unique for this boot of the sender and of this node.
        var msgid = ((ulong)die.Value << 56) | ((ulong)message.Cna << 32) | message.RandomId;
        var start = (ulong)since.Nanoseconds;
        var cna = new Cna(message.Cna);
        DeviceRecord record =
            kind == EventKind.Panic
                ? new DeviceRecord.Panic(msgid, start, message.TimeoutMs, cna, from)
                : new DeviceRecord.KernelReboot(msgid, start, message.TimeoutMs, cna, from);
        var report = witness.Report(record, since);

        // The kernel's real window ends somewhere between the ends computed from the old date and the new one. The old end may leave
        // handlers no time, and with the new one the master may answer too late. Keep the old end if it leaves at least half the time.
        if (before is not null && before.Report.AckBy - since >= (report.AckBy - since) / 2)
        {
            report = report with { WindowEnds = before.Report.WindowEnds };
        }

        // If the first copy came just after the port opened, earlier copies may have been missed and the window may be almost over.
        Instant? mayEndAt = before?.MayEndAt ?? (since > portOpenedAt + NextCopyWithin ? null : since);
        return new Held(report, die, message, null) { MayEndAt = mayEndAt };
    }

    // Log only the 1st, 2nd, 4th, 8th... refusal, so that a flood of messages does not flood the log.
    private void Refuse(string why, Eid from)
    {
        var count = Interlocked.Increment(ref refused);
        if ((count & (count - 1)) == 0)
        {
            SourceLog.MessageRefused(log, from, why, count);
        }
    }

    /// <summary>A message whose sender waits for an ack.</summary>
    /// <param name="Answer">Null until the ack has been sent.</param>
    private sealed record Held(Report Report, Die Die, NodeMessage Message, NodeMessage? Answer)
    {
        /// <summary>Raises the report unless a timely copy arrives first. Null once the report has been raised.</summary>
        public ITimer? HeldBack { get; init; }

        /// <summary>The earliest possible end of the window, if copies were read late or may have been missed; otherwise null.</summary>
        public Instant? MayEndAt { get; init; }

        private Instant LastCopyAt { get; init; }

        public bool IsOverAt(Instant at) => at > Report.WindowEnds + CopiesEndWithin;

        /// <summary>
        /// An ack must not follow the window (S7). After the earliest possible end, only a recent copy proves that the kernel still waits,
        /// and only for one round.
        /// </summary>
        public bool IsWaitedForAt(Instant now) =>
            now <= Report.WindowEnds && (MayEndAt is not { } end || now <= end || now <= LastCopyAt + Round);

        public Held WithCopy(Instant since, bool isLate) =>
            this with
            {
                LastCopyAt = Instant.Max(LastCopyAt, since),
                MayEndAt = isLate
                    ? Instant.Min(
                        MayEndAt ?? Instant.Never,
                        since + TimeSpan.FromMilliseconds(Report.Event.WindowMs ?? 0)
                    )
                    : MayEndAt,
            };
    }
}
