namespace ClusterRas.Ctl.Logs;

/// <summary>One event of rasd's log.</summary>
/// <param name="Name">As it appears in the line, before the colon.</param>
/// <param name="Action">What to check; empty if nothing has to be done.</param>
internal sealed record LogEvent(string Name, string Group, string Meaning, string Action);

/// <summary>The events that rasd logs. LogsTests generates events.tsv from their declarations.</summary>
internal static class LogCatalog
{
    public static IReadOnlyList<LogEvent> All { get; } = Read();

    public static LogEvent? Find(string name) => All.FirstOrDefault(one => one.Name == name);

    private static List<LogEvent> Read()
    {
        using var reader = new StreamReader(typeof(LogCatalog).Assembly.GetManifestResourceStream("log-events")!);
        return
        [
            .. from line in reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            where !line.StartsWith('#')
            let fields = line.Split('\t')
            select new LogEvent(fields[0], fields[1], fields[2], fields.ElementAtOrDefault(3) ?? ""),
        ];
    }
}
