using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>A column of a table of hosts, as its heading describes it.</summary>
/// <param name="Kind">What the column holds; null if unknown.</param>
/// <param name="Number">The digits of a heading such as eid1, which order the columns of one kind.</param>
internal sealed partial record HostColumn(int Index, string? Kind, string Number)
{
    public static HostColumn Of(Located<string> heading, int index)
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
            "address" or "addresses" or "addr" or "ip" or "ips" or "ipaddr" or "ipaddress" or "ipaddresses" or "grpc" =>
                "address",
            "eid" or "eids" => "eid",
            "switch" => "switch",
            // "node1" is a host, not a heading.
            _ when number.Length > 0 => null,
            "name" or "node" or "nodename" or "节点" or "节点名" or "节点名称" => "name",
            "host" or "hostname" or "fqdn" or "dnsname" or "server" or "servername" or "主机名" => "host",
            "id" or "nodeid" => "id",
            "cna" or "rack" or "port" or "labels" => letters,
            "panicms" => "panic_ms",
            "kernelrebootms" => "kernel_reboot_ms",
            // "Mgmt IP" is used if it is the only address; a BMC's address is not the node's.
            _ when QualifiedAddress().IsMatch(text) && !OtherAddress().IsMatch(text) => "network",
            _ => null,
        };
        return new HostColumn(index, kind, number);
    }

    [GeneratedRegex(
        "^[a-z]+[ _-](ip|ipaddr|address)($|[ _-])|^(private|internal|public|external|primary)ip(address)?$"
    )]
    private static partial Regex QualifiedAddress();

    [GeneratedRegex("^(i?bmc|ipmi|ilo|i?drac|oob|mac|hw|hardware|gateway)[ _-]")]
    private static partial Regex OtherAddress();
}
