using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Classifies the lines of one log in order: who wrote a line, and when, can depend on those before it. Not thread-safe.</summary>
/// <param name="isLive">The log is a running console. What a log viewer prints there is old, and is left unclassified.</param>
public sealed partial class LogReader(KernelLogClassifier classifier, bool isLive = false)
{
    private const long Minute = 60_000_000;

    private string? syslogHost;

    /// <summary>The indent of the line before, if a user process may have written it.</summary>
    private int? userIndent;
    private bool isAfterSyslogUser;
    private bool hasPrefixes;
    private bool isConsole;
    private bool isAtShell;
    private long? minute;
    private long clock;

    /// <summary>Syslog lines that were left unclassified because they follow a shell prompt in a console log.</summary>
    public long QuotedLines { get; private set; }

    [GeneratedRegex(@"^\[?[\w.-]+@[\w.-]+[: ][^#$]{0,200}[#$] ")]
    private static partial Regex Prompt { get; }

    [GeneratedRegex(@"^-- (?:Reboot|Boot [0-9a-f]{32}) --")]
    private static partial Regex JournalBoot { get; }

    /// <summary>Classifies the next line.</summary>
    public ClassifiedLine Read(ReadOnlySpan<char> text)
    {
        var prefix = LinePrefix.Parse(text);

        // Nearly all lines.
        if (prefix is { Microseconds: not null, IsFromViewer: false } && text[0] == '[' && syslogHost is null)
        {
            (hasPrefixes, isConsole, isAtShell, userIndent) = (true, true, false, null);
            return classifier.Classify(prefix, text);
        }

        return ReadOther(ref prefix, text);
    }

    private ClassifiedLine ReadOther(ref LinePrefix prefix, ReadOnlySpan<char> text)
    {
        if (isLive)
        {
            return classifier.Classify(prefix.IsFromViewer ? default : prefix, text);
        }

        // The further lines of a user's message are indented, or in a syslog file have no prefix at all.
        if (
            userIndent is { } indent
            && (
                IndentOf(text) > indent
                || (
                    isAfterSyslogUser
                    && prefix is { Length: 0 } or { IsSyslog: true, HasTime: false }
                    && !IsJournalBoot(text)
                )
            )
        )
        {
            return ClassifiedLine.Plain(default, ClassifiedLine.UserInjected);
        }

        (userIndent, isAfterSyslogUser) = (prefix.MayBeFromUser ? IndentOf(text) : null, false);
        hasPrefixes |= prefix.Length > 0;
        if (prefix.IsSyslog && isAtShell)
        {
            QuotedLines++;
            return classifier.Classify(default, text);
        }

        if (prefix.IsSyslog)
        {
            syslogHost =
                syslogHost is not null && text[prefix.Host].SequenceEqual(syslogHost)
                    ? syslogHost
                    : text[prefix.Host].ToString();
        }
        else if (prefix.Microseconds is not null && syslogHost is null)
        {
            (isConsole, isAtShell) = (true, false);
        }
        else if (ReadUntagged(prefix, text) is { } line)
        {
            return line;
        }

        if (prefix.Stamp is StampKind.Minute or StampKind.Delta)
        {
            prefix.WallMicroseconds = AdvanceClock(prefix);
        }

        return classifier.Classify(prefix, text);
    }

    /// <returns>Null: the line counts as the kernel's.</returns>
    private ClassifiedLine? ReadUntagged(in LinePrefix prefix, ReadOnlySpan<char> text)
    {
        var message = text[prefix.Length..];
        if (IsJournalBoot(text) && !isAtShell)
        {
            return ClassifiedLine.Plain(prefix, ClassifiedLine.JournalBoot);
        }

        var isUser = prefix is { Stamp: StampKind.Bare, Microseconds: null }
            ? syslogHost is not null || SyslogHeader.HasProcessTag(message)
            : prefix.Length > 0 && syslogHost is { Length: > 0 } host && StartsWithWord(message, host);
        if (isUser)
        {
            (userIndent, isAfterSyslogUser) = (IndentOf(text), true);
            return classifier.ClassifyDaemonMessage(prefix, message[(message.IndexOf(' ') + 1)..]);
        }

        // In a log with timestamps, an indented line continues another message.
        if (
            prefix.Length == 0
            && !hasPrefixes
            && IndentOf(text) is > 0 and var indent
            && classifier.Classify(LinePrefix.Indent(indent), text) is { Fields.Count: > 0 } pasted
        )
        {
            return pasted;
        }

        isAtShell |= isConsole && message.Contains('@') && Prompt.IsMatch(message);
        return null;
    }

    private static int IndentOf(ReadOnlySpan<char> text) => text.IndexOfAnyExcept(' ', '\t', '>');

    private static bool IsJournalBoot(ReadOnlySpan<char> text) => text.StartsWith('-') && JournalBoot.IsMatch(text);

    private static bool StartsWithWord(ReadOnlySpan<char> text, string word) =>
        text.StartsWith(word, StringComparison.Ordinal) && text[word.Length..].StartsWith(' ');

    // dmesg -H gives the minute where it changes, and otherwise the time since the line before.
    // Two neighboring minutes may be a microsecond apart, so the clock takes the least time that can have passed.
    private long AdvanceClock(in LinePrefix prefix)
    {
        var value = prefix.WallMicroseconds;
        if (prefix.Stamp == StampKind.Delta)
        {
            return clock += value;
        }

        clock += Math.Max(0, Math.Abs(value - (minute ?? value)) - Minute);
        minute = value;
        return clock;
    }
}
