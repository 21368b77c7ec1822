using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.ConmanFiles;
using nietras.SeparatedValues;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary>One row of a console inventory.</summary>
internal sealed record InventoryConsole(string Name, string Type, string Address, BmcLogin Login, string SerialOptions)
{
    public bool IsBmc => Type is "ipmi" or "ipmitool";
}

/// <summary>Reads a CSV file of consoles. Errors quote no cell, since a shifted column may hold a password.</summary>
internal static partial class ConsoleInventory
{
    private const int MaxErrors = 20;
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
    ];

    /// <param name="passwords">Fills in the logins that rows leave out; null: logins are not needed.</param>
    /// <exception cref="RefusedException">A row is invalid.</exception>
    public static List<InventoryConsole> Load(string path, ConmanPasswords? passwords)
    {
        var rows = Rows(ConmanText.Read(path));
        path = Printable.Of(path);
        var header = rows.FirstOrDefault().Cells?.Select(cell => cell.ToLowerInvariant()).ToList() ?? [];
        if (
            rows.Count < 2
            || Columns[..3].Except(header).Any()
            || header.Intersect(Columns).Count() != header.Count(name => name.Length > 0)
        )
        {
            throw RefusedException.Usage(
                $"{path}: expected the header name,type,address and at least one console.\n  the optional columns are {string.Join(", ", Columns[3..])}"
            );
        }

        var (consoles, errors) = (new List<InventoryConsole>(), new List<string>());
        var seen = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var (line, cells) in rows.Skip(1))
        {
            var login = new BmcLogin(Cell("user"), Cell("password"), Cell("key")) { Cipher = Cell("cipher") };
            var console = new InventoryConsole(
                Cell("name"),
                Cell("type").ToLowerInvariant(),
                Cell("address"),
                login,
                Cell("seropts")
            );
            if (
                console.IsBmc
                && login.Password.Length == 0
                && passwords?.Find(console.Address, login.User) is { } found
            )
            {
                console = console with
                {
                    Login = found with { Cipher = login.Cipher, Key = login.Key.Length > 0 ? login.Key : found.Key },
                };
            }

            var error =
                cells.Any(cell => cell.Any(char.IsControl)) ? "a cell has an unclosed quote or a control character"
                : cells
                    .Where((cell, at) => cell.Length > 0 && string.IsNullOrEmpty(header.ElementAtOrDefault(at)))
                    .Any()
                    ? "more cells than columns; put quotes around a cell that contains the separator"
                : DeviceError(console)
                    ?? (console.IsBmc && passwords is not null ? LoginError(console) : null)
                    ?? Repeat("name")
                    ?? Repeat("address");
            consoles.Add(console);
            if (error is not null)
            {
                errors.Add($"{path}:{line}: {error}");
            }

            string Cell(string column) => cells.ElementAtOrDefault(header.IndexOf(column)) ?? "";

            string? Repeat(string column) =>
                $"{column} {Cell(column)}" is var key && seen.TryAdd(key, line)
                    ? null
                    : $"the same {column} is on line {seen[key]}";
        }

        return errors.Count == 0
            ? consoles
            : throw RefusedException.Usage(
                string.Join("\n  ", errors.Take(MaxErrors))
                    + (errors.Count > MaxErrors ? $"\n  and {errors.Count - MaxErrors} more" : "")
            );
    }

    /// <summary>Whether conman.pswd can hold the value unchanged.</summary>
    public static bool FitsPasswordFile(string value) =>
        value == value.Trim() && !value.Contains(':', StringComparison.Ordinal);

    /// <summary>Whether a path needs no escaping in conman.conf or a systemd unit.</summary>
    public static bool IsPlainPath(string path) => PlainPath().IsMatch(path) && Path.GetFullPath(path) == path;

    private static List<(int Line, string[] Cells)> Rows(string text)
    {
        var lines = text.ReplaceLineEndings("\n")
            .Split('\n')
            .Select(line => line.Trim() is [] or ['#', ..] ? "" : line.TrimEnd())
            .ToList();
        var separator = lines.Find(line => line.Length > 0)?.FirstOrDefault(c => c is ',' or ';' or '\t', ',') ?? ',';

        // The final line break puts a control character into a cell whose quote is never closed.
        using var reader = Sep.New(separator)
            .Reader(options => options with { HasHeader = false, DisableColCountCheck = true })
            .FromText(string.Join('\n', lines) + "\n");
        var rows = new List<(int, string[])>();
        while (reader.MoveNext())
        {
            var cells = Array.ConvertAll(reader.Current[..].ToStringsArray(), Unquote);
            if (cells.Any(cell => cell.Length > 0))
            {
                rows.Add((reader.Current.LineNumberFrom, cells));
            }
        }

        return rows;
    }

    // Blanks inside the quotes stay: they may be part of a password.
    private static string Unquote(string cell) =>
        cell.Trim(' ', '\t') switch
        {
            ['"', .. var inner, '"'] => inner.Replace("\"\"", "\"", StringComparison.Ordinal),
            var plain => plain,
        };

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

    [GeneratedRegex(@"^/[A-Za-z0-9/._:+@-]{0,511}\z")]
    private static partial Regex PlainPath();
}
