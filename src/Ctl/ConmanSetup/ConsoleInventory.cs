using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.ConmanFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary>One row of a console inventory.</summary>
internal sealed record InventoryConsole(string Name, string Type, string Address, BmcLogin Login, string SerialOptions)
{
    public bool IsBmc => Type is "ipmi" or "ipmitool";

    /// <summary>FreeIPMI's workaround flags.</summary>
    public string[] Workarounds { get; init; } = [];
}

/// <summary>Reads a CSV file of consoles. Errors quote no cell, since a shifted column may hold a password.</summary>
internal static partial class ConsoleInventory
{
    private const int MaxErrors = 20;
    private const string UnclosedQuote = "a cell has an unclosed quote or a control character";
    private const int MaxConsoles = 1_000_000;
    private static readonly string[] Columns =
    [
        "name",
        "type",
        "address",
        "user",
        "password",
        "key",
        "cipher",
        "seropts",
        "workarounds",
    ];

    // The names that conman 0.2.7 knows. It takes later flags as numbers.
    private static readonly string[] Workarounds =
    [
        "authcap",
        "intel20",
        "supermicro20",
        "sun20",
        "opensesspriv",
        "integritycheckvalue",
        "solpayloadsize",
        "solport",
        "solstatus",
    ];

    /// <param name="passwords">Fills in the logins that rows leave out; null: logins are not needed.</param>
    /// <param name="note">Gets a line about input that is ignored.</param>
    /// <exception cref="RefusedException">A row is invalid.</exception>
    public static List<InventoryConsole> Load(string path, ConmanPasswords? passwords, Action<string>? note = null)
    {
        // A quote in a comment must not join the lines after it.
        var lines = ConmanText
            .Read(path)
            .Replace("\r\n", "\n", StringComparison.Ordinal)
            .Split('\n', '\r')
            .Select(line => TableHeader.IsComment(line) ? "" : line);
        var source = new SourceText(path, Encoding.UTF8.GetBytes(string.Join('\n', lines)));
        path = Printable.Of(path);
        var table = TableHeader
            .Candidates(source, ",;\t|")
            .FirstOrDefault(one => !Columns[..3].Except(ColumnsOf(one)).Any())
            ?? throw NoTable();
        var header = ColumnsOf(table);
        if (Array.Find(Columns, column => header.IndexOf(column) != header.LastIndexOf(column)) is { } twice)
        {
            throw RefusedException.Usage($"{path}:{LineOf(table.At)}: two columns are named {twice}; rename one");
        }

        if (header.Except([.. Columns, ""]).Take(16).ToList() is [_, ..] ignored)
        {
            note?.Invoke(
                $"{path}: ignored columns: {Printable.Of(string.Join(", ", ignored))}; the known ones are {string.Join(", ", Columns)}"
            );
        }

        if (
            table.Above.Find(line =>
                line.Value.Any(char.IsLetterOrDigit) && !line.Value.StartsWith("sep=", StringComparison.Ordinal)
            ) is
            { } title
        )
        {
            note?.Invoke($"{path}:{LineOf(title.At)}: ignored the text above the header");
        }

        var (consoles, errors, syntax) = (new List<InventoryConsole>(), new List<string>(), new ProblemList());
        var seen = new Dictionary<string, Place>(StringComparer.OrdinalIgnoreCase);
        foreach (var row in table.Rows(syntax).TakeWhile(_ => errors.Count <= MaxErrors))
        {
            if (Add(row) is { } error)
            {
                errors.Add($"{path}:{LineOf(row[0].At)}: {error}");
            }
        }

        errors.AddRange(syntax.InOrderOfText().Select(problem => $"{path}:{problem.Line}: {UnclosedQuote}"));
        return errors.Count > 0
                ? throw RefusedException.Usage(
                    string.Join("\n  ", errors.Take(MaxErrors)) + (errors.Count > MaxErrors ? "\n  and more" : "")
                )
            : consoles.Count > 0 ? consoles
            : throw NoTable();

        string? Add(List<Located<string>> row)
        {
            if (Array.Exists(Columns, column => Cell(column).Any(char.IsControl)))
            {
                return UnclosedQuote;
            }

            if (
                row.Where((cell, at) => cell.Value.Length > 0 && string.IsNullOrEmpty(header.ElementAtOrDefault(at)))
                    .Any()
            )
            {
                return "more cells than columns; put quotes around a cell that contains the separator";
            }

            try
            {
                return HostRange
                    .ExpandRow([Cell("name"), Cell("address")], MaxConsoles - consoles.Count)
                    .Select(host =>
                    {
                        var console = ConsoleOf(host[0], host[1], Cell, passwords);
                        consoles.Add(console);
                        return DeviceError(console)
                            ?? (console.IsBmc && passwords is not null ? LoginError(console) : null)
                            ?? Repeat("name", console.Name)
                            ?? Repeat("address", console.Address);
                    })
                    .FirstOrDefault(error => error is not null);
            }
            catch (FormatException error)
            {
                return error.Message;
            }

            string Cell(string column) => row.ElementAtOrDefault(header.IndexOf(column))?.Value ?? "";

            string? Repeat(string column, string value) =>
                $"{column} {value}" is var key && seen.TryAdd(key, row[0].At)
                    ? null
                    : $"the same {column} is on line {LineOf(seen[key])}";
        }

        int LineOf(Place at) => source.Locate(at.Offset).Line;

        RefusedException NoTable() =>
            RefusedException.Usage(
                $"{path}: expected the header name,type,address within {TableHeader.LineMax} lines, and at least one console.\n  the optional columns are {string.Join(", ", Columns[3..])}"
            );
    }

