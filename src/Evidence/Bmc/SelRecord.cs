using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Bmc;

/// <summary>One line of <c>ipmitool sel elist</c>.</summary>
/// <param name="Time">Seconds on the BMC's clock; null: it has no timestamp.</param>
/// <param name="Assertion">"SENSOR: EVENT"; empty for a deassertion or a vendor's own record.</param>
internal sealed record SelRecord(int Id, long? Time, string Assertion, string Line)
{
    private const int LineLengthMax = 300;

    // ipmitool 1.8.19 and 1.8.18.
    private static readonly string[] TimeFormats = ["MM/dd/yy HH:mm:ss", "MM/dd/yyyy HH:mm:ss"];

    /// <summary>Skips the lines that are not records.</summary>
    public static List<SelRecord> ParseAll(string output) =>
        [
            .. output
                .Split('\n')
                .Select(static line => Parse(Spelling.Plain(line.TrimEnd(), LineLengthMax)))
                .OfType<SelRecord>(),
        ];

    private static SelRecord? Parse(string line)
    {
        var fields = line.Split('|', StringSplitOptions.TrimEntries);
        if (
            fields.Length < 2
            || !ushort.TryParse(fields[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id)
        )
        {
            return null;
        }

        // Dell's descriptions contain the separator.
        var end = Array.IndexOf(fields, "Asserted");
        return new(id, TimeOf(fields), end > 4 ? $"{fields[3]}: {string.Join(", ", fields[4..end])}" : "", line);
    }

    private static long? TimeOf(string[] fields) =>
        fields switch
        {
            [_, "Pre-Init", var text, ..] when long.TryParse(text, CultureInfo.InvariantCulture, out var seconds) =>
                seconds,
            [_, var day, var time, ..]
                when DateTimeOffset.TryParseExact(
                    $"{day} {time.Split(' ')[0]}",
                    TimeFormats,
                    CultureInfo.InvariantCulture,
                    DateTimeStyles.AssumeUniversal,
                    out var date
                ) => date.ToUnixTimeSeconds(),
            _ => null,
        };
}
