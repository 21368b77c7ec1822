using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Ctl.Maps;

/// <summary>What an operator adds to an inventory on the command line.</summary>
/// <param name="Cluster">Null: as the inventory says.</param>
/// <param name="Control">Empty: as the inventory says.</param>
/// <param name="Grpc">Null: as the inventory says.</param>
internal sealed record InventoryOptions(string? Cluster, IReadOnlyList<Said<string>> Control, Said<string>? Grpc);

/// <summary>Validates the entries of host lists and spreadsheets and builds a topology from them.</summary>
/// <param name="draft">Empty, or an existing topology to which hosts are added.</param>
/// <param name="servers">Null: every host is a node of the topology.</param>
internal sealed class Inventory(MapDraft draft, InventoryOptions options, ServerChoice? servers = null)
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
    private Said<string>? grpcPattern = options.Grpc;

    /// <summary>After <see cref="Build"/> or <see cref="ReadAgents"/>: the hosts' addresses and labels.</summary>
    public HostDeclarations Declarations { get; } = new(keepsLabels: servers is not null);

    /// <summary>The map of an inventory.</summary>
    public static TopologyReading Read(SourceText source, InventoryOptions options, int? nodeCountMax)
    {
        var inventory = new Inventory(new MapDraft(source.At(0)), options);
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
                problems.Add(
                    entry.Name!.At,
                    TopologyProblemCode.Name,
                    $"{Spelling.Shown(entry.Name.Value)}: {error.Message}",
                    "ranges such as cn[01-04,07] and 10.0.0.[1-5]",
                    "correct the range"
                );
            }
        }
    }

    /// <param name="source">From <see cref="SourceText.Decode"/>.</param>
    public void AddFile(SourceText source, bool ipv6IsEid)
    {
        var isBinary = source.Bytes.Contains((byte)0);
        if (!isBinary && AnsibleInventory.Read(source, problems) is { } hosts)
        {
            Add(hosts);
        }
        else if (isBinary || source.Bytes.TrimStart(" \t\n"u8).StartsWith("{"u8))
        {
            problems.Add(
                source.At(0),
                TopologyProblemCode.Syntax,
                "this is a binary or JSON file",
                "a host list, a CSV file or the output of ansible-inventory --list",
                "export a spreadsheet as CSV in UTF-8"
            );
        }
        else if (YamlText.IsYaml(source.Bytes) && !HostTable.HasHeader(source))
        {
            problems.Add(
                source.At(0),
                TopologyProblemCode.Syntax,
                "this file looks like YAML",
                "a host list, a CSV file or the output of ansible-inventory --list",
                "write one node per line, as NAME or NAME ADDRESS"
            );
        }
        else if (HostLines.Lines(source).FirstOrDefault(IsSlurmNode) is [var first, ..])
        {
            problems.Add(
                first.At,
                TopologyProblemCode.Syntax,
                "this is Slurm's configuration",
                "a host list",
                "save its NodeName values, such as cn[01-04], one per line"
            );
        }
        else
        {
            var list = new HostLines(ipv6IsEid, problems);
            Add(HostTable.Read(source, list, problems) ?? list.Read(source));
        }

        static bool IsSlurmNode(List<Said<string>> fields) =>
            fields[0].Value.StartsWith("NodeName=", StringComparison.OrdinalIgnoreCase);
    }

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
        return MapBuilder.Build(draft, problems, nodeCountMax);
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

            node.Id = entry.Settings.Exists(one => one.Key.Value == "id") ? node.Id : new(NextId(), node.At);
            draft.Nodes.Add(node);
        }

        return true;
    }

    private static DraftControl ControlOf(Place at, IReadOnlyList<Said<string>> names) =>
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
            Id = new Said<int>(NextId(), name.At),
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
            .Settings.Where(one => IsNewKey(one.Key, NodeKeys, node.Owner, said))
            .ToDictionary(one => one.Key.Value, one => one.Value);
        if (settings.Remove("id", out var id))
        {
            node.Id = NumberOf("id", id, TopologyProblemCode.NodeId);
        }

        AddDies(node, entry, settings);
        foreach (var (key, value) in settings)
        {
            ReadKey(node, key, value);
        }

        Declarations.Add(node, settings.GetValueOrDefault(HostDeclarations.LabelsKey), problems);
        return node;
    }

    // Gaps are filled last: a removed node's incidents still refer to its id.
    private int NextId()
    {
        var used = draft.Nodes.Select(node => node.Id?.Value ?? -1).Append(-1).ToHashSet();
        return used.Max() < Limits.NodeCountMax - 1
            ? used.Max() + 1
            : Enumerable.Range(0, used.Count).First(id => !used.Contains(id));
    }

    private void AddDies(DraftNode node, InventoryEntry entry, Dictionary<string, Said<string>> settings)
    {
        List<Said<string>> addresses =
        [
            .. entry.Addresses,
            .. settings.TryGetValue("grpc", out var grpc) ? Parts(grpc) : [],
        ];
        var port = settings.TryGetValue("port", out var given)
            ? NumberOf("port", given, TopologyProblemCode.Address)?.Value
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

    private void ReadCommon(Said<string> name, Said<string> value)
    {
        var key = IsNewKey(name, CommonKeys, "the cluster", saidOfAll) ? name.Value : null;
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
                draft.Jetty = NumberOf("jetty", value, TopologyProblemCode.JettyRange);
                break;
            case "control":
                draft.Control = ControlOf(value.At, [.. Parts(value)]);
                break;
            case "grpc":
                grpcPattern ??= value;
                break;
            case "panic_ms":
                draft.Timeouts.PanicMs = NumberOf("panic_ms", value, TopologyProblemCode.Timeout);
                break;
            case "kernel_reboot_ms":
                draft.Timeouts.KernelRebootMs = NumberOf("kernel_reboot_ms", value, TopologyProblemCode.Timeout);
                break;
            default:
                break;
        }
    }

    private void ReadKey(DraftNode node, string key, Said<string> value)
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

    private bool IsNewKey(Said<string> key, string[] known, string owner, HashSet<string> said)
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

    private void ReadCna(DraftNode node, Said<string> word)
    {
        var isNumber = TryParseNumber(word.Value, out var value);
        node.Cna =
            AddressReader.ReadCna(
                node.Owner,
                word with
                {
                    Value = isNumber ? word.Value : Spelling.Shown(word.Value),
                },
                isNumber ? value : null,
                problems
            ) ?? node.Cna;
    }

    private Said<int>? NumberOf(string name, Said<string> word, TopologyProblemCode code)
    {
        if (TryParseNumber(word.Value, out var value) && value <= int.MaxValue)
        {
            return new Said<int>((int)value, word.At);
        }

        problems.Add(word.At, code, $"{name} is {Spelling.Shown(word.Value)}", "a whole number", "use digits only");
        return null;
    }

    private Said<string>? SiteOf(string owner, string kind, Said<string> word)
    {
        // Spreadsheets have "Rack 1".
        word = word with
        {
            Value = word.Value.Trim().Replace(' ', '-'),
        };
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
    private List<(int Die, Said<string> Part)> PartsOfDies(DraftNode node, string key, Said<string> word)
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

    private static IEnumerable<Said<string>> Parts(Said<string> word) =>
        InventoryEntry.Split(word, letter => letter == ',');
}
