using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Decides whether the words after a name in a host list are its addresses or further nodes, and reports each guess.</summary>
internal sealed class BareWords(bool isOnlyLine)
{
    private const int SystemPortMax = 1023;

    private readonly List<Located<string>> asAddresses = [];
    private readonly List<Located<string>> asNodes = [];
    private readonly List<Located<string>> unclear = [];
    private readonly List<Located<string>> counted = [];

    public static bool IsSystemPort(string text) => int.TryParse(text, out var number) && number <= SystemPortMax;

    /// <summary>Tells a pdsh list, <c>cn01,cn02</c>, from a name with host names as its addresses, <c>cn01,cn01-ib</c>.</summary>
    /// <param name="entry">A line, with all its words as addresses.</param>
    public List<InventoryEntry> Read(InventoryEntry entry)
    {
        if (entry is not { Name: { } name, Eids: [] })
        {
            return [entry];
        }

        // MPI writes HOST:SLOTS, and pssh HOST:22.
        if (name.Value.Split(':') is [_, var text] && IsSystemPort(text))
        {
            counted.Add(name);
        }

        var own = HostNaming.LabelOf(name);
        var words = entry.Addresses.FindAll(IsWord);
        if (words.Count == 0 || !IsWord(name))
        {
            return [entry];
        }

        var foreign = words.FindAll(word => !HostNaming.IsVariantOf(own, HostNaming.LabelOf(word)));
        var bmcs = words.Except(foreign).Where(word => HostNaming.BmcName().IsMatch(HostNaming.LabelOf(word)));
        unclear.AddRange(bmcs.Where(_ => !HostNaming.BmcName().IsMatch(own)));
        if (words.Count < entry.Addresses.Count)
        {
            // Beside an IP address, a word is more often an alias, a role or a rack than a second rail.
            unclear.AddRange(foreign.Where(word => !IsDotted(word)));
            asAddresses.AddRange(words.Except(foreign.Where(word => !IsDotted(word))));
            return [entry];
        }

        if (foreign.Count == 0 || (!IsDotted(name) && words.TrueForAll(IsDotted)))
        {
            return [entry];
        }

        return ReadNames(entry, [name, .. words]);
    }

    public void Report(ProblemList problems)
    {
        HostNotes.Add(
            problems,
            TopologyProblemCode.Address,
            "cannot tell whether these are nodes, addresses or something else",
            unclear,
            "NAME ADDRESS on each line",
            "remove them, or add a header line that names the columns; for a second rail, write NAME=ADDRESS,ADDRESS"
        );
        HostNotes.Add(
            problems,
            TopologyProblemCode.Address,
            "these numbers look like slot counts or another service's ports",
            counted,
            "names alone",
            "remove the numbers; if one is rasd's port, write port=NUMBER"
        );
        if (unclear.Count == 0)
        {
            problems.Assumed(
                "read as addresses, not as nodes or aliases",
                asAddresses,
                "one node per line",
                "give a node a line of its own, and remove an alias"
            );
            problems.Assumed(
                "read as nodes, although they are named unlike the first of their line",
                asNodes,
                "one node per line",
                "remove those that are not nodes"
            );
        }
    }

    private List<InventoryEntry> ReadNames(InventoryEntry entry, List<Located<string>> written)
    {
        var stems = written.ConvertAll(host => HostNaming.Stem(HostNaming.LabelOf(host)));
        var isList =
            stems.LastIndexOf(stems[0]) > 0
            || written.Count > 3
            || (isOnlyLine && (written.Count > 2 || written.Exists(value => HostList.IsRange(value.Value))));
        if (!isList)
        {
            asAddresses.AddRange(written.Skip(1));
            return [entry];
        }

        // Among other lines, words that are separated by blanks and all unlike are columns or prose.
        var hasBlanks = written.Skip(1).Any(word => word.At.Text.Bytes[word.At.Offset - 1] is (byte)' ' or (byte)'\t');
        var isUnclear = !isOnlyLine && hasBlanks && stems.LastIndexOf(stems[0]) == 0;
        (isUnclear ? unclear : asNodes).AddRange(written.Where((_, at) => stems[at] != stems[0]));
        return written.ConvertAll(host =>
        {
            var node = new InventoryEntry(host);
            node.Settings.AddRange(entry.Settings);
            return node;
        });
    }

    private static bool IsDotted(Located<string> host) => host.Value.Contains('.', StringComparison.Ordinal);

    /// <summary>Not plainly an address.</summary>
    private static bool IsWord(Located<string> value) =>
        !HostLines.IsIp(value.Value) && !value.Value.AsSpan().ContainsAny(":{/") && !HostsFile.IsBuiltIn(value.Value);
}
