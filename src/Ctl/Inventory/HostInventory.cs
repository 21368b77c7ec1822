using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Inventory;

/// <summary>What an operator adds to an inventory on the command line.</summary>
/// <param name="Cluster">Null: as the inventory says.</param>
/// <param name="Control">Empty: as the inventory says.</param>
/// <param name="Grpc">Null: as the inventory says.</param>
internal sealed record InventoryOptions(string? Cluster, IReadOnlyList<Located<string>> Control, Located<string>? Grpc);

/// <summary>Validates the entries of host lists and spreadsheets and builds a topology from them.</summary>
/// <param name="draft">Empty, or an existing topology to which hosts are added.</param>
/// <param name="servers">Null: every host is a node of the topology.</param>
internal sealed class HostInventory(TopologyDraft draft, InventoryOptions options, ServerChoice? servers = null)
{
    public static readonly string[] CommonKeys =
    [
        "cluster",
        "jetty",
        "control",
        "grpc",
        "panic_ms",
        "kernel_reboot_ms",
    ];
    public static readonly string[] NodeKeys =
    [
        "id",
        "port",
        "cna",
        "rack",
        "switch",
        "grpc",
        "panic_ms",
        "kernel_reboot_ms",
        HostDeclarations.LabelsKey,
    ];

    /// <summary>With agents.</summary>
    public const int SiteEntryCountMax = Limits.AgentCountMax + Limits.NodeCountMax;

    private readonly int entryCountMax = servers is null ? 1000 : SiteEntryCountMax;
    private readonly HashSet<string> saidOfAll = new(StringComparer.Ordinal);
    private readonly ProblemList problems = new();
    private readonly List<InventoryEntry> entries = [];
    private Located<string>? grpcPattern = options.Grpc;

    /// <summary>After <see cref="Build"/> or <see cref="ReadAgents"/>: the hosts' addresses and labels.</summary>
    public HostDeclarations Declarations { get; } = new(keepsLabels: servers is not null);

    /// <summary>The members that the existing topology once had. Their ids go to no other name.</summary>
    public IReadOnlyList<FormerNode> Removed { get; set; } = [];

    private SettingValues Values => new(problems);

    /// <summary>The map of an inventory.</summary>
    public static TopologyReading Read(SourceText source, InventoryOptions options, int? nodeCountMax)
    {
        var inventory = new HostInventory(new TopologyDraft(source.At(0)), options);
        inventory.AddFile(source, ipv6IsEid: true);
        return inventory.Build(nodeCountMax);
    }

    public void Add(IEnumerable<InventoryEntry> written)
    {
        foreach (var entry in written.TakeWhile(_ => entries.Count <= entryCountMax))
        {
            try
            {
                entries.AddRange(entry.Expand(entryCountMax));
            }
            catch (FormatException error)
            {
                RefuseRange(entry.Name!, error, problems);
            }
        }
    }

    public static void RefuseRange(Located<string> name, FormatException error, ProblemList problems) =>
        problems.Add(
            name.At,
            TopologyProblemCode.Name,
            $"{Spelling.Shown(name.Value)}: {error.Message}",
            "ranges such as cn[01-04,07] and 10.0.0.[1-5]",
            "correct the range"
        );

    /// <param name="source">From <see cref="SourceText.Decode"/>.</param>
    public void AddFile(SourceText source, bool ipv6IsEid) => Add(HostFile.Read(source, ipv6IsEid, problems));

    /// <summary>Validates every host as an agent.</summary>
    /// <returns>The errors and warnings.</returns>
    public ProblemList ReadAgents()
    {
        if (TryReadSettings())
        {
            _ = ReadDistinct(entries.FindAll(entry => entry.Name is not null));
        }

        return problems;
    }

    private bool TryReadSettings()
    {
        if (entries.Count > entryCountMax)
        {
            problems.Add(
                draft.At,
                TopologyProblemCode.NodeCount,
                $"the list has more than {entryCountMax} entries",
                servers is null ? $"at most {Limits.NodeCountMax} nodes" : $"at most {Limits.AgentCountMax} agents",
                "list only this cluster's nodes"
            );
        }

        // Rows are missing, so the rules would report follow-on errors.
        if (problems.HasErrors)
        {
            return false;
        }

        foreach (var (key, value) in entries.Where(entry => entry.Name is null).SelectMany(entry => entry.Settings))
        {
            ReadCommon(key, value);
        }

        return true;
    }

