using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Maps;

/// <summary>Parses a table with a header: a spreadsheet export, or columns aligned with spaces.</summary>
internal static class HostTable
{
    /// <summary>The table's hosts; null if the text has no header.</summary>
    public static List<InventoryEntry>? Read(SourceText source, HostLines list, ProblemList problems)
    {
        var candidates = Candidates(source);
        var header =
            FindHeader(candidates)
            ?? candidates.Find(one => one.Above.Count == 0 && IsHeader(one.Cells, isOnlyCandidate: true));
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

        var rows = header.Rows(problems).Select(row => row.ConvertAll(cell => cell with { Value = cell.Value.Trim() }));
        return [.. ReadPreamble(header.Above, list, problems), .. ReadRows(header.Cells, rows, problems)];
    }

    private static List<TableHeader> Candidates(SourceText source) => [.. TableHeader.Candidates(source, ",;\t| ")];

    // A line with two known headings wins over a first line with only one, which may be a title.
    private static TableHeader? FindHeader(List<TableHeader> candidates) =>
        candidates.Find(one => IsHeader(one.Cells, isOnlyCandidate: false));

    /// <summary>Such as <c>ip,rack</c> or <c>asset,location</c>, whose words and rows would otherwise become hosts.</summary>
    private static bool IsHeaderWithoutName(TableHeader line)
    {
        if (line.Cells.Count < 2 || line.Cells.Exists(cell => cell.Value.AsSpan().ContainsAny(".:=[")))
        {
            return false;
        }

        var known = line.Cells.Count(cell => Column.Of(cell, 0).Kind is not null);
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

        static bool HasDigit(Said<string> cell) => cell.Value.Any(char.IsAsciiDigit);
    }

    private static bool IsHeader(List<Said<string>> cells, bool isOnlyCandidate)
    {
        var kinds = cells.ConvertAll(cell => Column.Of(cell, 0).Kind);
        // A host may be called "server": its line has an address, which a header does not.
        var hasName = kinds.Exists(kind => kind is "name" or "host");
        return (hasName && kinds.OfType<string>().Count() > 1)
            || (
                isOnlyCandidate
                && (hasName || (kinds[0] is null && kinds.Exists(kind => kind is "address" or "eid")))
                && !cells.Exists(cell => cell.Value.AsSpan().ContainsAny(".:="))
            );
    }

