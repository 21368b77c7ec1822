using System.Text;
using ClusterRas.Fabric;
using nietras.SeparatedValues;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads delimited text into cells that know their position in the file.</summary>
internal static class CsvRows
{
    /// <summary>The rows from <paramref name="start"/> on; stops with a problem at unbalanced quotes.</summary>
    public static IEnumerable<List<Located<string>>> Read(Place start, char separator, ProblemList problems)
    {
        var text = Encoding.UTF8.GetString(start.Text.Bytes[start.Offset..]);
        using var reader = Sep.New(separator)
            .Reader(options => options with { HasHeader = false, DisableColCountCheck = true })
            .FromText(text);
        var offset = start.Offset;
        while (reader.MoveNext())
        {
            var cells = new List<Located<string>>();
            for (var column = 0; column < reader.Current.ColCount; column++)
            {
                var raw = reader.Current[column].ToString();
                var value = raw.Trim();
                var isQuoted = value is ['"', .., '"'];
                if (
                    !isQuoted
                        && (
                            value.Contains(separator, StringComparison.Ordinal)
                            || value.Contains('\n', StringComparison.Ordinal)
                            || (value.StartsWith('"') && value.AsSpan().Count('"') % 2 == 1)
                        )
                    || (
                        isQuoted
                        && value[1..^1]
                            .Replace("\"\"", "", StringComparison.Ordinal)
                            .Contains('"', StringComparison.Ordinal)
                    )
                )
                {
                    problems.Add(
                        start.Text.At(offset),
                        TopologyProblemCode.Syntax,
                        "an unbalanced quote joins this cell with the following ones",
                        "quotes around a whole cell",
                        "close the quote, and double any quote inside the cell"
                    );
                    yield break;
                }

                value = isQuoted ? value[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal) : value;
                cells.Add(new(value, start.Text.At(offset)));
                offset += Encoding.UTF8.GetByteCount(raw) + 1;
            }

            yield return cells;
        }
    }
}