    public TopologyReading Build(int? nodeCountMax)
    {
        if (!TryReadSettings())
        {
            return new TopologyReading.Refused(problems.InOrderOfText());
        }

        var hosts = entries.FindAll(entry => entry.Name is not null);
        if (servers?.Applies(hosts.Count) != true)
        {
            hosts.ForEach(entry => draft.Nodes.Add(ReadNode(entry)));
        }
        else if (!TryAddServers(hosts, servers))
        {
            return new TopologyReading.Refused(problems.InOrderOfText());
        }

        draft.NodeCount = draft.Nodes.Count;
        if (options.Control is [var first, ..])
        {
            draft.Control = ControlOf(first.At, options.Control);
        }

        draft.Cluster = options.Cluster ?? draft.Cluster ?? "cluster";
        draft.Control ??= ControlChoice.Spread(draft);
        CheckLoopback();
        return TopologyBuilder.Build(draft, problems, nodeCountMax);
    }

    private List<DraftNode> ReadDistinct(List<InventoryEntry> hosts)
    {
        var (nodes, names) = (hosts.ConvertAll(ReadNode), new HashSet<string>());
        foreach (var node in nodes.Where(node => !names.Add(node.Name!.Value)))
        {
            problems.Add(
                node.At,
                TopologyProblemCode.Name,
                $"{node.Owner} is listed twice",
                "each name once",
                "remove or rename one"
            );
        }

        return nodes;
    }

    /// <summary>Validates all hosts, and adds the servers to the draft.</summary>
    private bool TryAddServers(List<InventoryEntry> hosts, ServerChoice choice)
    {
        var nodes = ReadDistinct(hosts);
        if (problems.HasErrors)
        {
            return false;
        }

        var chosen = choice.Choose(nodes, draft.Control);
        foreach (var (node, entry) in nodes.Zip(hosts))
        {
            if (!chosen.Contains(node))
            {
                continue;
            }

            node.Id = entry.Settings.Exists(one => one.Key.Value == "id")
                ? node.Id
                : new(IdFor(node.Name!.Value), node.At);
            draft.Nodes.Add(node);
        }

        return true;
    }

    private static DraftControl ControlOf(Place at, IReadOnlyList<Located<string>> names) =>
        new(at, names.Count, [.. names.Select(name => name with { Value = HostName.FirstLabel(name.Value) })]);

    private DraftNode ReadNode(InventoryEntry entry)
    {
        var written = entry.Name!;
        var isAlone = entry.Addresses.Count + entry.Eids.Count == 0;
        var isHost =
            HostPort.TryParse(written.Value, TopologyDie.GrpcPortDefault, out var host)
            && host.IsName
            && (isAlone || !written.Value.Contains(':', StringComparison.Ordinal));
        var name = isHost ? written with { Value = HostName.FirstLabel(host.Host) } : written;
        var node = new DraftNode($"node {Spelling.Shown(name.Value)}", name.At)
        {
            Id = new Located<int>(IdFor(name.Value), name.At),
            Name = name,
            DiesAt = name.At,
        };
        if (!node.HasName)
        {
            problems.Add(
                name.At,
                TopologyProblemCode.Name,
                $"{Spelling.Shown(name.Value)} is not a node name",
                DnsLabel.Form,
                "give a name and an address, e.g. n01=10.0.0.1"
            );
        }

        var said = new HashSet<string>(StringComparer.Ordinal);
        var settings = entry
            .Settings.Where(one => Values.IsNewKey(one.Key, NodeKeys, node.Owner, said))
            .ToDictionary(one => one.Key.Value, one => one.Value);
        if (settings.Remove("id", out var id))
        {
            node.Id = Values.NumberOf("id", id, TopologyProblemCode.NodeId);
        }

        AddDies(node, entry, settings);
        foreach (var (key, value) in settings)
        {
            Values.ReadKey(node, key, value);
        }

        Declarations.Add(node, settings.GetValueOrDefault(HostDeclarations.LabelsKey), problems);
        return node;
    }

