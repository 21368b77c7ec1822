using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Builds a topology from <c>NAME=ADDRESS[,ADDRESS]</c> arguments and a host list or CSV file.</summary>
internal static class HostTopology
{
    /// <summary>For the output of ansible-inventory, which repeats every variable for every host.</summary>
    private const int HostsFileBytesMax = 64 * InputFile.LengthMaxBytes;

    private const int ProblemsOfOneKindMax = 8;

    /// <summary>A new topology; the file's hosts come before the arguments.</summary>
    /// <param name="cluster">Null: the file's <c>cluster=</c> setting, or "cluster".</param>
    /// <exception cref="RefusedException">The input is invalid; the message lists the problems.</exception>
    public static TopologyReading.Accepted Create(
        string? cluster,
        IReadOnlyList<string> hosts,
        string? hostsFile = null
    ) => CreateSite(cluster, hosts, hostsFile, servers: null).Servers;

    /// <summary>The same, with all hosts. Those that <paramref name="servers"/> leaves out of the topology are agents.</summary>
    public static (TopologyReading.Accepted Servers, List<DeclaredNode> Hosts) CreateSite(
        string? cluster,
        IReadOnlyList<string> hosts,
        string? hostsFile,
        ServerChoice? servers
    ) =>
        cluster is null || DnsLabel.IsValid(cluster)
            ? Build(
                new TopologyDraft(new SourceText(hostsFile ?? "hosts", default).At(0)),
                cluster,
                hosts,
                hostsFile,
                servers
            )
            : throw RefusedException.Usage($"cluster name {Spelling.Shown(cluster)} is not {DnsLabel.Form}.");

    /// <summary>The topology with more hosts. Existing and returning nodes keep their ids.</summary>
    /// <exception cref="RefusedException">The input is invalid; the message lists the problems.</exception>
    public static TopologyReading.Accepted Add(
        Topology existing,
        FormerNode[] removed,
        IReadOnlyList<string> hosts,
        string? hostsFile = null
    )
    {
        var (grown, _) = Build(
            TopologyFile.ToDraft(existing, "existing topology"),
            existing.Cluster,
            hosts,
            hostsFile,
            servers: null,
            removed
        );
        return grown.Topology.Nodes.Length > existing.Nodes.Length
            ? grown
            : throw RefusedException.Usage("no hosts to add; give NAME=ADDRESS, e.g. n04=10.0.0.4.");
    }

    /// <summary>The hosts of a list of agents, at least one.</summary>
    /// <param name="warn">Receives each warning.</param>
    /// <exception cref="RefusedException">The input is invalid; the message lists the problems.</exception>
    public static List<DeclaredNode> ReadAgents(IReadOnlyList<string> hosts, string? hostsFile, Action<string> warn)
    {
        var draft = new TopologyDraft(new SourceText(hostsFile ?? "hosts", default).At(0));
        var inventory = Read(draft, null, hosts, hostsFile, new ServerChoice(wanted: null));
        var problems = inventory.ReadAgents();
        if (problems.HasErrors)
        {
            throw Refusal(problems.InOrderOfText());
        }

        foreach (var warning in problems.InOrderOfText())
        {
            warn(warning.ToString());
        }

        return inventory.Declarations.Nodes is { Count: > 0 } nodes
            ? nodes
            : throw RefusedException.Usage("no nodes given; name them, such as 'cn[041-080]', or use --hosts FILE.");
    }

    /// <summary>The topology with an option that it does not set yet.</summary>
    public static Topology With(Topology topology, ClusterOption option, int value) =>
        Topology.Create(
            topology.Cluster,
            topology.Nodes,
            topology.ControlGroup,
            topology.Ub,
            new Tuning(
                topology
                    .Tuning.Overrides.Select(static said => KeyValuePair.Create(said.Option, said.Value))
                    .Append(new(option, value))
            )
        );

    private static (TopologyReading.Accepted Servers, List<DeclaredNode> Hosts) Build(
        TopologyDraft draft,
        string? cluster,
        IReadOnlyList<string> hosts,
        string? hostsFile,
        ServerChoice? servers,
        params FormerNode[] removed
    )
    {
        var inventory = Read(draft, cluster, hosts, hostsFile, servers);
        inventory.Removed = removed;
        var reading = inventory.Build(Limits.NodeCountMax);
        return
            reading is TopologyReading.Accepted accepted
            && reading.All.All(problem => problem.Code != TopologyProblemCode.LinkLocal)
            ? (accepted, inventory.Declarations.Nodes)
            : throw Refusal([.. reading.All]);
    }

    private static RefusedException Refusal(IReadOnlyList<TopologyProblem> problems)
    {
        // A file of another kind has the same few problems on every line.
        var shown = problems
            .GroupBy(problem => problem.Code)
            .SelectMany(kind => kind.Take(ProblemsOfOneKindMax))
            .ToHashSet();
        var more = shown.Count < problems.Count ? $"\n  and {problems.Count - shown.Count} more like these" : "";
        return RefusedException.Usage($"invalid hosts:\n  {string.Join("\n  ", problems.Where(shown.Contains))}{more}");
    }

    private static HostInventory Read(
        TopologyDraft draft,
        string? cluster,
        IReadOnlyList<string> hosts,
        string? hostsFile,
        ServerChoice? servers
    )
    {
        var inventory = new HostInventory(draft, new InventoryOptions(cluster, [], null), servers);
        if (hostsFile is not null)
        {
            if (InputFile.Refusal(hostsFile, out var bytes) is { } reason)
            {
                bytes =
                    servers is not null
                    && File.Exists(hostsFile)
                    && new FileInfo(hostsFile).Length is > InputFile.LengthMaxBytes and <= HostsFileBytesMax
                        ? File.ReadAllBytes(hostsFile)
                        : throw RefusedException.Usage(
                            $"cannot read the host list {Spelling.Plain(hostsFile, int.MaxValue)}: {reason}."
                        );
            }

            inventory.AddFile(SourceText.Decode(hostsFile, bytes), ipv6IsEid: draft.HasEids);
        }

        foreach (var host in hosts)
        {
            inventory.Add(HostLines.ReadArguments(new(host, new SourceText(host, Encoding.UTF8.GetBytes(host)).At(0))));
        }

        return inventory;
    }
}
