using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Parses a table with a header: a spreadsheet export, or columns aligned with spaces.</summary>
internal static class HostTable
{
    /// <summary>The table's hosts; null if the text has no header.</summary>
    public static List<InventoryEntry>? Read(SourceText source, HostLines list, ProblemList problems)
    {
        var candidates = Candidates(source);
        if (candidates.Find(SinfoTable.Is) is { } sinfo)
        {
            return SinfoTable.Read(sinfo, problems);
        }

        var header = FindHeader(candidates)
            ?? TableHeader.Commented(source).FirstOrDefault(IsCommentedHeader)
            ?? candidates.Find(one => one.Above.Count == 0 && IsHeader(one, isOnlyCandidate: true));
        if (header is null)
        {
            if (candidates.Find(IsHeaderWithoutName) is not { } nameless)
            {
                return null;
            }

            problems.Add(
                nameless.At,
                TopologyProblemCode.MissingMember,
                $"this header has no column of node names: {string.Join(", ", nameless.Cells.Take(16).Select(cell => Spelling.Shown(cell.Value)))}",
                "a column called name, node or host",
                "rename or add that column; if this line lists hosts, put one on each line"
            );
            return [];
        }

        var table = new HostRows(header, problems);
        var hosts =
            XcatTable.Is(table.Header) ? XcatTable.Read(table, problems)
            : NetBoxExport.Is(table) ? NetBoxExport.Read(table, problems)
            : table.Entries();
        return [.. ReadPreamble(header.Above, list, problems), .. hosts];
    }

    // A comment may also only describe the lines of a host list.
    private static bool IsCommentedHeader(TableHeader line) =>
        XcatTable.Is(line.Cells)
        || (
            IsHeader(line, isOnlyCandidate: false)
            && line.Rows(new ProblemList())
                .All(row =>
                    row.Count == line.Cells.Count
                    && !row.Exists(cell => cell.Value.Contains('=', StringComparison.Ordinal))
                )
        );

    private static List<TableHeader> Candidates(SourceText source) => [.. TableHeader.Candidates(source, ",;\t| ")];

    /// <summary>Whether the first line is clearly a header, whatever the rows look like.</summary>
    public static bool StartsWithHeader(SourceText source) =>
        Candidates(source)
            .Exists(line =>
                line.Above.Count == 0
                && IsHeader(line, isOnlyCandidate: false)
                && !line.Cells.Exists(cell => cell.Value.Contains(':', StringComparison.Ordinal))
            );

    // A line with two known headings wins over a first line with only one, which may be a title.
    private static TableHeader? FindHeader(List<TableHeader> candidates) =>
        candidates.Find(one => IsHeader(one, isOnlyCandidate: false));

    /// <summary>Such as <c>ip,rack</c> or <c>asset,location</c>, whose words and rows would otherwise become hosts.</summary>
    private static bool IsHeaderWithoutName(TableHeader line)
    {
        if (line.Cells.Count < 2 || line.Cells.Exists(cell => cell.Value.AsSpan().ContainsAny(".:=[")))
        {
            return false;
        }

        var known = line.Cells.Count(cell => HostColumn.Of(cell, 0).Kind is not (null or "host"));
        if (known > 1 || line.Above.Count > 0)
        {
            return known > 1;
        }

        // Unknown headings show only in that they have no numbers, while every row has some.
        var rows = line.Rows(new ProblemList()).Take(TableHeader.LineMax).ToList();
        return !line.Cells.Exists(HasDigit)
            && rows.Count > 0
            && (known > 0 || rows.TrueForAll(row => row.Count == line.Cells.Count && row.Exists(HasDigit)))
            && (known > 0 || line.Separator != ' ');

        static bool HasDigit(Located<string> cell) => cell.Value.Any(char.IsAsciiDigit);
    }

    private static bool IsHeader(TableHeader line, bool isOnlyCandidate)
    {
        var kinds = line.Cells.ConvertAll(cell => HostColumn.Of(cell, 0).Kind);
        var hasName = kinds.Exists(kind => kind is "name" or "host");
        if (hasName && kinds.OfType<string>().Count() > 1)
        {
            return true;
        }

        if (line.Cells is [var only] && only.Value.ToLowerInvariant() is "nodes" or "hosts" or "hostnames" or "servers")
        {
            return isOnlyCandidate;
        }

        // A host may be called "server": its line has an address, which a header does not. So may an attribute.
        var mayBeAttribute = line.Separator == ' ' && kinds is [null, "host"];
        return isOnlyCandidate
            && !mayBeAttribute
            && (hasName || (kinds[0] is null && kinds.Exists(kind => kind is "address" or "eid")))
            && !line.Cells.Exists(cell => cell.Value.AsSpan().ContainsAny(".:="));
    }

    private static IEnumerable<InventoryEntry> ReadPreamble(
        IEnumerable<Located<string>> lines,
        HostLines list,
        ProblemList problems
    )
    {
        foreach (var line in lines)
        {
            var key = line.Value.Split('=')[0].Trim(' ', '"');
            if (
                HostInventory.CommonKeys.Contains(key)
                && list.ReadLine(HostLines.Fields(line)) is { Name: null } settings
            )
            {
                yield return settings;
            }
            else if (key != "sep" && line.Value.Any(char.IsLetterOrDigit))
            {
                problems.Add(
                    line.At,
                    TopologyProblemCode.Ignored,
                    "ignored this line above the header",
                    "hosts below the header",
                    "move it if it is a host"
                );
            }
        }
    }
}
