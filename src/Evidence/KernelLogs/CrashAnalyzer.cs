namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Finds the crashes in a stream of lines, in constant memory. Not thread-safe.</summary>
/// <param name="onCrash">Called for each oops, lockup or panic once it is complete, including those that the kernel survived.</param>
/// <param name="isLive">The lines come from a running console; see <see cref="LogReader"/>.</param>
public sealed class CrashAnalyzer(
    KernelLogClassifier classifier,
    Action<CrashReport>? onCrash = null,
    bool isLive = false
)
{
    private const long Second = LogPosition.Second;

    /// <summary>Failures this close together are one crash.</summary>
    private const int CascadeSeconds = 30;

    /// <summary>A kernel that still logs this long after a failure has survived it.</summary>
    private const int SurvivedSeconds = 120;

    /// <summary>Covers the hang policy's delay and a task list at serial speed.</summary>
    private const int ForcedDumpSeconds = 15 * 60;

    private readonly LogReader reader = new(classifier, isLive);
    private CrashReport? ofEarlierBoot;
    private CrashBuilder? crash;
    private int rank;
    private bool isInExcerpt;
    private LogPosition now;
    private LogPosition lastFailure;

    /// <summary>As <see cref="lastFailure"/>, without the hangs that were reported long after their cause.</summary>
    private LogPosition lastInCascade;

    /// <summary>A hang that only warnings have followed. A forced dump takes it up again.</summary>
    private (CrashBuilder Crash, int Rank, LogPosition At)? openHang;
    private (FailedPart Part, LogPosition At)? hardware;
    private (string Text, LogPosition At)? note;
    private (string Line, LogPosition At)? leadIn;

    /// <summary>For lines that do not come from a running console.</summary>
    public CrashAnalyzer(KernelLogClassifier classifier, Action<CrashReport>? onCrash)
        : this(classifier, onCrash, isLive: false) { }

    /// <summary>How often a new boot began in the log.</summary>
    public int Boots { get; private set; }

    /// <summary>The last crash that ended a boot.</summary>
    public CrashReport Report => Fatal ?? ofEarlierBoot ?? CrashReport.None with { Note = RecentNote ?? "" };

    /// <summary>The last crash before the newest boot; null: none.</summary>
    internal CrashReport? OfEarlierBoot => ofEarlierBoot;

    /// <summary>The newest boot has a failure.</summary>
    internal bool HasFailure => crash is not null && (rank > 0 || crash.IsPanic);

    private CrashReport? Fatal =>
        HasFailure && (crash!.HasEnded || IsWithin(lastFailure, SurvivedSeconds)) ? crash.Build(classifier) : null;

    private string? RecentNote => note is var (text, at) && IsWithin(at, SurvivedSeconds) ? text : null;

    private FailedPart? RecentPart => hardware is var (part, at) && IsWithin(at, CascadeSeconds) ? part : null;

    /// <summary>Takes the next line.</summary>
    public void Add(ReadOnlySpan<char> text) => Add(reader.Read(text), text);

    /// <summary>Takes the next line, which a <see cref="LogReader"/> has classified.</summary>
    public void Add(in ClassifiedLine line, ReadOnlySpan<char> text)
    {
        Advance(line);
        if (line.Kind == ClassifiedLine.UserInjected)
        {
            return;
        }

        var message = text[line.Prefix.Length..].TrimEnd();
        message = message[..Math.Min(message.Length, KernelLogClassifier.MaxMessageLength)];
        if (line.Kind != ClassifiedLine.Unclassified)
        {
            OnKnownLine(line, text, message);
        }

        // Between lines with timestamps, one without is from the firmware or a shell.
        if (
            isInExcerpt
            && IsWithin(lastFailure, CascadeSeconds)
            && (line.Prefix.Microseconds is not null || lastFailure.Time is null)
        )
        {
            crash!.Add(text, message);
            crash.Note = line.Site?.Note ?? crash.Note;
            isInExcerpt = line.Kind is not ("trace-end" or "panic-end" or "panic-reboot");
        }

        if (line.Site is { } site)
        {
            note = (site.Note, now);
        }
    }

    /// <summary>Ends the current boot, as at the end of the log.</summary>
    public void EndBoot()
    {
        ofEarlierBoot = Fatal ?? ofEarlierBoot;
        Complete();
        (now, note, leadIn, hardware) = (default, null, null, null);
        Boots++;
    }

    /// <summary>A higher rank displaces a lower one. 0 is a crash only with a panic; null is no failure.</summary>
    private static int? RankOf(in ClassifiedLine line) =>
        line.Kind switch
        {
            "warn" or "oom-invoked" or "panic" or "panic-end" => 0,
            "watchdog-fired" or "hung-task" => 1,
            "rcu-stall" => 2,
            "softlockup" => 3,
            "hardlockup" => 4,
            "mce" or "ghes-severity" or "serror" or "edac-ue" when line.Severity is "fatal" or "critical" => 5,
            "oops" or "kernel-bug" or "assertion" => 6,
            _ => null,
        };

    /// <summary>How long after its start a hang may be reported. The hung-task thread looks only once per timeout.</summary>
    private static long DetectionSeconds(in ClassifiedLine line) =>
        (line.Kind, line.Fields.GetValueOrDefault("seconds")) switch
        {
            ("hung-task", long seconds) => 2 * Math.Min(seconds, 300),
            (_, long seconds) => Math.Min(seconds, 120),
            ("rcu-stall", _) => 60,
            _ => 30,
        };

    private void Advance(in ClassifiedLine line)
    {
        // A quiet boot prints no banner, but its clock starts again. Messages of different CPUs can be slightly out of order.
        var time = line.Prefix.Microseconds;
        if (
            line.Kind is "boot" or ClassifiedLine.JournalBoot
            || (time < now.Time - 2 * Second && (time < now.Time / 2 || time < 30 * Second))
        )
        {
            EndBoot();
        }

        // A console server also stamps what the firmware prints, which does not show that the kernel is running.
        var hasWall = line.Prefix.Stamp != StampKind.None && !isLive;
        now = new(now.Line + 1, time ?? now.Time, hasWall ? line.Prefix.WallMicroseconds : now.Wall);
    }

    private void OnKnownLine(in ClassifiedLine line, ReadOnlySpan<char> text, ReadOnlySpan<char> message)
    {
        if (FailedPart.IsReport(line.Kind))
        {
            // Corrected errors must not keep an old part current.
            var part = RecentPart ?? new();
            hardware = part.Name.Length > 0 && line.Severity is "info" or "warning" ? hardware : (part, now);
            part.Add(line);
        }

        if (line.Kind == "sysrq")
        {
            OnSysRq(line);
        }
        else if (RankOf(line) is { } severity)
        {
            OnFailure(line, severity, message.ToString());
        }

        if (line.Kind is "trace-begin" or "sysrq")
        {
            leadIn = (text.ToString(), now);
        }
    }

    // Before Linux 5.0, the key c causes an oops, and a vmcore then has no panic line.
    private void OnSysRq(in ClassifiedLine line)
    {
        if (line["action"] is "Trigger a crash" or "Trigger a crashdump" or "Crash" && TryForce())
        {
            (lastFailure, isInExcerpt) = (now with { Time = line.Prefix.Microseconds }, true);
        }
        else if (crash is { IsHung: true })
        {
            // The traces of a task list are not those of the hang.
            isInExcerpt = false;
        }
    }

    private bool TryForce()
    {
        if (openHang is var (hang, hangRank, at) && !HasFailure && IsWithin(at, ForcedDumpSeconds))
        {
            (crash, rank, lastFailure, openHang) = (hang, hangRank, at, null);
        }

        if (crash is not { IsHung: true } || !IsWithin(lastFailure, ForcedDumpSeconds))
        {
            return false;
        }

        crash.Force();
        lastFailure = now;
        return true;
    }

    private void OnFailure(in ClassifiedLine line, int severity, string message)
    {
        var isPanic = line.Kind is "panic" or "panic-end";
        var isWarning = severity == 0 && !isPanic;
        if ((isPanic && line["cause"] == "sysrq" && TryForce()) || Continues(line, severity, isPanic))
        {
            // A stream of warnings must not keep an old failure current.
            if (isWarning)
            {
                return;
            }

            crash!.Follow(line);
        }
        else
        {
            if (isWarning && crash is { IsHung: true })
            {
                openHang = (crash, rank, lastFailure);
            }
            else if (!isWarning || HasFailure)
            {
                Complete();
            }

            (crash, rank, lastInCascade) = (new CrashBuilder(line, message) { Note = RecentNote }, severity, now);
            if (leadIn is var (before, at) && now.Line - at.Line <= 3)
            {
                crash.Add(before, "");
            }
        }

        if (isPanic)
        {
            crash.Panic(line);
        }

        crash.Part = RecentPart ?? crash.Part;
        (lastFailure, isInExcerpt) = (now with { Time = line.Prefix.Microseconds }, true);
        lastInCascade = IsWithin(lastInCascade, CascadeSeconds) ? lastFailure : lastInCascade;
    }

    private bool Continues(in ClassifiedLine line, int severity, bool isPanic)
    {
        if (crash is null)
        {
            return false;
        }

        // Panic notifiers can delay the last line, and a panicked kernel still warns from its timers.
        if (crash.HasEnded)
        {
            return IsWithin(lastFailure, CascadeSeconds)
                || line.Kind is not ("panic" or "oops" or "kernel-bug" or "assertion");
        }

        if (isPanic)
        {
            return crash.LeadsTo(line["cause"])
                && IsWithin(CrashBuilder.IsHang(line["cause"]) ? lastFailure : lastInCascade, CascadeSeconds);
        }

        return rank > 0
            && severity <= rank
            && (
                severity == 0 ? IsWithin(lastFailure, SurvivedSeconds)
                : crash.StopsTask && CrashBuilder.IsHang(line.Kind)
                    ? IsWithin(lastFailure, CascadeSeconds + DetectionSeconds(line))
                : IsWithin(lastInCascade, CascadeSeconds)
            );
    }

    private void Complete()
    {
        if (openHang is var (hang, _, _))
        {
            onCrash?.Invoke(hang.Build(classifier));
        }

        if (HasFailure)
        {
            onCrash?.Invoke(crash!.Build(classifier));
        }

        (crash, rank, isInExcerpt, openHang) = (null, 0, false, null);
    }

    private bool IsWithin(in LogPosition since, long seconds) => now.IsWithin(since, seconds);
}
