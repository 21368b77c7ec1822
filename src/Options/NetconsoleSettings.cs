using System.Globalization;
using System.Net;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Who sends and receives netconsole. Node names are resolved later, because the topology can change.</summary>
/// <param name="Receivers">The UDP port by node name.</param>
/// <param name="Addresses">The node name by source address, beyond the topology's addresses.</param>
public sealed record NetconsoleSettings(
    IReadOnlyDictionary<string, int> Receivers,
    IReadOnlyDictionary<IPAddress, string> Addresses,
    bool Sends
)
{
    /// <summary>The kernel's default target port.</summary>
    public const int PortDefault = 6666;

    /// <summary>The kernel sends each message to each target with interrupts disabled.</summary>
    public const int MaxReceivers = 4;

    /// <summary>Validates the netconsole values of <see cref="KernelLogOptions"/>.</summary>
    /// <param name="values">An option's values by its name; empty: not set.</param>
    /// <param name="refuse">Receives an option's name, what is wrong with it, and what was expected.</param>
    /// <returns>Null: there is no receiver.</returns>
    public static NetconsoleSettings? Read(
        Func<string, IEnumerable<string>> values,
        Action<string, string, string> refuse
    )
    {
        void Invalid(string name, string text) =>
            refuse(name, $"has {Spelling.Shown(text)}", NodeOption.Of(name).Expected);

        var receivers = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var text in values("netconsole_receivers"))
        {
            var parts = text.Split(':', 2, StringSplitOptions.TrimEntries);
            var port =
                parts.Length == 1 ? PortDefault
                : ushort.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
                : 0;
            if (!IsName(parts[0]) || port == 0 || receivers.Count == MaxReceivers || !receivers.TryAdd(parts[0], port))
            {
                Invalid("netconsole_receivers", text);
            }
        }

        var addresses = new Dictionary<IPAddress, string>();
        foreach (var text in values("netconsole_addresses"))
        {
            // IPAddress also reads "10.1" and octal numbers.
            if (
                text.Split('=', StringSplitOptions.TrimEntries) is not [var name, var host]
                || !IsName(name)
                || !IPAddress.TryParse(host, out var address)
                || !(host.Contains(':', StringComparison.Ordinal) || address.ToString() == host)
                || !addresses.TryAdd(address, name)
            )
            {
                Invalid("netconsole_addresses", text);
            }
        }

        var sends = values("netconsole_send").Contains(bool.TrueString);
        if ((sends || addresses.Count > 0) && !values("netconsole_receivers").Any())
        {
            refuse(
                sends ? "netconsole_send" : "netconsole_addresses",
                "is set without a receiver",
                "netconsole_receivers (--netconsole-receiver NODE) too"
            );
        }

        return receivers.Count == 0 ? null : new(receivers, addresses, sends);
    }

    private static bool IsName(string text) =>
        text.Length > 0 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-');
}
