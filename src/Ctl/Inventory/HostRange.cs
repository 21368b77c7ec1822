using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Expands the ranges in a row of an inventory: <c>cn[01-04] 10.0.0.[1-4]</c>.</summary>
internal static partial class HostRange
{
    /// <summary>The text with the first number of each range.</summary>
    public static string First(string text) => Group().Replace(text, group => group.Groups[1].Value.Split(',', '-')[0]);

    /// <summary>One row per name. Each range among the other values gives its items to the names in order.</summary>
    /// <param name="row">A name, then its other values.</param>
    /// <exception cref="FormatException">A range is invalid or has another length. The message quotes no value.</exception>
    public static List<string[]> ExpandRow(IReadOnlyList<string> row, int countMax)
    {
        var columns = row.Select(value => HostList.ExpandRange(value, countMax)).ToList();
        var count = columns[0].Count;
        return
            columns.Where((_, at) => HostList.IsRange(row[at])).FirstOrDefault(items => items.Count != count)
                is { } other
            ? throw new FormatException($"the ranges differ in length: {count} names and {other.Count} addresses")
            : [.. Enumerable.Range(0, count).Select(at => columns.Select(items => items[at % items.Count]).ToArray())];
    }

    [GeneratedRegex(@"\[([0-9,-]+)\]")]
    private static partial Regex Group();
}
