using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>A <see cref="StatsReport"/> as CSV, and the figures that follow from it. They are the same from rasctl and from the console.</summary>
public static partial class StatsTables
{
    /// <summary>The most rows of a ranking.</summary>
    public const int TopMax = 50_000;

    private const string TimeSuffix = "_unix_ms";

    /// <summary>The tables of a report.</summary>
    public static IReadOnlyList<string> Names { get; } =
    ["summary", "intervals", "nodes", "kernels", "models", "signatures", "outages"];

    /// <summary>Failures per node-day; null: there was no running time.</summary>
    public static double? Rate(int failures, double nodeDays) => nodeDays > 0 ? failures / nodeDays : null;

    /// <summary>From 0 to 1; null: there was neither running time nor downtime.</summary>
    public static double? Availability(double nodeDays, long downtimeMs) =>
        nodeDays > 0 || downtimeMs > 0
            ? nodeDays / (nodeDays + ((double)downtimeMs / TimeSpan.MillisecondsPerDay))
            : null;

    public static long LostMs(OutageStats row) => row.JobsMs + row.RebootMs + row.TestMs + row.BudgetMs + row.PersonMs;

    /// <summary>The share of its nodes' time in the cluster, from 0 to 1; null: the row has no nodes of its own.</summary>
    public static double? InService(OutageStats row) =>
        row.MemberMs > 0 ? 1 - ((double)LostMs(row) / row.MemberMs) : null;

    public static double Hours(long ms) => Math.Round((double)ms / TimeSpan.MillisecondsPerHour, 4);

    /// <summary>One of <see cref="Names"/>, with a header line. Times are UTC, in a form that spreadsheets read.</summary>
    public static string Csv(StatsJson report, string table)
    {
        // An empty table has column names too.
        var blank = new StatsReport
        {
            Intervals = { new IntervalStats() },
            Nodes = { new NodeStats() },
            Kernels = { new GroupStats() },
            Models = { new GroupStats() },
            Signatures = { new SignatureStats() },
            Outages = { new OutageStats() },
        };
        var header = Rows(StatsJson.Of(blank), table)
            .Single()
            .Select(static field => field.Name.Replace(TimeSuffix, "_utc"));
        var lines = Rows(report, table).Select(static row => row.Select(Cell)).Prepend(header);
        return string.Concat(lines.Select(static cells => string.Join(',', cells) + "\n"));
    }

    /// <summary>The columns are the members of the JSON that are not lists.</summary>
    private static IEnumerable<IEnumerable<JsonProperty>> Rows(StatsJson report, string table)
    {
        var json = JsonElement.Parse(report.ToJson());
        JsonElement[] rows = table == "summary" ? [json] : [.. json.GetProperty(table).EnumerateArray()];
        return rows.Select(static row =>
            row.EnumerateObject().Where(static field => field.Value.ValueKind != JsonValueKind.Array)
        );
    }

    private static string Cell(JsonProperty field) =>
        field.Value.ValueKind switch
        {
            JsonValueKind.Null => "",
            JsonValueKind.String => Quoted(field.Value.GetString()!),
            _ when field.Name.EndsWith(TimeSuffix, StringComparison.Ordinal) => DateTimeOffset
                .FromUnixTimeMilliseconds(field.Value.GetInt64())
                .ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
            _ => field.Value.GetRawText(),
        };

    private static string Quoted(string text) =>
        $"\"{Interpreted().Replace(Invisible().Replace(text, " "), "'").Replace("\"", "\"\"")}\"";

    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]")]
    private static partial Regex Invisible();

    // Where a spreadsheet would see a formula, also if it splits at semicolons; or a number, date or Boolean.
    [GeneratedRegex("""(?<=^|;)(?=[\s"]*[-=+@＝＋－＠])|^(?=(?:[\s.($]*[0-9][-+0-9eE.,:/%)\s]*|(?i:true|false))$)""")]
    private static partial Regex Interpreted();
}
