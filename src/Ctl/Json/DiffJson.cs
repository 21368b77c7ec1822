using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl topology diff prints.</summary>
internal record DiffJson(
    string BeforeDigest,
    string AfterDigest,
    IEnumerable<ChangeJson> Changes,
    IEnumerable<ChangedLinkJson> Links,
    int LinksThatStay
) : ICtlReply
{
    public static DiffJson Of(Topology before, Topology after, TopologyDiff diff) =>
        new(
            before.Digest.ToString(),
            after.Digest.ToString(),
            diff.Cluster.Select(change => ChangeJson.Of(null, change))
                .Concat(diff.Nodes.SelectMany(node => node.Value.Select(change => ChangeJson.Of(node.Key, change)))),
            diff.Links.Where(link => link.Fate != LinkFate.Stays)
                .Select(link => new ChangedLinkJson(
                    [link.One, link.Other],
                    PlannedLinkJson.DieOf(link.Die, link.Transport),
                    PlannedLinkJson.WordOf(link.Transport),
                    WordOf(link.Fate)
                )),
            diff.Links.Count(link => link.Fate == LinkFate.Stays)
        );

    private static string WordOf(LinkFate fate) =>
        fate switch
        {
            LinkFate.GoesDown => "goes_down",
            LinkFate.ComesUp => "comes_up",
            LinkFate.Remade => "remade",
            _ => "stays",
        };
}

/// <summary>What rasctl topology apply prints. The inherited members follow its own.</summary>
internal sealed record AppliedJson : DiffJson
{
    internal AppliedJson(ulong before, ulong? applied, DiffJson diff)
        : base(diff) => (VersionBefore, Version) = (before, applied);

    public ulong VersionBefore { get; }

    public ulong? Version { get; }
}

internal sealed record ChangeJson(string? Node, string What, string? Before, string? After)
{
    public static ChangeJson Of(string? node, TopologyChange change) =>
        new(node.OrNull(), change.What, change.Before.OrNull(), change.After.OrNull());
}

internal sealed record ChangedLinkJson(IEnumerable<string> Nodes, int? Die, string Transport, string Fate);
