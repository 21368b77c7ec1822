using System.Globalization;
using System.Net;
using static ClusterRas.Options.KernelLogOptions;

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
    /// <returns>Null: there is no receiver.</returns>
    internal static NetconsoleSettings? Read(OptionValues values)
    {
        values.Require(NetconsoleSend, NetconsoleReceivers);
        values.Require(NetconsoleAddresses, NetconsoleReceivers);
        return values.Get(NetconsoleReceivers).IsEmpty
            ? null
            : new(
                values.Get(NetconsoleReceivers).ToDictionary(StringComparer.OrdinalIgnoreCase),
                values.Get(NetconsoleAddresses).ToDictionary(source => source.Address, source => source.Node),
                values.Get(NetconsoleSend)
            );
    }

    internal static (string Node, int Port) ParseReceiver(string text) =>
        text.Split(':', 2, StringSplitOptions.TrimEntries) switch
        {
            [var name] when IsName(name) => (name, PortDefault),
            [var name, var digits]
                when IsName(name)
                    && ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
                    && port > 0 => (name, port),
            _ => throw new BadValueException(),
        };

    // IPAddress also reads "10.1" and octal numbers.
    internal static (string Node, IPAddress Address) ParseAddress(string text) =>
        text.Split('=', StringSplitOptions.TrimEntries) is [var name, var host]
        && IsName(name)
        && IPAddress.TryParse(host, out var address)
        && (host.Contains(':', StringComparison.Ordinal) || address.ToString() == host)
            ? (name, address)
            : throw new BadValueException();

    private static bool IsName(string text) =>
        text.Length > 0 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-');
}
