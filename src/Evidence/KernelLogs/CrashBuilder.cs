using System.Text;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>One crash while it is being read: its first message, the panic that may follow, and their stack traces.</summary>
internal sealed class CrashBuilder(ClassifiedLine first, string headline)
{
    private const int MaxLines = 600;
    private const int MaxLength = 64 * 1024;

    private readonly StringBuilder trace = new();
    private readonly StackFrames firstFrames = new(first.Kind, first.Kind is "rcu-stall", first["cpu"]);
    private (string Reason, string Cause, StackFrames Frames)? panic;
    private string function = first["function"];
    private bool hasCausedHang;
    private int lines;

    public string Kind => first.Kind;

    public bool IsOops => Kind is "oops" or "kernel-bug";

    /// <summary>A task died or stopped for good, with whatever locks it held.</summary>
    public bool StopsTask => IsOops || Kind is "assertion";

    /// <summary>The node may be stuck, and someone may crash it for a dump.</summary>
    public bool IsHung => !HasEnded && (IsHang(Kind) || Kind is "assertion" || hasCausedHang);

    public bool IsPanic => panic is not null;

    /// <summary>The node went down.</summary>
    public bool HasEnded => IsPanic || IsForced;

    /// <summary>SysRq crashed the node after this hang.</summary>
    public bool IsForced { get; private set; }

    public string? Note { get; set; }

    /// <summary>The hardware reports of the same moment.</summary>
    public FailedPart? Part { get; set; }

    private bool IsHardware => Kind is "mce" or "ghes-severity" or "serror" or "edac-ue";

    /// <summary>Whether a line's kind or a panic's cause is a lockup, stall or hung task.</summary>
    public static bool IsHang(string kind) => kind is "softlockup" or "hardlockup" or "rcu-stall" or "hung-task";

    /// <summary>Whether a panic with this cause is the consequence of the first message.</summary>
    public bool LeadsTo(string cause) =>
        cause switch
        {
            "oops" or "init-died" or "assertion" => StopsTask,
            "hardware" => IsHardware,
            "watchdog" => Kind is "watchdog-fired",
            "oom" => Kind is "oom-invoked",
            "hung-task" => StopsTask || IsHang(Kind),
            "softlockup" => StopsTask || Kind is "softlockup" or "hardlockup",
            "hardlockup" or "rcu-stall" => StopsTask || Kind == cause,
            // ZFS panics with the text of its message.
            _ => Kind == cause || first["sub"] == "double-fault" || (cause == "other" && first["sub"] == "zfs"),
        };

    /// <summary>Takes a later failure that belongs to this crash.</summary>
    public void Follow(in ClassifiedLine line)
    {
        if (StopsTask && IsHang(line.Kind))
        {
            hasCausedHang = true;
            firstFrames.Close();
        }

        function = function.Length > 0 ? function : line["function"];
    }

    public void Panic(ClassifiedLine line) =>
        panic ??= (
            Signatures.FirstLine(line["reason"]),
            line["cause"],
            new StackFrames(line["cause"], IsRaisedByHandler(line["cause"]))
        );

    public void Force()
    {
        IsForced = true;
        firstFrames.Close();
    }

    public void Add(ReadOnlySpan<char> line, ReadOnlySpan<char> message)
    {
        (panic?.Frames ?? firstFrames).Add(message);

        // A third of the excerpt is reserved for the panic.
        var thirds = HasEnded ? 3 : 2;
        if (lines < MaxLines * thirds / 3 && trace.Length + line.Length < MaxLength * thirds / 3)
        {
            trace.Append(line).Append('\n');
            lines++;
        }
    }

    public CrashReport Build(KernelLogClassifier classifier)
    {
        var (cause, key, frames) = Identify();
        var signature = Signatures.Of(key, frames);
        var note = classifier.NoteOf(signature);
        if ((IsHardware || panic?.Cause is "hardware" or "nmi") && Part?.Name is { Length: > 0 } part)
        {
            cause += $" ({part})";
        }

        return new(trace.ToString(), IsForced ? cause + Diagnosis.ForcedDump : cause, signature, note ?? Note ?? "")
        {
            Frames = [.. frames],
            IsPanic = IsPanic,
        };
    }

    private static bool IsRaisedByHandler(string cause) =>
        cause is "softlockup" or "hardlockup" or "rcu-stall" or "warn";

    private static string Located(string cause, IReadOnlyList<string> frames) =>
        frames.Count > 0 ? $"{cause} in {frames[0]}" : cause;

    // Uses only what every channel sees. A vmcore has no panic line after an oops, and a quiet console
    // lacks the trace of a lockup or warning but has that of its panic.
    private (string Cause, string Key, IReadOnlyList<string> Frames) Identify()
    {
        if (Kind == "assertion" || (!IsOops && panic?.Cause == "assertion"))
        {
            return IdentifyAssertion();
        }

        if (IsOops || IsForced || panic is not var (reason, cause, own) || (IsHang(Kind) && Kind != cause))
        {
            var detail = SourcePaths.Relative(first["file"]) + first["sub"] + first["description"].Split(',')[0];
            return (
                Located(first["sub"] == "die" ? first["description"] : headline, firstFrames.Top),
                Kind + detail,
                firstFrames.Top
            );
        }

        if (cause == "hung-task" || IsRaisedByHandler(cause))
        {
            var frames = ChooseFrames(cause, own);
            return (Located(reason, frames), cause, frames);
        }

        // These strike whatever code happens to run.
        var isAsynchronous = cause is "oom" or "hardware" or "nmi" or "watchdog";
        return (
            reason.Length > 0 ? reason : "Kernel panic",
            Signatures.WithoutNumbers(reason),
            isAsynchronous ? [] : own.Top
        );
    }

    private IReadOnlyList<string> ChooseFrames(string cause, StackFrames own)
    {
        // The panic's own trace says nothing if a healthy CPU or the hung-task thread raised it.
        var isOfObserver =
            cause == "hung-task"
            || own.IsOfBuddy
            || first.Fields.GetValueOrDefault("self") is false
            || (Kind == "hardlockup" && own.Cpu.Length > 0 && own.Cpu != first["cpu"]);
        var isOwnBetter = own.Top.Count > 0 && (own.IsExact || firstFrames.Top.Count == 0);
        return isOwnBetter && !isOfObserver ? own.Top : firstFrames.Top;
    }

    // The reporting function takes the place of a frame, which keeps the signature that these panics have always had.
    private (string Cause, string Key, IReadOnlyList<string> Frames) IdentifyAssertion()
    {
        var own = panic is { Cause: "assertion" or "other" } ? panic : null;
        IReadOnlyList<string> frames = [.. (own?.Frames.Top is { Count: > 0 } top ? top : firstFrames.Top).Take(2)];
        frames = frames.Count == 0 && function.Length > 0 ? [function] : frames;
        var text = Kind == "assertion" ? headline : own?.Reason ?? "";
        var isLustre = first["sub"] == "lustre" || text.StartsWith("LBUG", StringComparison.Ordinal);
        var cause =
            !isLustre ? text
            : first["expression"] is { Length: > 0 } expression ? $"LBUG: {expression}"
            : "LBUG";
        return (
            Located(cause, function.Length > 0 ? [function] : frames),
            isLustre ? $"{own?.Reason ?? "LBUG"}\nlbug_with_loc" : $"{Signatures.WithoutNumbers(text)}\nspl_panic",
            frames
        );
    }
}
