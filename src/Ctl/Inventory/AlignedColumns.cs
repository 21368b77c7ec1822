using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads a command's table by the positions of its words, so that empty cells and cells with blanks shift nothing.</summary>
internal static class AlignedColumns
{
    /// <summary>The header and then the rows; null if every row has one word per heading, or the text is not aligned.</summary>
    public static List<List<Located<string>>>? Read(List<Located<string>> header, List<List<Located<string>>> rows)
    {
        if (rows.TrueForAll(row => row.Count == header.Count))
        {
            return null;
        }

        var words = rows.SelectMany(Spans).ToHashSet();
        var starts = new List<int> { 0 };
        var headings = Spans(header);
        foreach (var (before, heading) in headings.Zip(headings.Skip(1)))
        {
            var isCut = words.Any(word => word.Start < heading.Start && word.End >= heading.Start);
            var isApart = heading.Start - before.End > 1;
            if (isCut && isApart)
            {
                return null;
            }

            if (!isCut && (isApart || words.Any(word => word.Start == heading.Start)))
            {
                starts.Add(heading.Start);
            }
        }

        // Words that are not aligned leave no column with a gap before it.
        var isAligned = headings.Zip(headings.Skip(1)).Any(pair => pair.Second.Start - pair.First.End > 1);
        return isAligned ? [.. rows.Prepend(header).Select(row => Cells(row, starts))] : null;
    }

    private static List<Located<string>> Cells(List<Located<string>> row, List<int> starts)
    {
        var columns = row.Zip(Spans(row))
            .ToLookup(word => starts.FindLastIndex(start => start <= word.Second.Start), word => word.First);
        return
        [
            .. starts.Select(
                (_, column) =>
                    (columns[column].FirstOrDefault() ?? row[0]) with
                    {
                        Value = string.Join(' ', columns[column].Select(word => word.Value)),
                    }
            ),
        ];
    }

    private static List<(int Start, int End)> Spans(List<Located<string>> row)
    {
        var first = row[0].At;
        var line = first.Text.Bytes[..first.Offset].LastIndexOf((byte)'\n') + 1;
        return row.ConvertAll(word =>
            (word.At.Offset - line, word.At.Offset - line + Encoding.UTF8.GetByteCount(word.Value))
        );
    }
}
