using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Sentry.Stock;

namespace ClusterRas.Sentry.Settings;

/// <summary>One of the drivers' files under /proc. Values are in a normal form, in which empty means unset.</summary>
/// <param name="Path">Relative to /proc.</param>
/// <param name="Default">The value after the driver is loaded.</param>
public sealed record DriverFile(string Path, string Default)
{
#pragma warning disable CS1591 // The paths say what they are.
    public static readonly DriverFile Cna = new("sentry_remote_reporter/cna", "");
    public static readonly DriverFile Eid = new("sentry_remote_reporter/eid", "");
    public static readonly DriverFile ClientInfo = new("sentry_urma_comm/client_info", "");
    public static readonly DriverFile Heartbeat = new("sentry_urma_comm/heartbeat", "off");
    public static readonly DriverFile ServerCna = new("sentry_uvb_comm/server_cna", "");
    public static readonly DriverFile Uvb = new("sentry_remote_reporter/uvb_comm", "on");
    public static readonly DriverFile Urma = new("sentry_remote_reporter/urma_comm", "on");
    public static readonly DriverFile PanicTimeout = new("sentry_remote_reporter/panic_timeout", "35000");
    public static readonly DriverFile RebootTimeout = new("sentry_remote_reporter/kernel_reboot_timeout", "35000");
    public static readonly DriverFile Panic = new("sentry_remote_reporter/panic", "off");
    public static readonly DriverFile Reboot = new("sentry_remote_reporter/kernel_reboot", "off");
    public static readonly DriverFile OomPolicy = new("sentry_reporter/oom_rate_limit", "");
    public static readonly DriverFile Kill = new("sentry_reporter/ub_mem_fault_with_kill", "on");
    public static readonly DriverFile MemoryFault = new("sentry_reporter/ub_mem_fault", "off");
    public static readonly DriverFile PowerOff = new("sentry_reporter/power_off", "off");
    public static readonly DriverFile Oom = new("sentry_reporter/oom", "off");
    public static readonly DriverFile Link = new("sentry_reporter/link_event", "off");
    public static readonly DriverFile LocalRas = new("sentry_reporter/local_ras", "off");
#pragma warning restore CS1591

    /// <summary>All files, each after those it depends on.</summary>
    public static ImmutableArray<DriverFile> All { get; } =
    [
        Cna,
        Eid,
        ClientInfo,
        Heartbeat,
        ServerCna,
        Uvb,
        Urma,
        PanicTimeout,
        RebootTimeout,
        Panic,
        Reboot,
        OomPolicy,
        Kill,
        MemoryFault,
        PowerOff,
        Oom,
        Link,
        LocalRas,
    ];

    /// <summary>The module as sentryctl names it.</summary>
    public string Module => Path.Split('/')[0];

    /// <summary>The file with this path, or null.</summary>
    public static DriverFile? Find(string path) => All.FirstOrDefault(file => file.Path == path);

    /// <summary>The normal form of what is written to the file or read from it.</summary>
    public string Normalize(string text)
    {
        text = text.Trim();
        if (this == ClientInfo)
        {
            var fields = text.Replace("server_eid:", "", StringComparison.Ordinal)
                .Replace(", client_jetty_id:", " ", StringComparison.Ordinal);
            return Split(fields, " ") is [not "null" and var lists, var jetty] ? $"{Eids(lists)} {jetty}" : "";
        }

        // The driver lists OOM limits in its own order, and separates some of them with a newline.
        return this == OomPolicy ? string.Join(',', Split(text, ",\n").Order(StringComparer.Ordinal))
            : this == ServerCna ? string.Join(';', Split(text, ";").Select(Decimal))
            : this == Eid ? Eids(text)
            : this == Cna && text == "4294967295" ? ""
            : text;
    }

    /// <summary>The text that sets a value; null if the driver cannot go back to unset.</summary>
    public string? Encode(string value) =>
        value.Length > 0 ? value + "\n"
        : this == ServerCna ? ";"
        : this == OomPolicy ? "none:0\n" // Unknown names are ignored, and omitted ones become unlimited.
        : null;

    /// <summary>A value as the sentryctl options that set it.</summary>
    public (string Option, string Value)[] AsOptions(string value)
    {
        if (this == ClientInfo)
        {
            var fields = value.Split(' ');
            return [(SettingOption.ServerEid, fields[0]), (SettingOption.JettyId, fields[^1])];
        }

        if (this == OomPolicy)
        {
            var limits = Split(value, ",").Select(limit => "\"" + limit.Replace(":", "\":", StringComparison.Ordinal));
            return [("oom_policy", value.Length == 0 ? "" : $"{{{string.Join(',', limits)}}}")];
        }

        return [(Path.Split('/')[1] + (this == PanicTimeout || this == RebootTimeout ? "_ms" : ""), value)];
    }

    private static string[] Split(string text, string separators) =>
        text.Split(separators.ToCharArray(), StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static string Decimal(string text) =>
        uint.TryParse(text, CultureInfo.InvariantCulture, out var number) ? $"{number}" : text;

    // The kernel compares acks with its eid as text, so only the lower-case form ever matches.
    private static string Eids(string lists) =>
        string.Join(
            ';',
            Split(lists, ";")
                .Select(list =>
                    string.Join(
                        ',',
                        Split(list, ",")
                            .Select(text => KernelAddress.TryParse(text, out var eid) ? eid.ToString() : text)
                    )
                )
        );
}
