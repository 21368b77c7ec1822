using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma;

namespace ClusterRas.Node.Sources;

/// <summary>Words of stock kernels that say them to this node's own jetty, where no driver of theirs stands between.</summary>
/// <remarks>
/// A kernel says its event once a second until somebody answers, on each DIE by itself. The first copy is raised; the answer is sent
/// when the cluster has given it, and again with each copy that comes later, for then it has not arrived. The messages have no number:
/// the eid, the number that the sender's kernel drew when it started, and the instant of the first copy name the word.
/// A message is dated by the earliest instant at which it may have come, so what a witness that stood still reads late is old. But its
/// kernel may die only now, perhaps in a later life than that date tells. So it is held back until a copy that is read in time has
/// given it a fresh date, or none has come: two words that far apart would be two claims (S6).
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

    /// <summary>Of each node a panic and a reboot on two DIEs.</summary>
    private const int HeldMax = Limits.NodeCountMax * Limits.DieCountMax * 2;

    /// <summary>A kernel that goes on later than this after its window says something new.</summary>
    private static readonly TimeSpan CopiesEndWithin = TimeSpan.FromSeconds(2);

    /// <summary>A kernel waits so long after each copy before it says the next or gives up.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    /// <summary>A kernel that waits yet has said another copy by then.</summary>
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

    /// <summary>A message of 40 bytes has come on a jetty of this node; from any thread.</summary>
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

    /// <summary>What is held back is raised, and then nothing more is handed on.</summary>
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

    /// <param name="before">The word that was made of the same message; null: none.</param>
    private Held Hold(EventKind kind, HeardMessage heard, Held? before)
    {
        var (die, from, message, since, portOpenedAt) = heard;

        // This word takes its place, so it is never raised if it was not yet.
        if (before is not null)
        {
            before.HeldBack?.Dispose();
            held.Remove((kind, from));
        }

        MakeRoom((kind, from));

        // As the driver would have numbered it: unlike any other of this boot of either kernel.
        var msgid = ((ulong)die.Value << 56) | ((ulong)message.Cna << 32) | message.RandomId;
        var start = (ulong)since.Nanoseconds;
        var cna = new Cna(message.Cna);
        DeviceRecord record =
            kind == EventKind.Panic
                ? new DeviceRecord.Panic(msgid, start, message.TimeoutMs, cna, from)
                : new DeviceRecord.KernelReboot(msgid, start, message.TimeoutMs, cna, from);
        var report = witness.Report(record, since);

        // The kernel's window ends between the old date's and this one's. By the one a handler may have no time left, by the other
        // the master may wait for it too long.
        if (before is not null && before.Report.AckBy - since >= (report.AckBy - since) / 2)
        {
            report = report with { WindowEnds = before.Report.WindowEnds };
        }

        // A kernel that is heard as soon as anybody listens may have said this for nearly all of its window.
        Instant? mayEndAt = before?.MayEndAt ?? (since > portOpenedAt + NextCopyWithin ? null : since);
        return new Held(report, die, message, null) { MayEndAt = mayEndAt };
    }

    // Told at 1, 2, 4, 8...: whoever floods us shall not flood the log.
    private void Refuse(string why, Eid from)
    {
        var count = Interlocked.Increment(ref refused);
        if ((count & (count - 1)) == 0)
        {
            SourceLog.MessageRefused(log, from, why, count);
        }
    }

    /// <summary>What a kernel waits for.</summary>
    /// <param name="Answer">Null: not given yet.</param>
    private sealed record Held(Report Report, Die Die, NodeMessage Message, NodeMessage? Answer)
    {
        /// <summary>Raises it, unless a copy is read in time before; null: it is raised.</summary>
        public ITimer? HeldBack { get; init; }

        /// <summary>The earliest end of the kernel's window, by copies that were read late or may have been missed; null: there were none.</summary>
        public Instant? MayEndAt { get; init; }

        private Instant LastCopyAt { get; init; }

        public bool IsOverAt(Instant at) => at > Report.WindowEnds + CopiesEndWithin;

        /// <summary>Beyond the earliest end only a copy shows that the kernel waits yet, and only for its round (S7).</summary>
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