    /// <summary>Whether conman.pswd can hold the value unchanged.</summary>
    public static bool FitsPasswordFile(string value) =>
        value == value.Trim() && !value.Contains(':', StringComparison.Ordinal);

    /// <summary>Whether a path needs no escaping in conman.conf or a systemd unit.</summary>
    public static bool IsPlainPath(string path) => PlainPath().IsMatch(path) && Path.GetFullPath(path) == path;

    /// <summary>The headings in lower case. Another common heading stands in for a column that is missing.</summary>
    private static List<string> ColumnsOf(TableHeader table)
    {
        var headings = table.Cells.ConvertAll(cell => cell.Value.Trim().ToLowerInvariant());
        return headings.ConvertAll(heading =>
            string.Concat(heading.Where(char.IsLetterOrDigit)) switch
            {
                "node" or "nodename" or "hostname" => "name",
                "bmc" or "bmcip" or "bmcaddress" => "address",
                "username" => "user",
                "workaround" or "workaroundflags" => "workarounds",
                _ => null,
            }
                is { } column
            && !headings.Contains(column)
                ? column
                : heading
        );
    }

    private static InventoryConsole ConsoleOf(
        string name,
        string address,
        Func<string, string> cell,
        ConmanPasswords? passwords
    )
    {
        var login = new BmcLogin(cell("user"), cell("password"), cell("key")) { Cipher = cell("cipher") };
        var console = new InventoryConsole(name, cell("type").ToLowerInvariant(), address, login, cell("seropts"))
        {
            Workarounds = cell("workarounds")
                .ToLowerInvariant()
                .Split([' ', ',', ';'], StringSplitOptions.RemoveEmptyEntries),
        };
        return console.IsBmc && login.Password.Length == 0 && passwords?.Find(address, login.User) is { } found
            ? console with
            {
                Login = found with { Cipher = login.Cipher, Key = login.Key.Length > 0 ? login.Key : found.Key },
            }
            : console;
    }

    private static string? DeviceError(InventoryConsole console) =>
        console.Type switch
        {
            _ when console.Name.Length > 128 || !Word().IsMatch(console.Name) =>
                "name takes up to 128 letters, digits, dots, hyphens and underscores",
            not ("ipmi" or "ipmitool" or "telnet" or "serial") => "type must be ipmi, ipmitool, telnet or serial",
            "ipmi" or "ipmitool" when !IsHost(console.Address) => "address must be the BMC's host name or IPv4 address",
            "telnet"
                when !(
                    console.Address.Split(':') is [var host, [>= '1' and <= '9', ..] port]
                    && IsHost(host)
                    && port.All(char.IsAsciiDigit)
                    && ushort.TryParse(port, out _)
                ) => "address must be HOST:PORT; conman has no IPv6",
            "serial"
                when !console.Address.StartsWith("/dev/", StringComparison.Ordinal) || !IsPlainPath(console.Address) =>
                "address must be a device below /dev",
            "serial" when console.SerialOptions.Length > 0 && !ConmanValues.IsExactSerial(console.SerialOptions) =>
                "seropts must look like 115200 or \"115200,8n1\", with a standard speed up to 460800",
            not "serial" when console.SerialOptions.Length > 0 => "seropts applies only to the type serial",
            "telnet" or "serial" when console.Login != BmcLogin.None =>
                "user, password, key and cipher apply only to BMCs",
            not "ipmi" when console.Workarounds.Length > 0 => "workarounds apply only to the type ipmi",
            _ when !console.Workarounds.All(flag => Workarounds.Contains(flag) || FlagMask().IsMatch(flag)) =>
                $"workarounds takes {string.Join(", ", Workarounds)} or a mask such as 0x40",
            _ => null,
        };

    private static string? LoginError(InventoryConsole console) =>
        console.Login switch
        {
            { User: "" } or { Password: "" } =>
                "the BMC has no login; fill in user and password, or give --passwords FILE",

            // ipmitool.exp evaluates the user as Tcl.
            { User: var user } when user.Length > 16 || !Word().IsMatch(user) =>
                "user takes up to 16 letters, digits, dots, hyphens and underscores",
            var login
                when Encoding.UTF8.GetByteCount(login.Password) > 20 || ConmanValues.Bytes(login.Key).Length > 20 =>
                "IPMI allows 20 bytes for a password or key",
            var login when (login.Password + login.Key).Contains('\uFFFD', StringComparison.Ordinal) =>
                "the password or key is not valid UTF-8",
            {
                Cipher: not (
                    ""
                    or "0"
                    or "1"
                    or "2"
                    or "3"
                    or "6"
                    or "7"
                    or "8"
                    or "11"
                    or "12"
                    or "15"
                    or "16"
                    or "17"
                )
            } => "cipher must be a suite that FreeIPMI supports, such as 3 or 17",
            _ when console.Type == "ipmi" => null,
            { Key.Length: > 0 } or { Cipher.Length: > 0 } =>
                "ipmitool.exp takes no cipher, and would put a key on a command line; use the type ipmi",
            { Password: var password } when password[0] == '-' || !FitsPasswordFile(password) =>
                "ipmitool.exp cannot use a password with a colon, outer blanks or a leading hyphen; use the type ipmi",
            _ => null,
        };

    private static bool IsHost(string host) =>
        Word().IsMatch(host)
        && (
            host.Any(char.IsAsciiLetter)
            || (System.Net.IPAddress.TryParse(host, out var address) && address.ToString() == host)
        );

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9._-]{0,252}\z")]
    private static partial Regex Word();

    [GeneratedRegex(@"^0x[0-9a-f]{1,8}\z")]
    private static partial Regex FlagMask();

    [GeneratedRegex(@"^/[A-Za-z0-9/._:+@-]{0,511}\z")]
    private static partial Regex PlainPath();
}
