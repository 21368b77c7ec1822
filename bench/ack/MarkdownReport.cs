using System.Text;

namespace ClusterRas.AckBench;

/// <summary>A result that reads well in a terminal and as Markdown.</summary>
internal sealed class MarkdownReport
{
    private readonly StringBuilder text = new();

    public void Line(string line = "") => text.Append(line).Append('\n');

    public void Aim(string what, double value, double limit, string unit) =>
        Line($"- {what}: {value:0.00}{unit} (aim {limit}{unit}: {(value <= limit ? "met" : "missed")})");

    public void Table(string[] head, IEnumerable<string[]> body)
    {
        List<string[]> rows = [head, .. body];
        int[] widths = [.. head.Select((_, column) => rows.Max(row => row[column].Length))];
        rows.Insert(1, [.. widths.Select(width => new string('-', width))]);
        Line();
        rows.ForEach(row =>
            Line($"| {string.Join(" | ", row.Select((cell, column) => cell.PadRight(widths[column])))} |")
        );
        Line();
    }

    public async Task PrintAsync(string title, IEnumerable<string> surroundings, string? file)
    {
        var all = $"# {title}\n\n{string.Concat(surroundings.Select(line => $"- {line}\n"))}\n{text}";
        Console.Write(all);
        if (file is not null)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!);
            await File.WriteAllTextAsync(file, all);
        }
    }
}
