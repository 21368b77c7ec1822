using System.Globalization;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>One record of /dev/kmsg: <c>priority,sequence,microseconds,flags[,...];text</c>.</summary>
/// <param name="FromKernel">Facility 0, which user space cannot write.</param>
/// <param name="Text">With the kernel's <c>\xNN</c> escapes left in, so that a process name cannot add control characters.</param>
public sealed record KmsgRecord(bool FromKernel, long Sequence, long Microseconds, string Text)
{
    /// <summary>The syslog level, from 0 (emergency) to 7 (debug).</summary>
    public int Level { get; init; }

    /// <returns>Null: a continuation line, or not a record.</returns>
    public static KmsgRecord? Parse(string line) =>
        line.Split(';', 2) is [var header, var text]
        && header.Split(',') is [var first, var second, var third, _, ..]
        && (Number(first), Number(second), Number(third)) is ({ } priority, { } sequence, { } time)
            ? new KmsgRecord(priority >> 3 == 0, sequence, time, text) { Level = (int)(priority & 7) }
            : null;

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
