namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Reads the prefix of a line that was pasted into a mail or a ticket, or that went through grep or pdsh.</summary>
internal static class PastedPrefix
{
    private const int MaxLabelLength = 256;

    /// <returns>Null: the line has no such prefix.</returns>
    public static LinePrefix? Read(ReadOnlySpan<char> line)
    {
        var at = Math.Max(line.IndexOfAnyExcept(' ', '\t', '>'), 0);
        if (at > 0 && LinePrefix.Parse(line, at) is { HasTime: true } quoted)
        {
            return quoted;
        }

        // An editor's or grep's line number.
        if (
            line[at..].IndexOfAnyExceptInRange('0', '9') is > 0 and var digits
            && line[at + digits] is ' ' or '\t' or ':' or '-'
            && LinePrefix.Parse(line, at + digits + 1) is { HasTime: true } numbered
        )
        {
            return numbered;
        }

        return ReadCutTime(line, at) ?? ReadTag(line, at) ?? ReadLabels(line, at);
    }

    // The selection missed the opening bracket.
    private static LinePrefix? ReadCutTime(ReadOnlySpan<char> line, int at)
    {
        var end = line[at..].IndexOf("] ", StringComparison.Ordinal);
        if (end <= 0)
        {
            return null;
        }

        var time = line.Slice(at, end);
        var prefix = new LinePrefix { Length = at + end + 2, Microseconds = LinePrefix.Seconds(time) };
        if (prefix.Microseconds is not null)
        {
            return prefix;
        }

        return WallStamp.Read(time, out var wall, out var hasSeconds) == end && hasSeconds
            ? prefix with
            {
                Stamp = StampKind.Bracketed,
                WallMicroseconds = wall,
            }
            : null;
    }

    // A syslog line without its date. Only a word with a digit is taken for a host, since a message can have "kernel: " too.
    private static LinePrefix? ReadTag(ReadOnlySpan<char> line, int at)
    {
        var length = SyslogHeader.ReadKernelTag(line[at..], out var hostLength);
        if (length == 0 || (hostLength > 0 && !line.Slice(at, hostLength).ContainsAnyInRange('0', '9')))
        {
            return null;
        }

        var rest = LinePrefix.Parse(line, at + length);
        var prefix = rest.Microseconds is null ? new LinePrefix { Length = at + length } : rest;
        return prefix with { Host = at..(at + hostLength), IsSyslog = true };
    }

    // "FILE:" and "FILE:12:" from grep, and "HOST: " from pdsh, clush or talosctl. The first stands for a missing host.
    private static LinePrefix? ReadLabels(ReadOnlySpan<char> line, int start)
    {
        int? hostEnd = null;
        for (var at = start; at < Math.Min(line.Length, start + MaxLabelLength) && line[at] != ' '; at++)
        {
            if (line[at] != ':' || at == start)
            {
                continue;
            }

            var label = line[start..at];
            if (line[(at + 1)..] is [' ', ..])
            {
                hostEnd ??= at;
                at++;
            }

            var prefix = LinePrefix.Parse(line, at + 1);
            var isFile = label.ContainsAny('/', '.');
            if (!IsLogLine(prefix, line, isFile))
            {
                prefix = ReadTag(line, at + 1) ?? default;
            }

            if (prefix.Length > 0)
            {
                var end = hostEnd ?? start + line[start..].IndexOf(':');
                return line[prefix.Host].IsEmpty ? prefix with { Host = start..end } : prefix;
            }
        }

        return null;
    }

    // A driver's name and a bare time of day can be a message.
    private static bool IsLogLine(in LinePrefix prefix, ReadOnlySpan<char> line, bool isFromFile) =>
        prefix.HasTime
        && (
            prefix is not { Stamp: StampKind.Bare, IsSyslog: false, Microseconds: null }
            || isFromFile
            || SyslogHeader.HasProcessTag(line[prefix.Length..])
        );
}
