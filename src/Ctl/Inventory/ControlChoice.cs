using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Chooses the first voters where nobody names them: as far apart as racks and switches allow.</summary>
internal static class ControlChoice
{
    /// <summary>5 nodes, with fewer 3 or 1; null: no places are named, and the first ones will do.</summary>
    public static DraftControl? Spread(TopologyDraft draft)
    {
        var size =
            draft.Nodes.Count >= 5 ? 5
            : draft.Nodes.Count >= 3 ? 3
            : 1;
        if (size == 1 || draft.Nodes.TrueForAll(node => PlacesOf(node).Length == 0))
        {
            return null;
        }

        var names = Apart(draft.Nodes, size, []).ConvertAll(node => node.Name!);
        return new DraftControl(draft.At, names.Count, names);
    }

    /// <summary>The required nodes and others, up to <paramref name="size"/>, in the order of <paramref name="nodes"/>.</summary>
    public static List<DraftNode> Apart(List<DraftNode> nodes, int size, List<DraftNode> required)
    {
        var chosen = new List<DraftNode>(required);
        while (chosen.Count < Math.Min(size, nodes.Count))
        {
            // The one that shares least with those that are chosen; among equals the first.
            var taken = chosen.SelectMany(PlacesOf).ToList();
            var next = nodes
                .Except(chosen)
                .MinBy(node => PlacesOf(node).Sum(place => taken.Count(other => other == place)));
            chosen.Add(next!);
        }

        return nodes.FindAll(chosen.Contains);
    }

    // A switch counts where it takes the whole node with it.
    private static string[] PlacesOf(DraftNode node)
    {
        var switches = node.Dies.Select(die => die.Switch?.Value).Distinct().ToList();
        return
        [
            .. node.Rack is { } rack ? ["rack " + rack.Value] : Array.Empty<string>(),
            .. switches is [{ } only] ? ["switch " + only] : Array.Empty<string>(),
        ];
    }
}
