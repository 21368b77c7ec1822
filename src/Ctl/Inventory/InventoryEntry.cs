using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>One line of a host list or row of a spreadsheet, before validation.</summary>
/// <param name="Name">The host as written; null for a line of cluster-wide settings.</param>
internal sealed record InventoryEntry(Located<string>? Name)
{
    public List<Located<string>> Eids { get; } = [];

    public List<Located<string>> Addresses { get; } = [];

    /// <summary>The host's other names, which are only reported.</summary>
    public List<Located<string>> Aliases { get; } = [];

    public List<(Located<string> Key, Located<string> Value)> Settings { get; } = [];

    /// <summary>Splits a value, keeping each part's position and any empty parts.</summary>
    public static IEnumerable<Located<string>> Split(Located<string> text, Func<char, bool> isSeparator)
    {
        var (start, at) = (0, text.At);
        for (var end = 0; end < text.Value.Length; end++)
        {
            if (isSeparator(text.Value[end]))
            {
                yield return new(text.Value[start..end], at);
                at = at with { Offset = at.Offset + Encoding.UTF8.GetByteCount(text.Value.AsSpan(start..(end + 1))) };
                start = end + 1;
            }
        }

        yield return new(text.Value[start..], at);
    }

    /// <summary>The items of a list separated by commas, semicolons or white space. A comma in brackets is part of a range.</summary>
    public static IEnumerable<Located<string>> Items(Located<string> text)
    {
        var isInRange = false;
        return [.. Split(text, IsSeparator).Where(item => item.Value.Length > 0)];

        bool IsSeparator(char letter)
        {
            isInRange = letter == '[' || (isInRange && letter != ']');
            return (letter == ',' && !isInRange) || letter == ';' || char.IsWhiteSpace(letter);
        }
    }

    /// <summary>One entry for each host of a range.</summary>
    /// <exception cref="FormatException">A range is invalid.</exception>
    public IEnumerable<InventoryEntry> Expand(int countMax)
    {
        if (Name is null)
        {
            return [this];
        }

        List<Located<string>> written = [Name, .. Eids, .. Addresses];
        return HostRange
            .ExpandRow(written.ConvertAll(value => value.Value), countMax)
            .Select(row =>
            {
                var values = written.Zip(row, (value, text) => value with { Value = text }).ToList();
                var entry = new InventoryEntry(values[0]);
                entry.Eids.AddRange(values.Skip(1).Take(Eids.Count));
                entry.Addresses.AddRange(values.Skip(1 + Eids.Count));
                entry.Settings.AddRange(Settings);
                return entry;
            });
    }
}
