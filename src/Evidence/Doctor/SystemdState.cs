using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.Doctor;

/// <summary>Unit states and systemd's own settings.</summary>
internal sealed partial class SystemdState(Machine machine)
{
    private static readonly string[] Directories =
    [
        "/etc/systemd",
        "/run/systemd",
        "/usr/local/lib/systemd",
        "/usr/lib/systemd",
        "/lib/systemd",
    ];

    private HostFiles Files => machine.Files;

    /// <summary>Null if systemd's state is not available.</summary>
    public bool? IsActive(string unit)
    {
        if (machine.IsLive && Files.Exists("/run/systemd/system"))
        {
            return machine.Programs.Run("systemctl", "is-active", unit) is { Out.Length: > 0 } state
                ? state.ExitCode == 0
                : null;
        }

        return Files.Exists("/run/systemd/units")
            ? Files.List("/run/systemd/units", $"invocation:{unit}").Length > 0
            : null;
    }

    public Finding CheckService(string unit)
    {
        var isEnabled =
            Directories
                .SelectMany(directory => Files.List($"{directory}/system", "*.wants"))
                .Any(wants => Files.List(wants, unit).Length > 0)
            && Files.Link($"/etc/systemd/system/{unit}") != "/dev/null";
        var seen = $"{unit} is {(isEnabled ? "enabled" : "not enabled")}";
        return IsActive(unit) is { } isActive
            ? Finding.FailIf(
                !isEnabled || !isActive,
                $"{seen} and {(isActive ? "active" : "not active")}",
                $"systemctl enable --now {unit}; if that fails, see journalctl -u {unit}"
            )
            : Finding.Unknown(
                $"{seen}; no running systemd to ask for its state",
                "check that the service runs and starts at boot"
            );
    }

    /// <summary>The last assignment in a file such as logind.conf and its drop-ins, and where it is.</summary>
    public (string Value, string Path)? Setting(string file, string key)
    {
        var main = Directories.Select(directory => $"{directory}/{file}").Where(Files.Exists).Take(1);
        var dropIns = Directories
            .SelectMany(directory => Files.List($"{directory}/{file}.d", "*.conf"))
            .DistinctBy(Path.GetFileName)
            .OrderBy(Path.GetFileName, StringComparer.Ordinal);
        (string, string)? last = null;
        foreach (var path in main.Concat(dropIns))
        {
            last = LastValue(Files.Text(path), key) is { } value ? (value, path) : last;
        }

        return last;
    }

    /// <summary>The last value of "key = value" lines; null if there is none.</summary>
    public static string? LastValue(string? text, string key) =>
        text
            ?.Split('\n')
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .LastOrDefault(pair => pair.Length == 2 && pair[0] == key)
            ?[1];

    /// <summary>A time span such as "1min 30s" in seconds; 0 for off, null for the default.</summary>
    public static double? Seconds(string? text) =>
        text switch
        {
            null or "" or "default" => null,
            "off" => 0,
            "infinity" => double.PositiveInfinity,
            _ when Span().Replace(text, "").Length > 0 => throw new FormatException(
                $"\"{text}\" is not a systemd time span"
            ),
            _ => Span()
                .Matches(text)
                .Sum(part =>
                    double.Parse(part.Groups[1].Value, CultureInfo.InvariantCulture)
                    * part.Groups[2].Value switch
                    {
                        "us" or "usec" => 1e-6,
                        "ms" or "msec" => 1e-3,
                        ['m', ..] => 60,
                        ['h', ..] => 3600,
                        ['d', ..] => 86400,
                        _ => 1,
                    }
                ),
        };

    [GeneratedRegex(@"([0-9]+(?:\.[0-9]+)?)\s*([um]?sec(?:onds?)?|[um]?s|min(?:utes?)?|m|hours?|hr?|days?|d)?\s*")]
    private static partial Regex Span();
}
