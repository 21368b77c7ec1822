using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>One crash while it is being read: its first message, the panic that may follow, and their stack traces.</summary>
internal sealed partial class CrashBuilder(ClassifiedLine first, string headline)
{
    private const int MaxLines = 600;
    private const int MaxLength = 64 * 1024;

    private readonly StringBuilder trace = new();
    private readonly StackFrames firstFrames = new(startsInHandler: first.Kind is "rcu-stall");
    private (string Reason, string Cause, StackFrames Frames)? panic;
    private int lines;

    public string Kind => first.Kind;

    public bool IsOops => Kind is "oops" or "kernel-bug";

    public bool IsPanic => panic is not null;

    public string? Note { get; set; }

    [GeneratedRegex(@"0x[0-9a-f]+|\b[0-9a-f]{8,}\b|[0-9]+")]
    private static partial Regex Numbers { get; }

    /// <summary>Whether a panic with this cause is the consequence of the first message.</summary>
    public bool LeadsTo(string cause) =>
        cause switch
        {
            "oops" or "init-died" => IsOops,
            "hardware" => Kind is "mce" or "ghes-severity" or "serror" or "edac-ue",
            "watchdog" => Kind is "watchdog-fired",
            "oom" => Kind is "oom-invoked",
            _ => Kind == cause || first["sub"] == "double-fault",
        };

    // /dev/kmsg escapes a line break, where a console starts a new line.
    public void Panic(ClassifiedLine line) =>
        panic ??= (
            line["reason"].Split(@"\x0a")[0].TrimEnd(),
            line["cause"],
            new StackFrames(IsRaisedByHandler(line["cause"]))
        );

    public void Add(string line, string message)
    {
        (panic?.Frames ?? firstFrames).Add(message);

        // A third of the excerpt is reserved for the panic.
        var thirds = IsPanic ? 3 : 2;
        if (lines < MaxLines * thirds / 3 && trace.Length + line.Length < MaxLength * thirds / 3)
        {
            trace.Append(line).Append('\n');
            lines++;
        }
    }

    public CrashReport Build(KernelLogClassifier classifier)
    {
        var (cause, key, frames) = Identify();
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', [key, .. frames])));
        var signature = Convert.ToHexStringLower(digest.AsSpan(0, 8));
        return new(trace.ToString(), cause, signature, classifier.NoteOf(signature) ?? Note ?? "")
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
        if (IsOops || panic is not var (reason, cause, own))
        {
            var detail = first["file"] + first["sub"] + first["description"].Split(',')[0];
            return (
                Located(first["sub"] == "die" ? first["description"] : headline, firstFrames.Top),
                Kind + detail,
                firstFrames.Top
            );
        }

        if (cause == "hung-task" || IsRaisedByHandler(cause))
        {
            var frames = cause == "hung-task" || own.Top.Count == 0 ? firstFrames.Top : own.Top;
            return (Located(reason, frames), cause, frames);
        }

        // These strike whatever code happens to run.
        var isAsynchronous = cause is "oom" or "hardware" or "nmi" or "watchdog";
        return (
            reason.Length > 0 ? reason : "Kernel panic",
            Numbers.Replace(reason, "#"),
            isAsynchronous ? [] : own.Top
        );
    }
}
