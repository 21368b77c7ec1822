using System.Net;
using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Parses lists without a header: <c>NAME ADDRESS... KEY=VALUE...</c>, <c>NAME=ADDRESS</c> and /etc/hosts lines.</summary>
/// <param name="ipv6IsEid">Whether an IPv6 address without brackets after a name is an eid.</param>
internal sealed class HostLines(bool ipv6IsEid, ProblemList problems)
{
    private readonly List<InventoryEntry> hostsFileLines = [];
    private readonly HashSet<InventoryEntry> explicitLines = [];

    /// <summary>The fields of each line, without comments and blank lines.</summary>
    public static IEnumerable<List<Located<string>>> Lines(SourceText source) =>
        InventoryEntry
            .Split(new(Encoding.UTF8.GetString(source.Bytes), source.At(0)), letter => letter == '\n')
            .Select(Fields)
            .Where(fields => fields.Count > 0);

    public static List<Located<string>> Fields(Located<string> line) =>
        [
            .. InventoryEntry
                .Split(line, char.IsWhiteSpace)
                .TakeWhile(field => !field.Value.StartsWith('#'))
                .Select(field => field with { Value = field.Value.TrimEnd(',') })
                .Where(field => field.Value.Length > 0),
        ];

    /// <summary><c>NAME=ADDRESS[,ADDRESS]</c>, or host names separated by commas.</summary>
    public static IEnumerable<InventoryEntry> ReadArguments(Located<string> argument) =>
        IsPair(argument)
            ? [ReadArgument(argument)]
            : InventoryEntry.Items(argument).DefaultIfEmpty(argument).Select(ReadArgument);

    private static InventoryEntry ReadArgument(Located<string> argument)
    {
        var (name, addresses) = Pair(argument);
        var entry = new InventoryEntry(name);
        if (IsPair(argument))
        {
            entry.Addresses.AddRange(InventoryEntry.Items(addresses).DefaultIfEmpty(addresses));
        }

        return entry;
    }

    public List<InventoryEntry> Read(SourceText source)
    {
        var entries = Lines(source).Select(ReadLine).OfType<InventoryEntry>().ToList();
        var further = HostsFile.FurtherAddresses(hostsFileLines, problems);
        var words = new BareWords(isOnlyLine: entries.Count(entry => entry.Name is not null) == 1);
        List<InventoryEntry> hosts =
        [
            .. entries
                .Where(entry => !further.Contains(entry))
                .SelectMany(entry => explicitLines.Contains(entry) ? [entry] : words.Read(entry)),
        ];
        words.Report(problems);
        return hosts;
    }

    public InventoryEntry? ReadLine(List<Located<string>> fields)
    {
        if (IsPair(fields[0]) && IsClusterSetting(fields[0]))
        {
            var common = new InventoryEntry(Name: null);
            common.Settings.AddRange(fields.Select(Pair));
            return common;
        }

        var values = fields
            .Where(field => !IsPair(field))
            .SelectMany(InventoryEntry.Items)
            .Select(value => value with { Value = value.Value.Trim('"') })
            .Where(value => value.Value.Length > 0)
            .ToList();
        InventoryEntry entry;
        if (IsPair(fields[0]))
        {
            entry = ReadArgument(fields[0]);
            explicitLines.Add(entry);
            entry.Addresses.AddRange(values);
        }
        else if (values.Count == 0)
        {
            return null;
        }
        else if (values is [var address, var name, ..] && IsIp(address.Value) && !IsIp(name.Value))
        {
            if (
                HostsFile.IsBuiltIn(name.Value)
                || (IsLocal(address.Value) && values.Exists(alias => HostsFile.IsBuiltIn(alias.Value)))
            )
            {
                return null;
            }

            // As in /etc/hosts, further names are aliases.
            entry = new InventoryEntry(name);
            entry.Addresses.AddRange(values.Where(value => IsIp(value.Value)));
            entry.Aliases.AddRange(values.Skip(2).Where(value => !IsIp(value.Value)));
            if (!fields.Exists(IsPair))
            {
                hostsFileLines.Add(entry);
            }
        }
        else
        {
            entry = new InventoryEntry(values[0]);
            ReadValues(entry, values[1..]);
        }

        entry.Settings.AddRange(fields.Skip(1).Where(IsPair).Select(Pair));
        return entry;
    }

    private static bool IsLocal(string address) => address is "127.0.0.1" or "::1";

    private void ReadValues(InventoryEntry entry, List<Located<string>> values)
    {
        entry.Eids.AddRange(values.Where(IsEid));
        foreach (var value in values.Where(value => !IsEid(value)))
        {
            if (entry.Eids.Count > 0 && !value.Value.AsSpan().ContainsAny('.', ':'))
            {
                entry.Settings.Add((value with { Value = "cna" }, value));
            }
            else if (value.Value.All(char.IsAsciiDigit))
            {
                problems.Add(
                    value.At,
                    TopologyProblemCode.Address,
                    $"node {Spelling.Shown(entry.Name!.Value)}: the number {Spelling.Shown(value.Value)} is ambiguous",
                    "an address or KEY=VALUE",
                    "write a port as ADDRESS:PORT, or add a header line that names the columns"
                );
            }
            else
            {
                entry.Addresses.Add(value);
            }
        }
    }

    private bool IsEid(Located<string> value) =>
        ipv6IsEid && value.Value.AsSpan().Count(':') > 1 && !HostRange.First(value.Value).AsSpan().ContainsAny("[%/");

    // A misspelt setting must not become a host.
    private static bool IsClusterSetting(Located<string> field)
    {
        var (key, value) = Pair(field);
        return HostInventory.CommonKeys.Contains(key.Value)
            || HostInventory.NodeKeys.Contains(key.Value)
            || (value.Value.Length > 0 && value.Value.All(char.IsAsciiDigit))
            || (
                !key.Value.Any(char.IsAsciiDigit)
                && !IsIp(value.Value.Split(',')[0])
                && Spelling.Closest(key.Value, HostInventory.CommonKeys) is not null
            );
    }

    public static bool IsIp(string text) =>
        text.AsSpan().ContainsAny('.', ':') && IPEndPoint.TryParse(HostRange.First(text), out _);

    private static bool IsPair(Located<string> field) => field.Value.Contains('=', StringComparison.Ordinal);

    private static (Located<string> Key, Located<string> Value) Pair(Located<string> field)
    {
        var parts = InventoryEntry.Split(field, letter => letter == '=').Take(2).ToList();
        return (
            parts[0],
            parts[^1] with
            {
                Value = parts.Count == 1 ? "" : field.Value[(parts[0].Value.Length + 1)..],
            }
        );
    }
}
