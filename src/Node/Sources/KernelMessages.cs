using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Words of stock kernels that say them to this node's own jetty, where no driver of theirs stands between.</summary>
/// <remarks>
/// A kernel says its event once a second until somebody answers, on each DIE by itself. The first copy is raised; the answer is sent
/// when the cluster has given it, and again with each copy that comes later, for then it has not arrived. The messages have no number:
/// the eid, the number that the sender's kernel drew when it started, and the instant of the first copy name the word.
/// A message is dated by the earliest instant at which it may have come, so what a witness that stood still reads late is old. A copy that
/// is read in time after it shows a kernel that dies now, perhaps in a later life than that date tells: it is a word of its own.
/// </remarks>
internal sealed class KernelMessages(
    int number,
    IReadOnlySet<EventKind> kinds,
    Witness witness,
    Func<Instant> clock,
    Func<Die, Eid, NodeMessage, bool> say,
    ILogger log
) : IEventSource
{
    /// <summary>Of each node a panic and a reboot on two DIEs.</summary>
    private const int HeldMax = Limits.NodeCountMax * Limits.DieCountMax * 2;

    /// <summary>A kernel that goes on later than this after its window says something new.</summary>
    private static readonly TimeSpan CopiesEndWithin = TimeSpan.FromSeconds(2);

    /// <summary>A kernel waits so long after each copy before it says the next or gives up.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly OrderedDictionary<(EventKind Kind, Eid Eid), Held> held = [];
    private Action<Input> into = static _ => { };
    private long refused;

    /// <inheritdoc />
    public string Name => "urma";

    /// <inheritdoc />
    public int Number => number;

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
    /// <param name="from">Whose it is by the adapter's word.</param>
    /// <param name="since">It came then or later.</param>
    public void Hear(Die die, Eid from, NodeMessage message, Instant since)
    {
        if (KindOf(message) is not { } kind)
        {
            return;
        }

        if (message.Eid != from || !kinds.Contains(kind))
        {
            Refuse(message.Eid != from ? $"it speaks of {message.Eid}" : $"{kind} is off", from);
            return;
        }

        lock (gate)
        {
            var now = clock();
            var isLate = now - since > Round;
            var known = held.GetValueOrDefault((kind, from)) is { } last && last.Message == message ? last : null;
            if (known is null || known.IsOverAt(since))
            {
                known = Hold(kind, die, from, message, since, known) with { WasReadLate = isLate };
            }
            else if (known.WasReadLate && !isLate)
            {
                known = Renew(kind, die, known, since);
            }

            known = held[(kind, from)] = known.WithCopy(since, isLate);
            if (known.Answer is { } answer && known.IsWaitedForAt(now))
            {
                say(known.Die, from, answer);
                return;
            }

            into(new Input.Raised(known.Report, Device));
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

    /// <summary>Nothing more is handed on.</summary>
    public ValueTask DisposeAsync()
    {
        Start(static _ => { });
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
        var at = held.Values.ToList().FindIndex(one => one.Report.Id == release.Report);
        if (at < 0)
        {
            reason = "its sender has said something else since";
            return ReleaseOutcome.Overtaken;
        }

        var (key, known) = held.GetAt(at);
        var now = clock();
        if (!known.IsWaitedForAt(now))
        {
            reason = now > known.Report.WindowEnds ? "its window is over" : "its window may be over";
            return ReleaseOutcome.Late;
        }

        reason = "there is no way to its jetty now";
        if (known.Message.AckWith((uint)release.Result) is not { } answer || !say(known.Die, key.Eid, answer))
        {
            return ReleaseOutcome.Failed;
        }

        held.SetAt(at, known with { Answer = answer });
        return ReleaseOutcome.Acked;
    }

    // The window of the old word is kept where it leaves time to answer: by a later end the master would wait for handlers too long.
    private Held Renew(EventKind kind, Die die, Held old, Instant since)
    {
        var made = Hold(kind, die, old.Message.Eid, old.Message, since, old);
        return since + Round <= old.Report.AckBy
            ? made with
            {
                Report = made.Report with { WindowEnds = old.Report.WindowEnds },
            }
            : made;
    }

    /// <param name="before">The word that was made of the same message; null: none.</param>
    private Held Hold(EventKind kind, Die die, Eid from, NodeMessage message, Instant since, Held? before)
    {
        // As the driver would have numbered it: unlike any other of this boot of either kernel.
        var msgid = ((ulong)die.Value << 56) | ((ulong)message.Cna << 32) | message.RandomId;
        var start = (ulong)since.Nanoseconds;
        var cna = new Cna(message.Cna);
        DeviceRecord record =
            kind == EventKind.Panic
                ? new DeviceRecord.Panic(msgid, start, message.TimeoutMs, cna, from)
                : new DeviceRecord.KernelReboot(msgid, start, message.TimeoutMs, cna, from);
        held.Remove((kind, from));
        if (held.Count >= HeldMax)
        {
            held.RemoveAt(0);
        }

        var made = new Held(witness.Report(record, since), die, message, null) { MayEndAt = before?.MayEndAt };
        held.Add((kind, from), made);
        return made;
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
        /// <summary>Its first copy may have lain here for more than a round.</summary>
        public bool WasReadLate { get; init; }

        /// <summary>The earliest end of the kernel's window, by copies that were read late; null: there were none.</summary>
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
                        since + TimeSpan.FromMilliseconds(Report.Words.WindowMs ?? 0)
                    )
                    : MayEndAt,
            };
    }
}
