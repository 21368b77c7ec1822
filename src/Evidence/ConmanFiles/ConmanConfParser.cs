using System.Globalization;

namespace ClusterRas.Evidence.ConmanFiles;

/// <summary>Applies directives in order: SERVER and GLOBAL values affect only the consoles after them.</summary>
internal sealed class ConmanConfParser
{
    private const int MaxStringLength = 1023;
    private static readonly string[] Switches = ["coredump", "keepalive", "loopback", "tcpwrappers"];
    private static readonly string[] Numbers = ["nofile", "port", "timestamp"];
    private static readonly string[] ServerKeys =
    [
        .. Switches,
        .. Numbers,
        "coredumpdir",
        "execpath",
        "logdir",
        "logfile",
        "pidfile",
        "resetcmd",
        "syslog",
    ];
    private static readonly string[] GlobalKeys = ["log", "logopts", "seropts", "ipmiopts", "testopts"];
    private static readonly string[] ConsoleKeys = ["name", "dev", .. GlobalKeys];

    private readonly List<ConmanConsole> consoles = [];
    private readonly List<ConmanProblem> problems = [];
    private int line;
    private int port = ConmanConf.DefaultPort;
    private bool? isLoopback;

    // conmand's working directory when it runs as a service.
    private string logDirectory = "/";
    private string log = "";
    private BmcLogin login = BmcLogin.None;

    public ConmanConf Parse(string text)
    {
        foreach (var tokens in ConmanLexer.Directives(text))
        {
            line = tokens.Peek().Line;
            try
            {
                Action<Queue<ConmanToken>> apply = Keyword(tokens.Dequeue()) switch
                {
                    "server" => Server,
                    "global" => Global,
                    "console" => Console,
                    _ => throw new FormatException("expected SERVER, GLOBAL or CONSOLE"),
                };
                apply(tokens);
            }
            catch (FormatException error)
            {
                problems.Add(new(line, IsError: true, error.Message));
            }
        }

        return new ConmanConf(port, isLoopback, consoles, problems);
    }

    private void Server(Queue<ConmanToken> tokens)
    {
        foreach (var (key, value) in Settings(tokens, ServerKeys))
        {
            switch (key)
            {
                case "port":
                    port =
                        ushort.TryParse(value, CultureInfo.InvariantCulture, out var number) && number > 0
                            ? number
                            : throw new FormatException("port must be from 1 to 65535");
                    break;
                case "loopback":
                    isLoopback = value.Equals("on", StringComparison.OrdinalIgnoreCase);
                    break;
                case "logdir":
                    logDirectory = Path.Combine("/", value);
                    break;
                case "logfile" when value is "debug" or "info" or "notice" or "warning" or "error":
                    Warn($"logfile names a file, not a priority; write logfile=\"conmand.log,{value}\"");
                    break;
            }
        }
    }

    private void Global(Queue<ConmanToken> tokens)
    {
        foreach (var (key, value) in Settings(tokens, GlobalKeys))
        {
            if (key == "ipmiopts")
            {
                login = ConmanValues.ApplyIpmiOptions(login, value);
            }
            else if (key == "log")
            {
                log =
                    value.Length == 0
                    || value.Contains("%N", StringComparison.Ordinal)
                    || value.Contains("%D", StringComparison.Ordinal)
                        ? value
                        : throw new FormatException("a GLOBAL log must contain %N or %D");
            }
        }
    }

    private void Console(Queue<ConmanToken> tokens)
    {
        var start = line;
        var values = new Dictionary<string, string>
        {
            ["name"] = "",
            ["dev"] = "",
            ["ipmiopts"] = "",
            ["log"] = log,
        };
        foreach (var (key, value) in Settings(tokens, ConsoleKeys))
        {
            values[key] = value;
        }

        if (string.IsNullOrWhiteSpace(values["name"]) || string.IsNullOrWhiteSpace(values["dev"]))
        {
            throw new FormatException("a CONSOLE needs name=\"...\" and dev=\"...\"");
        }

        var console = ConmanValues.Console(values["name"], values["dev"], start);
        if (console.Login.HasSecret)
        {
            Warn("the password in dev shows in the process list; move it to /etc/conman.pswd");
        }

        consoles.Add(
            console with
            {
                LogPath = string.IsNullOrWhiteSpace(values["log"])
                    ? null
                    : ConmanValues.ExpandLog(Path.Combine(logDirectory, values["log"]), console),
                Login =
                    console.Kind == ConmanDeviceKind.Ipmi || console.RedfishBmc is not null
                        ? ConmanValues.ApplyIpmiOptions(login, values["ipmiopts"])
                        : console.Login,
            }
        );
    }

    // Lazy, because conmand keeps the SERVER and GLOBAL settings that precede an error.
    private IEnumerable<(string Key, string Value)> Settings(Queue<ConmanToken> tokens, string[] keys)
    {
        while (tokens.TryDequeue(out var token))
        {
            line = token.Line;
            var key = Keyword(token);
            if (!keys.Contains(key))
            {
                throw new FormatException(
                    token.Text == "\\"
                        ? "a backslash must be the last character of its line"
                        : $"column {token.Column}: expected one of {string.Join(", ", keys)}; values need quotes"
                );
            }

            if (
                !tokens.TryDequeue(out var equals)
                || equals is not { Kind: ConmanTokenKind.Symbol, Text: "=" }
                || !tokens.TryDequeue(out var value)
            )
            {
                throw new FormatException($"expected {key}=VALUE");
            }

            CheckValue(key, value);
            if (key == "timestamp" && tokens.TryPeek(out var unit) && Keyword(unit) is "m" or "h" or "d")
            {
                tokens.Dequeue();
            }

            yield return (key, value.Text[..Math.Min(value.Text.Length, MaxStringLength)]);
        }
    }

    private void CheckValue(string key, ConmanToken value)
    {
        var word = Keyword(value);
        var isReserved =
            word is "on" or "off" or "server" or "global" or "console"
            || ServerKeys.Contains(word)
            || ConsoleKeys.Contains(word);
        var (isValid, expected) =
            Switches.Contains(key) ? (word is "on" or "off", "on or off, without quotes")
            : Numbers.Contains(key) ? (value.Kind == ConmanTokenKind.Number, "a number, without quotes")
            : (
                value.Kind is ConmanTokenKind.Quoted or ConmanTokenKind.Word && !isReserved,
                "a string in matching quotes"
            );
        if (!isValid)
        {
            throw new FormatException($"{key} must be {expected}");
        }

        if (value.Text.Length > MaxStringLength)
        {
            Warn($"conmand cuts {key} to {MaxStringLength} bytes");
        }

        if (key == "seropts" && !ConmanValues.IsExactSerial(value.Text))
        {
            Warn("seropts should look like \"115200,8n1\"; conmand rounds an unknown speed down");
        }
    }

    private void Warn(string message) => problems.Add(new(line, IsError: false, message));

    private static string Keyword(ConmanToken token) =>
        token.Kind == ConmanTokenKind.Word ? token.Text.ToLowerInvariant() : "";
}
