using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>What a host's name suggests by common conventions. All arguments are first labels in lower case.</summary>
internal static partial class HostNaming
{
    private const string Bmc = "i?bmc|ipmi|ilo|ilom|i?drac|imm|xcc|oob";
    private const string Network = $@"{Bmc}|ib|ipoib|mgmt|mgt|opa|hsn|roce|eth|em|bond|vlan|(en|ib)[ops][0-9][a-z0-9]*";

    /// <summary>The name without its numbers: the same for cn01 and cn12.</summary>
    public static string Stem(string name) => Digits().Replace(name, "0");

    /// <summary>n1-ib and ib-n1 belong to n1; n10 does not.</summary>
    public static bool IsVariantOf(string name, string label) =>
        label.EndsWith($"-{name}", StringComparison.Ordinal)
        || (
            label.StartsWith(name, StringComparison.Ordinal)
            && !char.IsAsciiDigit(label.ElementAtOrDefault(name.Length))
        );

    /// <summary>n1 for n1-ib0, n1ib and bmc-n1; null if the name has no well-known part for an interface.</summary>
    public static string? OwnerOfInterface(string name) =>
        Interface().Replace(name, "") is var owner && owner != name ? owner : null;

    /// <summary>Whether a whole host name is in the domain of a further network, as n1.ipmi.cluster is.</summary>
    public static bool IsInNetworkDomain(string host) => NetworkDomain().IsMatch(host);

    /// <summary>The longest listed name that this one extends by a word, as n1-storage does n1.</summary>
    public static string? OwnerOfSuffix(string name, Func<string, bool> isListed) =>
        Enumerable
            .Range(1, Math.Clamp(name.Length - 2, 0, Limits.NameLengthMax))
            .Where(at => name[at] == '-' && char.IsAsciiLetter(name[at + 1]))
            .Select(at => name[..at])
            .LastOrDefault(isListed);

    [GeneratedRegex($"(^|[-0-9])({Bmc})[0-9]*($|-)")]
    public static partial Regex BmcName();

    /// <summary>Names that the reader keeps, although they are probably no machines of their own.</summary>
    public static void NoteDoubtful(List<InventoryEntry> entries, ProblemList problems)
    {
        var names = entries.Select(entry => entry.Name).OfType<Located<string>>().ToList();
        var listed = names.Select(LabelOf).ToHashSet();
        var prefixed = NamedByPrefix(entries).ToHashSet();
        problems.Assumed(
            "read as nodes, but named like equipment or another node's interface",
            names.Where(name => IsDoubtful(LabelOf(name)) || prefixed.Contains(name)),
            "only machines that run ClusterRas",
            "remove those that are not"
        );
        problems.Assumed(
            "read as one node each, but named like a range",
            names.Where(name => XcatRange().IsMatch(LabelOf(name))),
            "ranges in brackets",
            "for cn01 to cn04, write cn[01-04]"
        );

        bool IsDoubtful(string name) =>
            Equipment().IsMatch(name)
            || OwnerOfInterface(name) is { } owner && listed.Contains(owner)
            || OwnerOfSuffix(name, listed.Contains) is not null;
    }

    public static string LabelOf(Located<string> host) => HostName.FirstLabel(HostRange.First(host.Value));

    /// <summary>Such as en2 at 10.1.0.2 beside n2 at 10.0.0.2: a short prefix, and the same host number.</summary>
    private static IEnumerable<Located<string>> NamedByPrefix(List<InventoryEntry> entries)
    {
        const int prefixLengthMax = 3;
        var hosts = entries
            .Where(entry => entry is { Name: not null, Addresses.Count: > 0 })
            .Select(entry => (Name: entry.Name!, Number: entry.Addresses[0].Value.Split('.')[^1]))
            .ToList();
        var listed = hosts.Select(host => (LabelOf(host.Name), host.Number)).ToHashSet();
        return from host in hosts
            let label = LabelOf(host.Name)
            from length in Enumerable.Range(1, Math.Min(prefixLengthMax, label.Length))
            where listed.Contains((label[length..], host.Number))
            select host.Name;
    }

    [GeneratedRegex(@"^([a-z][a-z-]*)[0-9]+-\1[0-9]+$")]
    private static partial Regex XcatRange();

    [GeneratedRegex($@"^[^.]+\.({Bmc}|ib|ipoib|opa|hsn|roce)[0-9]*(\.|$)", RegexOptions.IgnoreCase)]
    private static partial Regex NetworkDomain();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();

    [GeneratedRegex($"^(ib|{Bmc})-|(-|(?<=[0-9]))({Network})[0-9]*$")]
    private static partial Regex Interface();

    [GeneratedRegex(
        $"(^|[-0-9])({Bmc}|(ib|eth)?(sw|switch)|router|gateway|gw|firewall|pdu|ups|printer|vip)[0-9]*($|-)"
    )]
    private static partial Regex Equipment();
}
