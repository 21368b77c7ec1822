namespace ClusterRas.Evidence.KernelLogs;

/// <summary>What precedes the message in a line from a console, dmesg, pstore, /dev/kmsg or netconsole.</summary>
public record struct LinePrefix
{
    private const int MaxHeaderLength = 256;

    /// <summary>Where the message starts.</summary>
    public int Length { get; private set; }

    /// <summary>Time since boot.</summary>
    public long? Microseconds { get; private set; }

    /// <summary>The syslog facility times 8, plus the level.</summary>
    public int? Priority { get; private set; }

    /// <summary>The record number; only the extended format has one.</summary>
    public long? Sequence { get; private set; }

    /// <summary>The task or CPU, such as T817 or C3; empty: not given.</summary>
    public Range Caller { get; private set; }

    /// <summary>The kernel release that netconsole can prepend; empty: not given.</summary>
    public Range Release { get; private set; }

    /// <summary>netconsole's OFFSET/TOTAL; empty: not a fragment.</summary>
    public Range Fragment { get; private set; }

    /// <summary>Never fails: what is not a known prefix is part of the message.</summary>
    public static LinePrefix Parse(ReadOnlySpan<char> line)
    {
        var prefix = default(LinePrefix);
        if (line is [>= '0' and <= '9', ..])
        {
            // conman's timestamp.
            if (line is [_, _, _, _, '-', _, _, '-', _, _, ' ', _, _, ':', _, _, ':', _, _, ' ', ..])
            {
                prefix.Length = 20;
            }

            if (Extended(line, prefix.Length) is { } extended)
            {
                return extended;
            }
        }

        var priority = Enclosed(line[prefix.Length..], '<', '>');
        if (Number(priority) is < 2048 and var number)
        {
            prefix.Priority = (int)number!;
            prefix.Length += priority.Length + 2;
        }

        var start = prefix.Length;
        if (!prefix.ReadTime(line, start) && prefix.Priority is null)
        {
            // The kernel does not start a new line after a prompt.
            var end = line.IndexOf(" [", StringComparison.Ordinal);
            if (
                end > start
                && (line[end - 1] is '#' or '$' || line[..end].EndsWith("login:", StringComparison.Ordinal))
            )
            {
                prefix.ReadTime(line, end + 1);
            }
        }

        prefix.ReadCaller(line);
        prefix.Length += prefix.Length > start && line[prefix.Length..] is [' ', ..] ? 1 : 0;
        return prefix;
    }

    internal static long? Number(ReadOnlySpan<char> digits)
    {
        ulong number = 0;
        foreach (var digit in digits)
        {
            if (!char.IsAsciiDigit(digit))
            {
                return null;
            }

            number = number * 10 + digit - '0';
        }

        return digits.Length is > 0 and < 20 && number <= long.MaxValue ? (long)number : null;
    }

    private static ReadOnlySpan<char> Enclosed(ReadOnlySpan<char> text, char open, char close) =>
        text.StartsWith(open) && text.IndexOf(close) is > 0 and var end ? text[1..end] : default;

    // [release,]priority,sequence,microseconds,flags[,key=value...];
    private static LinePrefix? Extended(ReadOnlySpan<char> line, int start)
    {
        var end = line.IndexOf(';');
        if (end < start || end > MaxHeaderLength)
        {
            return null;
        }

        var prefix = new LinePrefix { Length = end + 1 };
        var index = 0;
        foreach (var range in line[start..end].Split(','))
        {
            var (from, to) = (start + range.Start.Value, start + range.End.Value);
            var field = line[from..to];
            switch (index++)
            {
                case 0 when from == start && field.Contains('.') && !field.Contains(' '):
                    (prefix.Release, index) = (from..to, 0);
                    break;
                case 0:
                    prefix.Priority = Number(field) is < 2048 and var priority ? (int?)priority : null;
                    break;
                case 1:
                    prefix.Sequence = Number(field);
                    break;
                case 2:
                    prefix.Microseconds = Number(field);
                    break;
                case > 3 when field.StartsWith("caller=", StringComparison.Ordinal) && IsCaller(field[7..]):
                    prefix.Caller = (from + 7)..to;
                    break;
                case > 3 when field.StartsWith("ncfrag=", StringComparison.Ordinal):
                    prefix.Fragment = (from + 7)..to;
                    break;
            }
        }

        return index > 3 && prefix is { Priority: not null, Sequence: < long.MaxValue, Microseconds: not null }
            ? prefix
            : null;
    }

    private static bool IsCaller(ReadOnlySpan<char> text) =>
        text is ['T' or 'C', _, ..] && !text[1..].ContainsAnyExceptInRange('0', '9');

    private bool ReadTime(ReadOnlySpan<char> line, int at)
    {
        var time = Enclosed(line[at..], '[', ']');
        if (time is [.., '.', _, _, _, _, _, _] and { Length: < 20 })
        {
            Microseconds = Number(time[..^7].TrimStart(' ')) * 1_000_000 + Number(time[^6..]);
        }

        // The second form is dmesg -T.
        if (Microseconds is null && time is not ([.., ':', _, _, ':', _, _, ' ', _, _, _, _] and { Length: < 32 }))
        {
            return false;
        }

        Length = at + time.Length + 2;
        return true;
    }

    private void ReadCaller(ReadOnlySpan<char> line)
    {
        // dmesg and makedumpfile put a space before it.
        var at = Length + (line[Length..] is [' ', '[', ..] ? 1 : 0);
        var padded = Enclosed(line[at..], '[', ']');
        var caller = padded.TrimStart(' ');
        if (IsCaller(caller))
        {
            Length = at + padded.Length + 2;
            Caller = (Length - 1 - caller.Length)..(Length - 1);
        }
    }
}