    private int IdFor(string name)
    {
        var used = draft.Nodes.Select(node => node.Id?.Value ?? -1).ToList();
        if (Removed.Where(one => one.Name == name && !used.Contains(one.Node.Value)).ToList() is [var returning, ..])
        {
            return returning.Node.Value;
        }

        // The topology's rules refuse too many nodes, whatever their ids.
        return MemberIds.Unused(used.Concat(Removed.Select(one => one.Node.Value)))
            ?? (
                used.Count >= Limits.NodeCountMax ? used.Count : throw RefusedException.Usage($"{MemberIds.NoneLeft}.")
            );
    }

    private void AddDies(DraftNode node, InventoryEntry entry, Dictionary<string, Located<string>> settings)
    {
        List<Located<string>> addresses =
        [
            .. entry.Addresses,
            .. settings.TryGetValue("grpc", out var grpc) ? SettingValues.Parts(grpc) : [],
        ];
        var port = settings.TryGetValue("port", out var given)
            ? Values.NumberOf("port", given, TopologyProblemCode.Address)?.Value
            : null;
        for (var index = 0; index < Math.Max(1, Math.Max(entry.Eids.Count, addresses.Count)); index++)
        {
            var eid = entry.Eids.ElementAtOrDefault(index);
            var die = new DraftDie(node.Owner, index)
            {
                IsAddressOnly = eid is null,
                Eid = eid is null ? null : AddressReader.ReadShortEid(node.Owner, eid, problems),
            };
            node.Dies.Add(die);
            var address = addresses.ElementAtOrDefault(index) ?? grpcPattern;
            die.IsGrpcDefault = address is null && eid is not null;
            if (!node.HasName || (eid is not null && die.Eid is null))
            {
                continue;
            }

            die.Grpc =
                die.IsGrpcDefault && port is null ? GrpcPattern.Default(die, problems)
                : address?.Value.Contains('{', StringComparison.Ordinal) == true
                    ? GrpcPattern.Fill(address, node, index, problems, port)
                : AddressReader.ReadHost(
                    node.Owner,
                    address ?? eid ?? entry.Name!,
                    port ?? TopologyDie.GrpcPortDefault,
                    problems
                );
        }
    }

    // Typically the 127.0.1.1 line of a copied /etc/hosts.
    private void CheckLoopback()
    {
        var byLoopback = draft
            .Nodes.SelectMany(node => node.Dies)
            .Where(die => die.Grpc is { Value.IsName: false })
            .ToLookup(die => die.Grpc!.Value.IsLoopback);
        foreach (var die in byLoopback[true].Where(_ => byLoopback.Contains(false)))
        {
            problems.Add(
                die.Grpc!.At,
                TopologyProblemCode.MixedLoopback,
                $"{die.NodeOwner}: {die.Grpc.Value} is a loopback address",
                "loopback addresses for all nodes or none",
                "write the address at which the other nodes reach it, or remove the line if it is no node"
            );
        }
    }

    private void ReadCommon(Located<string> name, Located<string> value)
    {
        var key = Values.IsNewKey(name, CommonKeys, "the cluster", saidOfAll) ? name.Value : null;
        switch (key)
        {
            case "cluster":
                draft.Cluster = value.Value;
                if (!DnsLabel.IsValid(value.Value))
                {
                    problems.Add(
                        value.At,
                        TopologyProblemCode.Name,
                        $"cluster {Spelling.Shown(value.Value)}",
                        DnsLabel.Form,
                        "write a name such as demo"
                    );
                }

                break;
            case "jetty":
                draft.Jetty = Values.NumberOf("jetty", value, TopologyProblemCode.JettyRange);
                break;
            case "control":
                draft.Control = ControlOf(value.At, [.. SettingValues.Parts(value)]);
                break;
            case "grpc":
                grpcPattern ??= value;
                break;
            case "panic_ms":
                draft.Timeouts.PanicMs = Values.NumberOf("panic_ms", value, TopologyProblemCode.Timeout);
                break;
            case "kernel_reboot_ms":
                draft.Timeouts.KernelRebootMs = Values.NumberOf("kernel_reboot_ms", value, TopologyProblemCode.Timeout);
                break;
            default:
                break;
        }
    }
}
