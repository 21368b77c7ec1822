namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Finds the crashes in a stream of lines, in constant memory. Not thread-safe.</summary>
/// <param name="onCrash">Called for each oops, lockup or panic once it is complete, including those that the kernel survived.</param>
public sealed class CrashAnalyzer(KernelLogClassifier classifier, Action<CrashReport>? onCrash = null)
{
    private const long Second = 1_000_000;

    /// <summary>Failures this close together are one crash.</summary>
    private const int CascadeSeconds = 30;

    /// <summary>A kernel that still logs this long after a failure has survived it.</summary>
    private const int SurvivedSeconds = 120;

    /// <summary>Stands in for the clock in logs without timestamps.</summary>
    private const int LinesPerSecond = 10;

    private CrashReport? ofEarlierBoot;
    private CrashBuilder? crash;
    private int rank;
    private bool isInExcerpt;
    private Position now;
    private Position lastFailure;
    private (string Text, Position At)? note;
    private (string Line, Position At)? leadIn;

    /// <summary>How often a new boot began in the log.</summary>
    public int Boots { get; private set; }

    /// <summary>The last crash that ended a boot.</summary>
    public CrashReport Report => Fatal ?? ofEarlierBoot ?? CrashReport.None with { Note = RecentNote ?? "" };

    /// <summary>The last crash before the newest boot; null: none.</summary>
    internal CrashReport? OfEarlierBoot => ofEarlierBoot;

    /// <summary>The newest boot has a failure.</summary>
    internal bool HasFailure => crash is not null && (rank > 0 || crash.IsPanic);

    private CrashReport? Fatal =>
        HasFailure && (crash!.IsPanic || IsWithin(lastFailure, SurvivedSeconds)) ? crash.Build(classifier) : null;

    private string? RecentNote => note is var (text, at) && IsWithin(at, SurvivedSeconds) ? text : null;

    /// <summary>Takes the next line.</summary>
    public void Add(ReadOnlySpan<char> text)
    {
        var line = classifier.Classify(text);
        Advance(line);
        if (line.Kind == ClassifiedLine.UserInjected)
        {
            return;
        }

        var message = text[line.Prefix.Length..].TrimEnd();
        message = message[..Math.Min(message.Length, KernelLogClassifier.MaxMessageLength)];
        if (RankOf(line) is { } severity)
        {
            OnFailure(line, severity, message.ToString());
        }

        // Between lines with timestamps, one without is from the firmware or a shell.
        if (
            isInExcerpt
            && IsWithin(lastFailure, CascadeSeconds)
            && (line.Prefix.Microseconds is not null || lastFailure.Time is null)
        )
        {
            crash!.Add(text.ToString(), message.ToString());
            crash.Note = line.Site?.Note ?? crash.Note;
            isInExcerpt = line.Kind is not ("trace-end" or "panic-end" or "panic-reboot");
        }

        note = line.Site is { } site ? (site.Note, now) : note;
        leadIn = line.Kind is "trace-begin" or "sysrq" ? (text.ToString(), now) : leadIn;
    }

    /// <summary>Ends the current boot, as at the end of the log.</summary>
    public void EndBoot()
    {
        ofEarlierBoot = Fatal ?? ofEarlierBoot;
        Complete();
        (now, note, leadIn) = (default, null, null);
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
            "oops" or "kernel-bug" => 6,
            _ => null,
        };

    private void Advance(in ClassifiedLine line)
    {
        // A quiet boot prints no banner, but its clock starts again. Messages of different CPUs can be slightly out of order.
        var time = line.Prefix.Microseconds;
        if (line.Kind == "boot" || (time < now.Time - 2 * Second && (time < now.Time / 2 || time < 30 * Second)))
        {
            EndBoot();
        }

        now = new(now.Line + 1, time ?? now.Time);
    }

    private void OnFailure(in ClassifiedLine line, int severity, string message)
    {
        var isPanic = line.Kind is "panic" or "panic-end";
        var isRecent = crash is not null && IsWithin(lastFailure, CascadeSeconds);

        // Panic notifiers can delay the last line, and a panicked kernel still warns from its timers.
        var continues =
            crash is { IsPanic: true } ? isRecent || line.Kind is not ("panic" or "oops" or "kernel-bug")
            : isPanic ? isRecent && crash!.LeadsTo(line["cause"])
            : rank > 0 && severity <= rank && (isRecent || (severity == 0 && IsWithin(lastFailure, SurvivedSeconds)));
        if (!continues)
        {
            Complete();
            (crash, rank) = (new CrashBuilder(line, message) { Note = RecentNote }, severity);
            if (leadIn is var (before, at) && now.Line - at.Line <= 3)
            {
                crash.Add(before, "");
            }
        }
        else if (severity == 0 && !isPanic)
        {
            // A stream of warnings must not keep an old failure current.
            return;
        }

        if (isPanic)
        {
            crash!.Panic(line);
        }

        (lastFailure, isInExcerpt) = (now with { Time = line.Prefix.Microseconds }, true);
    }

    private void Complete()
    {
        if (HasFailure)
        {
            onCrash?.Invoke(crash!.Build(classifier));
        }

        (crash, rank, isInExcerpt) = (null, 0, false);
    }

    private bool IsWithin(Position since, int seconds) =>
        now.Time - since.Time is { } elapsed
            ? elapsed <= seconds * Second
            : now.Line - since.Line <= seconds * LinesPerSecond;

    private readonly record struct Position(long Line, long? Time);
}