    private static IEnumerable<InventoryEntry> ReadPreamble(
        IEnumerable<Said<string>> lines,
        HostLines list,
        ProblemList problems
    )
    {
        foreach (var line in lines)
        {
            var key = line.Value.Split('=')[0].Trim(' ', '"');
            if (Inventory.CommonKeys.Contains(key) && list.ReadLine(HostLines.Fields(line)) is { Name: null } settings)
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

    private static IEnumerable<InventoryEntry> ReadRows(
        List<Said<string>> header,
        IEnumerable<List<Said<string>>> rows,
        ProblemList problems
    )
    {
        var columns = ColumnsOf(header, problems);
        foreach (var row in rows)
        {
            var cells = columns
                .Where(column => column.Index < row.Count && row[column.Index].Value is not ("" or "-"))
                .ToLookup(column => column.Kind!, column => row[column.Index]);
            if (row.Skip(header.Count).FirstOrDefault(cell => cell.Value.Length > 0) is { } extra)
            {
                problems.Add(
                    extra.At,
                    TopologyProblemCode.UnknownMember,
                    "this row has more cells than the header",
                    "one cell per column",
                    "quote cells that contain the separator, or add a heading"
                );
            }
            else if (
                cells.Contains("name")
                && !cells.Contains("address")
                && !cells.Contains("eid")
                && columns.Exists(column => column.Kind is "address" or "eid")
            )
            {
                problems.Add(
                    row[0].At,
                    TopologyProblemCode.MissingMember,
                    "this row has no address or eid",
                    "at least one in every row",
                    "fill it in, or remove the row"
                );
            }
            else if (cells["name"].FirstOrDefault() is { } name)
            {
                var switches = columns
                    .Where(column => column.Kind == "switch")
                    .Select(column => row.ElementAtOrDefault(column.Index)?.Value);
                yield return EntryOf(name, cells, switches);
            }
            else
            {
                problems.Add(
                    row[0].At,
                    TopologyProblemCode.MissingMember,
                    "this row has no name",
                    "a node name in every row",
                    "fill it in, or remove the row"
                );
            }
        }
    }

    private static InventoryEntry EntryOf(
        Said<string> name,
        ILookup<string, Said<string>> cells,
        IEnumerable<string?> switches
    )
    {
        var entry = new InventoryEntry(name);
        entry.Eids.AddRange(cells["eid"].SelectMany(InventoryEntry.Items));
        entry.Addresses.AddRange(cells["address"].SelectMany(InventoryEntry.Items));
        foreach (var key in Inventory.NodeKeys)
        {
            var values =
                key == "switch"
                    ? cells[key].Take(1).Select(first => first with { Value = string.Join(',', switches).TrimEnd(',') })
                    : cells[key];
            entry.Settings.AddRange(values.Select(value => (value with { Value = key }, value)));
        }

        return entry;
    }

    private static List<Column> ColumnsOf(List<Said<string>> header, ProblemList problems)
    {
        var all = header.Select(Column.Of).ToList();
        var name =
            all.Find(column => column.Kind == "name")
            ?? all.Find(column => column.Kind == "host")
            ?? all.Find(column => column.Kind is null && header[column.Index].Value.Any(char.IsLetter))
            ?? all[0];
        var qualified = all.FindAll(column => column.Kind == "network");
        var host =
            all.Exists(column => column.Kind == "address") ? null
            : qualified is [var only] ? only
            : all.FindLast(column => column.Kind == "host" && column != name);
        var used = all.Select(column =>
                column == name ? column with { Kind = "name" }
                : column == host ? column with { Kind = "address" }
                : column.Kind is "name" or "host" or "network" ? column with { Kind = null }
                : column
            )
            .ToLookup(column => column.Kind is not null);
        if (
            used[false].Select(column => header[column.Index]).Where(cell => cell.Value.Length > 0).ToList()
            is [var first, ..] ignored
        )
        {
            problems.Add(
                first.At,
                TopologyProblemCode.Ignored,
                $"ignored columns: {string.Join(", ", ignored.Take(16).Select(cell => Spelling.Shown(cell.Value)))}",
                $"name, address, eid, {string.Join(", ", Inventory.NodeKeys)}",
                "rename a column to use it"
            );
        }

        return [.. used[true].OrderBy(column => column.Number, StringComparer.Ordinal)];
    }

    /// <param name="Kind">What the column holds; null if unknown.</param>
    /// <param name="Number">The digits of a heading such as eid1, which order the columns of one kind.</param>
    private sealed record Column(int Index, string? Kind, string Number)
    {
        public static Column Of(Said<string> heading, int index)
        {
            var text = heading
                .Value.Trim()
                .ToLowerInvariant()
                .Replace("ipv4", "ip", StringComparison.Ordinal)
                .Replace("ipv6", "ip", StringComparison.Ordinal);
            var number = string.Concat(text.Where(char.IsAsciiDigit));
            var letters = string.Concat(text.Where(letter => char.IsLetter(letter) || letter is '=' or ',' or ';'))
                .Replace("die", "", StringComparison.Ordinal);
            var kind = letters switch
            {
                _ when number.Length > 1 => null,
                "ip地址" or "地址" => "address",
                "address"
                or "addresses"
                or "addr"
                or "ip"
                or "ips"
                or "ipaddr"
                or "ipaddress"
                or "ipaddresses"
                or "grpc" => "address",
                "eid" or "eids" => "eid",
                "switch" => "switch",
                // "node1" is a host, not a heading.
                _ when number.Length > 0 => null,
                "name" or "node" or "nodename" or "节点" or "节点名" or "节点名称" => "name",
                "host" or "hostname" or "fqdn" or "server" or "servername" or "主机名" => "host",
                "id" or "nodeid" => "id",
                "cna" or "rack" or "port" or "labels" => letters,
                "panicms" => "panic_ms",
                "kernelrebootms" => "kernel_reboot_ms",
                // "Mgmt IP" is used if it is the only address; a BMC's address is not the node's.
                _ when text.Split(' ', '_')
                        is [
                            not ("bmc" or "ibmc" or "ipmi" or "ilo" or "idrac" or "mac" or "gateway"),
                            "ip"
                            or "address",
                            ..,
                        ] => "network",
                _ => null,
            };
            return new Column(index, kind, number);
        }
    }
}
