using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A member's id stays paired with its name forever. Incidents, orders and other records are stored by id, so a new member with
/// an old id would inherit them.</summary>
public static class MemberIds
{
    /// <summary>What an operator can do when <see cref="Unused"/> finds nothing.</summary>
    public const string NoneLeft =
        "all 32 member ids have been used; give the machine the name and id of a removed member, whose history it then continues, or add it as an agent";

    /// <summary>An id that is not in <c>used</c>, or null if all are taken.</summary>
    /// <remarks>Gaps are filled last, because a caller without the ledger may not know every removed member.</remarks>
    public static int? Unused(IEnumerable<int> used)
    {
        var taken = used.ToHashSet();
        var highest = taken.DefaultIfEmpty(-1).Max();
        return Enumerable
            .Range(0, Limits.NodeCountMax)
            .Where(id => !taken.Contains(id))
            .OrderBy(id => id < highest)
            .Select(static id => (int?)id)
            .FirstOrDefault();
    }

    /// <summary>Why <c>next</c> is refused for changing or reusing an id. Null if all its ids are allowed.</summary>
    internal static string? WhyNot(Topology now, EquatableArray<FormerNode> former, Topology next)
    {
        List<FormerNode> known = [.. now.Nodes.Select(static node => new FormerNode(node.Id, node.Name)), .. former];
        foreach (var node in next.Nodes.Where(node => !known.Contains(new(node.Id, node.Name))))
        {
            if (known.FindAll(one => one.Name == node.Name) is [var same, ..])
            {
                return $"{node.Name} cannot change its id from {same.Node.Value} to {node.Id.Value}; keep the id {same.Node.Value}";
            }

            if (known.FindAll(one => one.Node == node.Id) is [var owner])
            {
                var used = known.Select(static one => one.Node).Concat(next.Nodes.Select(static one => one.Id));
                var advice = Unused(used.Select(static id => id.Value)) is { } free
                    ? $"give {node.Name} the unused id {free}"
                    : NoneLeft;
                var removed = former.Contains(owner) ? "the removed member " : "";
                return $"id {node.Id.Value} belongs to {removed}{owner.Name}; {advice}";
            }
        }

        return null;
    }
}
