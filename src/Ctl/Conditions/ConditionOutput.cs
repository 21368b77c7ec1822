using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Conditions;

/// <summary>Conditions as text.</summary>
internal static class ConditionOutput
{
    /// <summary>The types, worst first, for the node list.</summary>
    public static Cell Types(NodeView node)
    {
        var all = node
            .Conditions.Select(static view => view.Condition)
            .OrderByDescending(static one => one.Severity)
            .ToList();
        return new(
            Printable.Of(string.Join(',', all.Select(static one => one.Type).Distinct())),
            ToneOf(all.FirstOrDefault()?.Severity ?? default)
        );
    }

    public static void WriteTable(Page page, IEnumerable<NodeView> nodes)
    {
        var rows = nodes
            .SelectMany(static node => node.Conditions, static (node, view) => (node.Name, View: view))
            .ToList();
        if (rows.Count == 0)
        {
            page.Line("no active condition matches");
            return;
        }

        var sheet = new Sheet("NODE", "SEVERITY", "TYPE", "SUBJECT", "COUNT", "SINCE", "CLEARS", "INCIDENT", "REASON");
        foreach (var (name, view) in rows.OrderByDescending(static row => row.View.Condition.Severity))
        {
            var one = view.Condition;
            sheet.Add(
                Printable.Of(name),
                new Cell(EnumNames.Word(one.Severity), ToneOf(one.Severity)),
                Printable.Of(one.Type),
                Printable.Of(one.Subject),
                $"{one.Count}",
                view.HasSinceUnixMs ? Spans.Time(view.SinceUnixMs) : "",
                EnumNames.Word(one.Clearing),
                $"{view.Incident}",
                Printable.Of(one.Location.Length > 0 ? $"{one.Reason} (core: {one.Location})" : one.Reason)
            );
        }

        page.Table(sheet);
    }

    /// <summary>The lines of the status.</summary>
    public static void WriteGroups(Page page, IReadOnlyList<Wire.V1.ConditionGroup> groups)
    {
        if (groups.Count > 0)
        {
            page.Line("conditions (rasctl nodes conditions)");
        }

        foreach (var group in groups)
        {
            var one = group.Latest;
            var nodes = group.Count == 1 ? group.Hosts : $"{group.Count} nodes ({group.Hosts}), latest";
            page.Line(
                Printable.Of($"         {EnumNames.Word(one.Severity)} {one.Type} on {nodes}: {one.Reason}"),
                ToneOf(one.Severity)
            );
        }
    }

    private static Tone ToneOf(ConditionSeverity severity) =>
        severity switch
        {
            ConditionSeverity.Critical => Tone.Bad,
            ConditionSeverity.Warning => Tone.Uneasy,
            _ => Tone.Quiet,
        };
}
