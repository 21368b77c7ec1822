using System.Net;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Turns the rows of a table into hosts. The reader of an export first removes what is not meant as one.</summary>
internal sealed class HostRows
{
    private readonly ProblemList problems;

    // The columns by which an export's reader has chosen rows.
    private readonly HashSet<int> consulted = [];

    public HostRows(TableHeader header, ProblemList problems)
    {
        this.problems = problems;
        Header = header.Cells;
        Rows =
        [
            .. header.Rows(problems).Select(row => row.ConvertAll(cell => cell with { Value = cell.Value.Trim() })),
        ];
        if (header.Separator == ' ' && AlignedColumns.Read(Header, Rows) is [var headings, .. var rows])
        {
            (Header, Rows) = (headings, rows);
        }
    }

    public List<Located<string>> Header { get; }

    public List<List<Located<string>>> Rows { get; }

    /// <summary>The row's cell under the first of these headings; null if there is none, or it is empty.</summary>
    public Located<string>? Cell(List<Located<string>> row, params string[] headings)
    {
        var index = IndexOf(headings);
        consulted.Add(index);
        return CellAt(row, index);
    }

    public bool Has(params string[] headings) => IndexOf(headings) >= 0;

    /// <summary>Removes rows, and reports them by their names.</summary>
    public void Skip(string what, Predicate<List<Located<string>>> isSkipped, string advice)
    {
        var names = Rows.FindAll(isSkipped)
            .Select(row => Cell(row, "name", "node") ?? row.First(cell => cell.Value.Length > 0));
        problems.Ignored(what, names, "only this cluster's nodes", advice);
        Rows.RemoveAll(isSkipped);
    }

    /// <param name="isExport">From a database: ID is its key, and a row may lack an address.</param>
    public List<InventoryEntry> Entries(bool isExport = false)
    {
        var columns = Columns(isExport);
        HostNotes.Add(
            problems,
            TopologyProblemCode.Address,
            "these ports look like a switch's or another service's",
            columns
                .Where(column => column.Kind == "port")
                .SelectMany(column => Rows.Select(row => CellAt(row, column.Index)))
                .OfType<Located<string>>()
                .Where(cell => BareWords.IsSystemPort(cell.Value)),
            "rasd's port, such as 7400",
            "rename the column; if they are rasd's, write ADDRESS:PORT"
        );
        var needsAddress = !isExport && columns.Exists(column => column.Kind is "address" or "eid");
        return [.. Rows.Select(row => ReadRow(row, columns, needsAddress)).OfType<InventoryEntry>()];
    }

    private int IndexOf(string[] headings) =>
        Header.FindIndex(cell => headings.Contains(cell.Value.Trim(), StringComparer.OrdinalIgnoreCase));

    private static Located<string>? CellAt(List<Located<string>> row, int index) =>
        row.ElementAtOrDefault(index) is { Value: not ("" or "-" or "--" or "—" or "<none>" or "N/A") } cell
            ? cell
            : null;

    private InventoryEntry? ReadRow(List<Located<string>> row, List<HostColumn> columns, bool needsAddress)
    {
        var cells = columns
            .Where(column => CellAt(row, column.Index) is not null)
            .ToLookup(column => column.Kind!, column => row[column.Index]);
        if (row.Skip(Header.Count).FirstOrDefault(cell => cell.Value.Length > 0) is { } extra)
        {
            problems.Add(
                extra.At,
                TopologyProblemCode.UnknownMember,
                "this row has more cells than the header",
                "one cell per column",
                "quote cells that contain the separator, or add a heading"
            );
            return null;
        }

        if (cells["name"].FirstOrDefault() is not { } name)
        {
            return Refuse("this row has no name", "a node name in every row");
        }

        if (needsAddress && !cells.Contains("address") && !cells.Contains("eid"))
        {
            return Refuse("this row has no address or eid", "at least one in every row");
        }

        // Rocks and Stacki print "HOST:".
        var entry = new InventoryEntry(name with { Value = name.Value.TrimEnd(':') });
        entry.Eids.AddRange(cells["eid"].SelectMany(InventoryEntry.Items));
        var addresses = IsDualStack(columns) ? cells["address"].Take(1) : cells["address"];
        entry.Addresses.AddRange(addresses.SelectMany(InventoryEntry.Items).Select(WithoutPrefixLength));
        var switches = columns
            .Where(column => column.Kind == "switch")
            .Select(column => row.ElementAtOrDefault(column.Index)?.Value);
        foreach (var key in HostInventory.NodeKeys)
        {
            var values =
                key == "switch"
                    ? cells[key].Take(1).Select(first => first with { Value = string.Join(',', switches).TrimEnd(',') })
                    : cells[key];
            entry.Settings.AddRange(values.Select(value => (value with { Value = key }, value)));
        }

        return entry;

        InventoryEntry? Refuse(string found, string expected)
        {
            problems.Add(
                row[0].At,
                TopologyProblemCode.MissingMember,
                found,
                expected,
                "fill it in, or remove the row"
            );
            return null;
        }
    }

