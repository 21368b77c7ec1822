using System.CommandLine;
using System.Net;
using ClusterRas.Ctl.Text;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary>The options that limit a join token.</summary>
internal sealed class JoinScopeOptions
{
    private static readonly TimeSpan ExpireAfterMin = TimeSpan.FromMinutes(10);

    public Option<string[]> Names { get; } =
        new("--names")
        {
            HelpName = "PATTERN",
            Description = "Only these nodes may join, such as cn[001-500] or gpu*; may be repeated",
        };

    public Option<string[]> Networks { get; } =
        new("--networks")
        {
            HelpName = "CIDR",
            Description = "Only addresses in this network may join; may be repeated",
        };

    public Option<bool> DynamicAddresses { get; } =
        new("--dynamic-addresses")
        {
            Description = "A node that is down may return from another address in --networks, as with DHCP",
        };

    public Option<TimeSpan> ExpireAfter { get; } = ExpireAfterOption();

    /// <summary>Null for the other roles.</summary>
    public JoinScope? Read(ParseResult parsed, AccessRole role)
    {
        var names = parsed.GetValue(Names) ?? [];
        string[] networks = [.. (parsed.GetValue(Networks) ?? []).SelectMany(list => list.Split(',')).Select(Network)];
        var (isDynamic, expiry) = (parsed.GetValue(DynamicAddresses), parsed.GetValue(ExpireAfter));
        if (isDynamic && (role != AccessRole.Join || networks.Length == 0))
        {
            throw RefusedException.Usage(
                "--dynamic-addresses needs --role join, and --networks to say where nodes may move."
            );
        }

        if (expiry != default && (!isDynamic || expiry < ExpireAfterMin))
        {
            throw RefusedException.Usage(
                "--expire-after needs --dynamic-addresses, and at least 10m, so that a node can reboot."
            );
        }

        if (role != AccessRole.Join)
        {
            return names.Length + networks.Length == 0
                ? null
                : throw RefusedException.Usage("--names and --networks are only for --role join.");
        }

        return names.FirstOrDefault(name => !NamePattern.IsValid(name)) is { } wrong
            ? throw RefusedException.Usage(
                $"--names \"{Printable.Of(wrong)}\": expected short host names in lower case, with either ranges or globs, such as cn[001-500] or gpu*."
            )
            : new(names, networks) { DynamicAddresses = isDynamic, ExpireAfterSeconds = (long)expiry.TotalSeconds };
    }

    private static Option<TimeSpan> ExpireAfterOption()
    {
        var option = Asking.SpanArgument.Option(
            "--expire-after",
            TimeSpan.FromSeconds(JoinScope.ExpireAfterSecondsMax)
        );
        option.Description = "Remove a node that has been down for this long, such as 12h or 7d";
        return option;
    }

    // The framework also takes 10/8, octal numbers and host bits, which would be mistakes here.
    private static string Network(string text) =>
        IPNetwork.TryParse(text, out var network)
        && !network.BaseAddress.IsIPv4MappedToIPv6
        && (
            text.Contains(':', StringComparison.Ordinal)
                ? IPAddress.Parse(text.Split('/')[0]).Equals(network.BaseAddress)
                : text == network.ToString()
        )
            ? network.ToString()
            : throw RefusedException.Usage(
                $"--networks \"{Printable.Of(text)}\": expected a network without host bits, such as 10.1.0.0/16 or fd00:1::/64."
            );
}
