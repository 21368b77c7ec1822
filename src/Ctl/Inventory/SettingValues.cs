using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads the KEY=VALUE settings of an inventory. What is wrong with one is added to the problems.</summary>
internal sealed class SettingValues(ProblemList problems)
{
    public void ReadKey(DraftNode node, string key, Located<string> value)
    {
        switch (key)
        {
            case "cna":
                ReadCna(node, value);
                break;
            case "rack":
                node.Rack = SiteOf(node.Owner, "rack", value);
                break;
            case "switch":
                foreach (
                    var (die, part) in PartsOfDies(node, key, value).Where(one => one.Part.Value is not ("" or "-"))
                )
                {
                    node.Dies[die].Switch = SiteOf(node.Dies[die].Owner, "switch", part);
                }

                break;
            case "panic_ms":
                node.Timeouts.PanicMs = NumberOf("panic_ms", value, TopologyProblemCode.Timeout);
                break;
            case "kernel_reboot_ms":
                node.Timeouts.KernelRebootMs = NumberOf("kernel_reboot_ms", value, TopologyProblemCode.Timeout);
                break;
            default:
                break;
        }
    }

    public bool IsNewKey(Located<string> key, string[] known, string owner, HashSet<string> said)
    {
        if (!known.Contains(key.Value))
        {
            var guess = Spelling.Closest(key.Value, known);
            problems.Add(
                key.At,
                TopologyProblemCode.UnknownMember,
                $"{owner}: unknown setting {Spelling.Shown(key.Value)}",
                string.Join(", ", known.Select(one => one + "=...")),
                guess is null ? "remove it" : $"did you mean {guess}=?"
            );
            return false;
        }

        if (!said.Add(key.Value))
        {
            problems.Add(
                key.At,
                TopologyProblemCode.UnknownMember,
                $"{owner}: a second {key.Value}=",
                "each setting once",
                "remove one of them"
            );
            return false;
        }

        return true;
    }

    // Spreadsheets export whole numbers as 7.0 or 7.00, but 7.000 may mean seven thousand.
    private static bool TryParseNumber(string text, out uint value) =>
        text.StartsWith("0x", StringComparison.OrdinalIgnoreCase)
            ? uint.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value)
            : uint.TryParse(
                text.Split('.', ',') is [var whole, "0" or "00"] ? whole : text,
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out value
            );

    private void ReadCna(DraftNode node, Located<string> word)
    {
        var isNumber = TryParseNumber(word.Value, out var value);
        node.Cna = AddressReader.ReadCna(
            node.Owner,
            word with
            {
                Value = isNumber ? word.Value : Spelling.Shown(word.Value),
            },
            isNumber ? value : null,
            problems
        ) ?? node.Cna;
    }

    public Located<int>? NumberOf(string name, Located<string> word, TopologyProblemCode code)
    {
        if (TryParseNumber(word.Value, out var value) && value <= int.MaxValue)
        {
            return new Located<int>((int)value, word.At);
        }

        problems.Add(word.At, code, $"{name} is {Spelling.Shown(word.Value)}", "a whole number", "use digits only");
        return null;
    }

    private Located<string>? SiteOf(string owner, string kind, Located<string> word)
    {
        // Spreadsheets have "Rack 1".
        word = word with { Value = word.Value.Trim().Replace(' ', '-') };
        if (SiteLabel.IsValid(word.Value))
        {
            return word;
        }

        problems.Add(
            word.At,
            TopologyProblemCode.SiteName,
            $"{owner}: {kind} {Spelling.Shown(word.Value)}",
            SiteLabel.Form,
            "remove the other characters"
        );
        return null;
    }

    /// <summary>One part for each DIE; a part without a DIE would be dropped in silence, and is a mistake.</summary>
    private List<(int Die, Located<string> Part)> PartsOfDies(DraftNode node, string key, Located<string> word)
    {
        var parts = Parts(word).Index().ToList();
        if (parts.Count > node.Dies.Count)
        {
            problems.Add(
                parts[node.Dies.Count].Item.At,
                TopologyProblemCode.UnknownMember,
                $"{node.Owner}: {key}= has {parts.Count} parts for {node.Dies.Count} DIEs",
                "at most one value per eid or address",
                "remove the extra values, or add the missing eid or address"
            );
        }

        return parts[..Math.Min(parts.Count, node.Dies.Count)];
    }

    public static IEnumerable<Located<string>> Parts(Located<string> word) =>
        InventoryEntry.Split(word, letter => letter == ',');
}
