using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>The header of a table, which may follow title lines.</summary>
/// <param name="Above">The lines before it, without comments and blank lines.</param>
internal sealed record TableHeader(List<Located<string>> Cells, List<Located<string>> Above, Place At, char Separator)
{
    public const int LineMax = 20;

    /// <summary>Each way to read one of the first lines as a header, from the top.</summary>
    /// <param name="separators">A space stands for aligned columns.</param>
    public static IEnumerable<TableHeader> Candidates(SourceText source, string separators)
    {
        var lines = InventoryEntry
            .Split(new(Encoding.UTF8.GetString(source.Bytes), source.At(0)), letter => letter == '\n')
            .Where(line => !IsComment(line.Value) && !string.IsNullOrWhiteSpace(line.Value))
            .Take(LineMax)
            .ToList();
        return from line in lines.Index()
            from separator in separators
            where separator == ' ' || line.Item.Value.Contains(separator, StringComparison.Ordinal)
            let cells = Read(line.Item.At, separator, new ProblemList()).FirstOrDefault()
            where cells is not null
            select new TableHeader(cells, lines[..line.Index], line.Item.At, separator);
    }

    /// <summary>Each way to read a comment at the top as a header, such as <c>#node,ip</c>.</summary>
    public static IEnumerable<TableHeader> Commented(SourceText source) =>
        from line in InventoryEntry
            .Split(new(Encoding.UTF8.GetString(source.Bytes), source.At(0)), letter => letter == '\n')
            .Where(line => !string.IsNullOrWhiteSpace(line.Value))
            .TakeWhile(line => line.Value.StartsWith('#'))
            .Take(LineMax)
        let start = source.At(line.At.Offset + 1)
        from separator in ",;\t|"
        where line.Value.Contains(separator, StringComparison.Ordinal)
        let cells = CsvRows.Read(start, separator, new ProblemList()).FirstOrDefault()
        where cells is not null
        select new TableHeader(cells, [], start, separator);

    // "#" alone is the usual heading of a column of row numbers.
    public static bool IsComment(string line) =>
        line.AsSpan().TrimStart() is ['#', ..] and not ['#', ',' or ';' or '\t', ..];

    /// <summary>The rows below it, without comments, rules and empty rows. Blanks inside quotes are kept.</summary>
    public IEnumerable<List<Located<string>>> Rows(ProblemList problems) =>
        Read(At, Separator, problems)
            .Skip(1)
            .Where(row => row.Exists(cell => cell.Value.Any(char.IsLetterOrDigit)) && !IsCommentedOut(row[0].Value));

    // A spreadsheet's error, such as #REF!, stands for a name. It stays, and is refused as one.
    private static bool IsCommentedOut(string cell) =>
        cell is ['#', ..] and not ("#N/A" or "#NV")
        && !(cell[^1] is '!' or '?' && !cell.Any(letter => char.IsLower(letter) || letter == ' '));

    private static IEnumerable<List<Located<string>>> Read(Place start, char separator, ProblemList problems) =>
        separator == ' '
            ? HostLines.Lines(start.Text).Where(fields => fields[0].At.Offset >= start.Offset)
            : CsvRows.Read(start, separator, problems);
}