    /// <summary>10.0.0.1/24 is a host's address. 10.0.0.0/24 is a network, and stays to be refused.</summary>
    private static Located<string> WithoutPrefixLength(Located<string> address)
    {
        if (
            address.Value.Split('/') is not [var host, var text]
            || !IPAddress.TryParse(host, out var ip)
            || !byte.TryParse(text, out var length)
        )
        {
            return address;
        }

        var bytes = ip.GetAddressBytes();
        var hostBits = (bytes.Length * 8) - length;
        var value = new System.Numerics.BigInteger(bytes, isUnsigned: true, isBigEndian: true);
        var isHost = hostBits is 0 or 1 || (hostBits > 1 && value >> hostBits << hostBits != value);
        return isHost ? address with { Value = host } : address;
    }

    /// <summary>Whether the address columns are one interface's IPv4 and IPv6 addresses. Rails are numbered.</summary>
    private bool IsDualStack(List<HostColumn> columns) =>
        columns.FindAll(column => column.Kind == "address") is [_, _, ..] addresses
        && addresses.TrueForAll(column => column.Number == "")
        && addresses.Exists(column => FamilyOrder(column) != 0);

    private int FamilyOrder(HostColumn column) =>
        Header[column.Index].Value.ToLowerInvariant() switch
        {
            var text when text.Contains("ipv4", StringComparison.Ordinal) => -1,
            var text when text.Contains("ipv6", StringComparison.Ordinal) => 1,
            _ => 0,
        };

    private List<HostColumn> Columns(bool isExport)
    {
        var all = Header.Select(HostColumn.Of).ToList();
        var name = all.Find(column => column.Kind == "name")
            ?? all.Find(column => column.Kind == "host")
            ?? all.Find(column => column.Kind is null && Header[column.Index].Value.Any(char.IsLetter))
            ?? all[0];
        var qualified = all.FindAll(column => column.Kind == "network");
        var host =
            all.Exists(column => column.Kind == "address") ? null
            : qualified is [var only] ? only
            : qualified.FindAll(IsInternal) is [var inner] ? inner
            : all.FindLast(column => column.Kind == "host" && column != name);
        var isForeign = all.Exists(column => column.Kind is null && column != name);
        var used = all.Select(column =>
                column.Kind switch
                {
                    _ when column == name => column with { Kind = "name" },
                    _ when column == host => column with { Kind = "address" },
                    "name" or "host" or "network" => column with { Kind = null },
                    "id" when isExport || (isForeign && !HasNodeIds(column)) => column with { Kind = null },
                    _ => column,
                }
            )
            .ToLookup(column => column.Kind is not null);
        List<HostColumn> columns =
        [
            .. used[true].OrderBy(column => column.Number, StringComparer.Ordinal).ThenBy(FamilyOrder),
        ];
        var expected = $"name, address, eid, {string.Join(", ", HostInventory.NodeKeys)}";
        var unused = used[false].Where(column => !consulted.Contains(column.Index));
        problems.Ignored("columns", Headings(unused), expected, "rename a column to use it");
        problems.Assumed(
            "took the node names from the column",
            Headings(name.Kind is "name" or "host" ? [] : [name]),
            "a column called name",
            "if that is wrong, rename the right one"
        );
        problems.Assumed(
            "took each node's address from the first filled column of",
            Headings(
                IsDualStack(columns) ? columns.Where(column => column.Kind == "address")
                : host is null ? []
                : [host]
            ),
            "one column called address",
            "for two rails, call the columns address0 and address1"
        );
        return columns;
    }

    private bool IsInternal(HostColumn column) =>
        Header[column.Index].Value is var heading
        && (
            heading.StartsWith("internal", StringComparison.OrdinalIgnoreCase)
            || heading.StartsWith("private", StringComparison.OrdinalIgnoreCase)
        );

    private bool HasNodeIds(HostColumn column) =>
        Rows.Select(row => CellAt(row, column.Index))
            .All(cell =>
                cell is null
                || new SettingValues(new()).NumberOf("id", cell, TopologyProblemCode.NodeId)?.Value
                    < Limits.NodeCountMax
            );

    private IEnumerable<Located<string>> Headings(IEnumerable<HostColumn> columns) =>
        columns.Select(column => Header[column.Index]).Where(cell => cell.Value.Length > 0);
}
