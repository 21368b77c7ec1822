using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Sentry.Settings;

/// <summary>What the operator adds to sysSentry's settings to complete a topology.</summary>
public sealed record SettingsTopologyOptions
{
    /// <summary>The cluster's name.</summary>
    public string Cluster { get; init; } = "cluster";

    /// <summary>Node names in order, which override the names found in the settings.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The first voters; empty: the default.</summary>
    public IReadOnlyList<Located<string>> Control { get; init; } = [];

    /// <summary>Where gRPC listens: host:port with <c>{name}</c>, <c>{id}</c>, <c>{die}</c>. Null: the eids, port 7400.</summary>
    public Located<string>? GrpcPattern { get; init; }

    /// <summary>Check only the UnifiedBus settings, so that an eid that gRPC cannot dial is not an error.</summary>
    public bool IsOfUbOnly { get; init; }
}

/// <summary>Builds a draft topology from the nodes' sysSentry settings.</summary>
public static class SettingsTopology
{
    /// <summary>Returns a draft that has not been validated yet.</summary>
    public static TopologyDraft Draft(
        IReadOnlyList<NodeSettings> settings,
        SettingsTopologyOptions options,
        ProblemList problems
    )
    {
        var reported = settings.Where(node => node.IsMentioned).ToList();
        var start = reported.Count > 0 ? reported[0].At : new SourceText("nothing", default).At(0);
        var draft = new TopologyDraft(start) { Cluster = options.Cluster };
        foreach (var (id, node) in reported.Index())
        {
            draft.Nodes.Add(NodeOf(id, node, options, problems));
        }

        if (reported is [{ } only] && draft.Nodes[0].Dies.Count > 0)
        {
            AddPeers(draft, only, options, problems);
        }

        foreach (var node in draft.Nodes)
        {
            AddAddresses(node, options, problems);
        }

        draft.NodeCount = draft.Nodes.Count;
        draft.Control = options.Control is [var first, ..]
            ? new DraftControl(first.At, options.Control.Count, [.. options.Control])
            : null;
        HoistTimeouts(draft);
        return draft;
    }

    private static DraftNode NodeOf(
        int id,
        NodeSettings settings,
        SettingsTopologyOptions options,
        ProblemList problems
    )
    {
        var name = id < options.Names.Count ? options.Names[id] : settings.Name ?? NameOf(id);
        var node = new DraftNode($"node {Spelling.Shown(name)}", settings.At)
        {
            Id = new Located<int>(id, settings.At),
            Name = new Located<string>(name, settings.At),
            Cna = settings.Cna,
            DiesAt = settings.OwnEidsAt ?? settings.Lists?.FirstOrDefault()?.At,
        };
        CheckName(name, settings.At, problems);
        node.Timeouts.PanicMs = settings.Timeouts.PanicMs;
        node.Timeouts.KernelRebootMs = settings.Timeouts.KernelRebootMs;
        node.Peers = new DraftPeers
        {
            Jetty = settings.Jetty,
            Eids = settings.Lists,
            Cnas = settings.Cnas,
            HasBadCna = settings.HasCna && settings.Cna is null,
            HasBadCommand = settings.HasBadCommand,
        };

        // Each list starts with the node's own eid, so the lists can stand in for a missing --eid.
        var eids = settings.OwnEids ?? settings.Lists?.Select(list => list.Items.FirstOrDefault()).ToList() ?? [];
        if (eids.Count == 0 && !settings.HasBadCommand)
        {
            problems.Add(
                settings.At,
                TopologyProblemCode.EidMissing,
                $"{node.Owner} has no eid of its own",
                "1 or 2 eids",
                "add: sentryctl set sentry_remote_reporter --eid='...'"
            );
        }

        foreach (var (die, eid) in eids.Index())
        {
            node.Dies.Add(new DraftDie(node.Owner, die) { Eid = eid });
        }

        return node;
    }

