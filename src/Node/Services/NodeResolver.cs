using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Services;

/// <summary>Resolves the node names and host lists of requests, or fails the call with the reason.</summary>
internal static class NodeResolver
{
    private const int ShownLength = 200;

    /// <summary>A server or an agent.</summary>
    public static TopologyNode Monitored(this SiteDirectory site, string name) =>
        site.FindNode(name)
        ?? throw (
            site.IdOf(name) is null
                ? NotFound(site, name)
                : new RpcException(new(StatusCode.FailedPrecondition, $"{name} has never joined"))
        );

    /// <param name="whyNot">Completes "NAME is an agent, and ...".</param>
    public static TopologyNode Server(this SiteDirectory site, string name, string whyNot) =>
        site.Monitored(name) is { Id.IsAgent: false } server
            ? server
            : throw new RpcException(new(StatusCode.FailedPrecondition, $"{name} is an agent, and {whyNot}"));

    /// <summary>Every node of a host list, by ascending id.</summary>
    /// <param name="removed">Removed nodes that the list may name too. An agent may have taken such a name, which then means both.</param>
    public static EquatableArray<NodeId> All(this SiteDirectory site, string hosts, IEnumerable<NodeId>? removed = null)
    {
        var names = Checked(() => HostList.Parse(hosts).Expand(EntryPayload.NodesMax));
        var former = (removed ?? []).ToLookup(site.NameOf);
        var unknown = names.FindAll(name => site.IdOf(name) is null && !former.Contains(name));
        return unknown.Count > 0
            ? throw NotFound(site, Shown(unknown))
            : [.. names.Select(site.IdOf).OfType<NodeId>().Concat(names.SelectMany(name => former[name])).Order()];
    }

    /// <summary>Tests for the nodes of a host list, removed ones too. Each name, and a node of each range, must be known.</summary>
    /// <param name="forgotten">Removed agents that the site no longer knows.</param>
    public static Func<NodeId, bool> Matcher(
        this SiteDirectory site,
        string hosts,
        Dictionary<NodeId, string>? forgotten = null
    )
    {
        var (list, known) = (Parse(hosts), site.FindEver(hosts));
        RequireKnown(site, list, [.. site.Names(), .. site.RemovedNames(), .. forgotten?.Values.AsEnumerable() ?? []]);
        return node => node == known || list.Contains(forgotten?.GetValueOrDefault(node) ?? site.NameOf(node));
    }

    /// <summary>Fails unless each name of the list is a server or agent, and each range has one. A range may have gaps.</summary>
    public static void RequireKnown(this SiteDirectory site, HostList hosts) =>
        RequireKnown(site, hosts, [.. site.Names()]);

    /// <summary>Tests for the nodes that have all of these labels, each of which some node must have.</summary>
    public static Func<NodeId, bool> LabelMatcher(this SiteDirectory site, IReadOnlyList<Wire.V1.NodeLabel> labels)
    {
        if (labels.Count > NodeLabel.CountMax)
        {
            throw new RpcException(
                new(StatusCode.InvalidArgument, $"a filter has at most {NodeLabel.CountMax} labels")
            );
        }

        foreach (var label in labels)
        {
            site.RequireLabel(label.Key, label.Value);
        }

        return node =>
            labels.All(wanted =>
                site.LabelsOf(node)
                    .Any(label => label.Key == wanted.Key && (wanted.Value.Length == 0 || label.Value == wanted.Value))
            );
    }

    /// <summary>Fails unless some node has the label. An empty value stands for any.</summary>
    public static void RequireLabel(this SiteDirectory site, string key, string value)
    {
        var labels = site.LabelCounts.Keys.ToList();
        var known = labels.ConvertAll(label => value.Length == 0 ? label.Key : label.ToString()).Distinct().ToList();
        var wanted = value.Length == 0 ? key : $"{key}={value}";
        if (!known.Contains(wanted))
        {
            var problem = $"no node has the label {Spelling.Shown(wanted)}{Guess(wanted, known)}";
            throw new RpcException(new(StatusCode.NotFound, problem));
        }
    }

    /// <summary><c>; did you mean "n3"?</c>; empty: no one word is near.</summary>
    public static string Guess(string word, IEnumerable<string> known) =>
        Spelling.Closest(word, known) is { } near ? $"; did you mean \"{near}\"?" : "";

    public static HostList Parse(string hosts) => Checked(() => HostList.Parse(hosts));

    /// <summary>A host list that is short enough for an error message.</summary>
    public static string Shown(IEnumerable<string> names) => HostList.Compress(names, ShownLength);

    private static IEnumerable<NodeId> Ids(this SiteDirectory site) =>
        site
            .Members.Nodes.Select(static node => node.Id)
            .Concat(site.Agents.Active.Keys)
            .Concat(site.Agents.Expected.Keys);

    private static IEnumerable<string> Names(this SiteDirectory site) => site.Ids().Select(site.NameOf);

    private static void RequireKnown(SiteDirectory site, HostList hosts, HashSet<string> names)
    {
        if (hosts.FirstWithout(names) is { } unknown)
        {
            throw NotFound(site, unknown);
        }
    }

    private static T Checked<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException error)
        {
            throw new RpcException(new(StatusCode.InvalidArgument, $"invalid host list: {error.Message}"));
        }
    }

    private static RpcException NotFound(SiteDirectory site, string name)
    {
        var shown = name.Length > 2 * ShownLength ? name[..ShownLength] : name;
        var servers = string.Join(", ", site.Members.Nodes.Select(static node => node.Name));
        var problem =
            site.Agents.Count == 0
                ? $"no node \"{shown}\" in the topology; expected one of: {servers}"
                : $"no server or agent \"{shown}\"; rasctl nodes lists them";
        var hint = site.RemovedNames().Contains(name) ? "; it has been removed" : Guess(name, site.Names());
        return new(new Status(StatusCode.NotFound, problem + hint));
    }
}