    // Infers the other nodes from one node's lists by position: entry 3 of every list is the same node.
    private static void AddPeers(
        TopologyDraft draft,
        NodeSettings only,
        SettingsTopologyOptions options,
        ProblemList problems
    )
    {
        var lists = only.Lists ?? [];
        var count = lists.Count == 0 ? 0 : lists.Max(list => list.Items.Count);
        if (count < 2)
        {
            return;
        }

        var cnas = only.Cnas?.Items.Where(cna => cna.Value != only.Cna?.Value).ToList() ?? [];
        var hasAll = cnas.Count == count - 1;
        var peers = FormattableString.Invariant($"{count - 1} node{(count == 2 ? " is" : "s are")}");
        var misfit = FormattableString.Invariant($"; its {cnas.Count} CNAs do not match {count - 1} nodes");
        problems.Add(
            lists[0].At,
            TopologyProblemCode.AssumedPeers,
            $"{peers} known only from the peer lists of {draft.Nodes[0].Owner}{(hasAll || cnas.Count == 0 ? "" : misfit)}",
            "a script for every node",
            "verify the names, eids and CNAs, or import every node's script"
        );
        var names = NamesOf(count, draft.Nodes[0].Name!.Value, options);
        for (var place = 1; place < count; place++)
        {
            var at = lists.First(list => place < list.Items.Count).Items[place].At;
            var name = names[place];
            CheckName(name, at, problems);
            var peer = new DraftNode($"node {Spelling.Shown(name)}", at)
            {
                Id = new Located<int>(place, at),
                Name = new Located<string>(name, at),
                Cna = hasAll ? cnas[place - 1] : null,
                DiesAt = at,
            };
            foreach (var (die, list) in lists.Index().Where(list => place < list.Item.Items.Count))
            {
                peer.Dies.Add(new DraftDie(peer.Owner, die) { Eid = list.Items[place] });
            }

            draft.Nodes.Add(peer);
        }
    }

    private static void AddAddresses(DraftNode node, SettingsTopologyOptions options, ProblemList problems)
    {
        foreach (var (at, die) in node.Dies.Index().Where(die => die.Item.Eid is not null))
        {
            if (options.GrpcPattern is { } pattern)
            {
                die.Grpc = GrpcPattern.Fill(pattern, node, at, problems);
            }
            else
            {
                die.IsGrpcDefault = true;
                die.Grpc =
                    options.IsOfUbOnly
                    && (!TopologyDie.TryGetGrpcDefault(die.Eid!.Value, out var address) || address.IsLinkLocal)
                        ? GrpcPattern.Fill(new Located<string>("{name}-{die}:7400", die.Eid.At), node, at, problems)
                        : GrpcPattern.Default(die, problems);
            }
        }
    }

    // Timeouts that all nodes share become the cluster's.
    private static void HoistTimeouts(TopologyDraft draft)
    {
        var declared = draft.Nodes.Where(node => node.Peers is not null).ToList();
        if (
            declared
                .Select(node => (node.Timeouts.PanicMs?.Value, node.Timeouts.KernelRebootMs?.Value))
                .Distinct()
                .Count() != 1
        )
        {
            return;
        }

        draft.Timeouts.PanicMs = declared[0].Timeouts.PanicMs;
        draft.Timeouts.KernelRebootMs = declared[0].Timeouts.KernelRebootMs;
        foreach (var node in declared)
        {
            node.Timeouts.PanicMs = null;
            node.Timeouts.KernelRebootMs = null;
        }
    }

    private static void CheckName(string name, Place at, ProblemList problems)
    {
        if (!DnsLabel.IsValid(name))
        {
            problems.Add(
                at,
                TopologyProblemCode.Name,
                $"node name {Spelling.Shown(name)} is not a DNS label",
                DnsLabel.Form,
                "name the nodes with --names"
            );
        }
    }

    // The node that was imported need not be the first: the peers of n02 are named n01, n03 and so on.
    private static List<string> NamesOf(int count, string own, SettingsTopologyOptions options)
    {
        var free = Enumerable.Range(0, count).Select(NameOf).Where(name => name != own).TakeLast(count - 1);
        return [.. free.Prepend(own).Select((name, place) => options.Names.ElementAtOrDefault(place) ?? name)];
    }

    private static string NameOf(int id) => string.Create(CultureInfo.InvariantCulture, $"n{id + 1:00}");
}
