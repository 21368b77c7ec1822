using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary><c>rasctl init</c>.</summary>
internal sealed class InitCommand(AskingOptions asking, Surroundings surroundings)
{
    private readonly SetupOptions shared = new();
    private readonly Argument<string[]> nodes = new("NODE")
    {
        Description = "NAME=ADDRESS[:PORT], with a second address after a comma; or a host name or range",
    };
    private readonly Option<string?> hosts = new("--hosts")
    {
        HelpName = "FILE",
        Description = "Read nodes from a host list, CSV file or ansible-inventory --list output",
    };
    private readonly Option<bool> kubernetes = new("--kubernetes")
    {
        Description = "Write the Helm chart's values for kubectl's Nodes. NODE names servers outside Kubernetes",
    };
    private readonly Option<string?> cluster = new("--cluster")
    {
        HelpName = "NAME",
        Description = "The name of the new cluster",
    };
    private readonly Option<string?> servers = new("--servers")
    {
        HelpName = "N|HOSTLIST",
        Description = "Make only these hosts servers, and the others agents. Default: all; 3 or 5 of more than 32",
    };
    private readonly Option<string?> output = new("--out")
    {
        HelpName = "DIR",
        Description = $"The directory of the bundles. Default: {Bundles.DirectoryDefault}",
    };
    private readonly Option<bool> add = new("--add") { Description = "Add the nodes to the cluster in --out" };
    private readonly Option<string?> role = new("--role")
    {
        HelpName = "ROLE",
        Description = "With --add: server or agent. Default: agent, if the cluster takes agents",
    };
    private readonly Option<bool> maySleep = new("--nodes-may-sleep")
    {
        Description = "The site powers idle nodes off, so a node that is off is no warning",
    };
    private readonly Option<string?> webhook = new("--webhook")
    {
        HelpName = "URL",
        Description = "Send notifications to this webhook, Alertmanager (/api/v2/alerts) or Slack URL",
    };
    private readonly EtcdFlags etcd = new();
    private readonly Option<string?> clusterKey = new("--cluster-key")
    {
        HelpName = "FILE",
        Description = "Keep this cluster key instead of creating one",
    };

    public Command Create()
    {
        var command = new Command(
            "init",
            """
            Set up a cluster with TLS: write a CA, admin credentials and a bundle for each node.

            With --topology, start from the nodes of an existing cluster.
            With --kubernetes, --hosts takes the output of kubectl get nodes -o json in place of a call.
            """
        )
        {
            nodes,
            hosts,
            kubernetes,
            cluster,
            servers,
            output,
            add,
            role,
            maySleep,
            webhook,
            clusterKey,
            shared.CaCertificate,
            shared.CaKey,
            shared.Lifetime,
        };
        role.AcceptOnlyFromAmong("server", "agent");
        etcd.AddFlagsTo(command);
        command.SetAction(parsed =>
            SetupFiles.Run(() =>
            {
                var directory = parsed.GetValue(output) ?? Bundles.DirectoryDefault;
                var message = parsed.GetValue(add) ? AddNodes(parsed, directory) : CreateCluster(parsed, directory);
                new SetupOutput(asking, surroundings).Done(parsed, "directory", directory, message);
            })
        );
        return command;
    }

    private string CreateCluster(ParseResult parsed, string directory)
    {
        var path = Path.Combine(directory, Bundles.CaName);
        if (Directory.Exists(path))
        {
            throw new CredentialException(
                $"{directory} already holds a cluster; add nodes with --add, or choose another --out"
            );
        }

        if (parsed.GetValue(role) is not null)
        {
            throw RefusedException.Usage("--role is only for --add; choose a new cluster's servers with --servers.");
        }

        var store = etcd.ReadFlags(parsed);
        if (store is { IsClearText: true })
        {
            throw RefusedException.Usage(
                "--etcd: http would send kernel lines and job names in clear text; use https, or http on a loopback address."
            );
        }

        var pager = parsed.GetValue(webhook) is { } url ? new WebhookSetup(url) : null;
        var pods = parsed.GetValue(kubernetes) ? ReadKubernetes(parsed, ca: null) : null;
        var (topology, inventory) = pods is null ? ReadTopology(parsed, ca: null) : (pods.Topology, pods.Inventory);
        if (AddressConflicts.Find(topology, [], inventory) is { } conflict)
        {
            throw RefusedException.Usage($"{conflict}; correct one of them.");
        }

        var others = inventory.Select(host => host.Name).Where(name => topology.FindNode(name) is null).ToList();
        var agents = others.Count > 0 && pods is null ? new AgentSetup(others) : null;
        if (agents is not null)
        {
            topology = AgentSetup.Enable(topology);
        }

        if (
            parsed.GetValue(maySleep)
            && !topology.Tuning.Overrides.Any(said => said.Option == ClusterOption.NodesMaySleep)
        )
        {
            topology = HostTopology.With(topology, ClusterOption.NodesMaySleep, 1);
        }

        var authority = shared.AuthorityOf(parsed, topology.Cluster);
        var key =
            parsed.GetValue(clusterKey) is not { } keyPath ? ClusterKeyFile.Generate()
            : ClusterKeyFile.Read(keyPath).Error is { } error ? throw new CredentialException($"--cluster-key: {error}")
            : PemFiles.Text(keyPath);
        var names = topology.Nodes.Select(node => node.Name).ToList();
        SetupFiles.Create(directory, () =>
        {
            SetupFiles.Write(path, CaDirectory.TopologyName, TopologyFile.WriteShort(topology));
            SetupFiles.Write(path, CaDirectory.ClusterKeyName, key);
            SetupFiles.Write(path, PemFiles.Authorities, authority.Certificate);
            SetupFiles.Write(path, CaDirectory.KeyName, authority.Key);
            using var ca = new CaDirectory(path);
            ca.Revoke([]);
            var (bundles, extras) = (new Bundles(ca), new ServerExtras(path));

            // A server's rack is in the topology.
            if (others.Count > 0 || inventory.Exists(host => host.Labels.Any(one => one.Key != NodeLabel.Rack)))
            {
                extras.SaveInventory(inventory);
            }

            if (store is not null)
            {
                extras.SaveEtcd(store);
            }

            if (pager is not null)
            {
                SetupFiles.Write(path, ServerExtras.NotificationsName, pager.Text);
            }

            names.ForEach(name => bundles.WriteNode(name, shared.LifetimeOf(parsed)));
            bundles.WriteClient(bundles.Admin, AccessRole.Admin, Bundles.AdminName, shared.LifetimeOf(parsed));
            new MonitoringBundle(ca).Write(shared.LifetimeOf(parsed), pager);
            if (agents is not null)
            {
                bundles.WriteAgents(agents.Scope, shared.LifetimeOf(parsed));
            }

            pods?.Save(ca, shared.LifetimeOf(parsed));
        });
        var keep = string.Join(
            '\n',
            [
                .. pager?.Notes(Path.Combine(directory, Bundles.AdminName)) ?? [],
                $"Keep {path} private and backed up: it issues all certificates and tokens.",
            ]
        );
        if (pods is not null)
        {
            return $"{pods.Steps(directory, before: null)}\n{keep}";
        }

        if (agents is not null)
        {
            var areNamed = parsed.GetValue(servers)?.All(char.IsAsciiDigit) == false;
            return string.Join(
                '\n',
                [
                    agents.Steps(topology, directory),
                    MonitoringBundle.Step(directory),
                    keep,
                    .. agents.Notes(topology, areNamed, hasEtcd: store is not null),
                ]
            );
        }

        return $"""
            Wrote cluster {topology.Cluster} to {directory}, with bundles for {string.Join(", ", names)}.
            1. Copy the contents of {Path.Combine(directory, "NODE")} to /etc/clusterras on each node.
            2. On each node: systemctl enable --now rasd
            3. Check: rasctl --credentials {Path.Combine(directory, Bundles.AdminName)} status
            {MonitoringBundle.Step(directory)}
            {keep}
            """;
    }

    private string AddNodes(ParseResult parsed, string directory)
    {
        if (
            new[] { webhook, clusterKey, shared.CaCertificate, shared.CaKey }.FirstOrDefault(option =>
                parsed.GetValue(option) is not null
            ) is
            { } unused
        )
        {
            throw RefusedException.Usage($"{unused.Name} is only for a new cluster, not for --add.");
        }

        if (parsed.GetValue(maySleep) || etcd.ReadFlags(parsed) is not null)
        {
            throw RefusedException.Usage("--nodes-may-sleep and --etcd are only for a new cluster, not for --add.");
        }

        using var ca = new CaDirectory(Path.Combine(directory, Bundles.CaName));
        SetupOptions.UseNewestTopology(ca, asking.NamedTopologyPath(parsed), surroundings);
        if (parsed.GetValue(kubernetes))
        {
            return AddKubernetes(parsed, ca, directory);
        }

        var areAgents = parsed.GetValue(role) is { } wanted
            ? wanted == "agent"
            : TakesAgents(ca) && (parsed.GetValue(nodes) is [_, ..] || parsed.GetValue(hosts) is not null);
        var steps = areAgents
            ? AddAgents(parsed, ca, directory)
            : AddServers(parsed, ca, directory, ReadTopology(parsed, ca).Topology);
        new HelmValues(ca).Update(surroundings.Note);
        return steps;
    }

    private static bool TakesAgents(CaDirectory ca) => ca.Topology.Tuning[ClusterOption.AgentPort] != 0;

    private static void RequireAgents(CaDirectory ca)
    {
        if (!TakesAgents(ca))
        {
            throw RefusedException.Usage(
                "this cluster takes no agents; set limits.agent_port in its topology first (docs/guides/install.md)."
            );
        }
    }

    private string AddAgents(ParseResult parsed, CaDirectory ca, string directory)
    {
        RequireAgents(ca);
        RequireSameCluster(parsed, ca.Topology, named: null);
        var (given, file) = (parsed.GetValue(nodes) ?? [], parsed.GetValue(hosts));
        string[] arguments = file is null ? given : ["--hosts", file, .. given];
        var agents = HostTopology.ReadAgents(given, file, surroundings.Note);
        surroundings.Note(HostSummary.Of(agents));
        return new AddedAgents(ca, directory).Write(agents, arguments, shared.LifetimeOf(parsed));
    }

    private string AddKubernetes(ParseResult parsed, CaDirectory ca, string directory)
    {
        if (parsed.GetValue(role) is not null || parsed.GetValue(nodes) is [_, ..])
        {
            throw RefusedException.Usage(
                "--add --kubernetes takes no NODE or --role: Nodes join as agents by themselves, and --servers names those that become servers."
            );
        }

        RequireAgents(ca);
        var (before, pods) = (ca.Topology, ReadKubernetes(parsed, ca));
        new ServerExtras(ca.Path).RequireOwnAddresses(pods.Topology, pods.Inventory);
        if (!pods.Topology.Equals(ca.SavedTopology))
        {
            _ = AddServers(parsed, ca, directory, pods.Topology);
        }

        pods.Save(ca, shared.LifetimeOf(parsed));
        return pods.Steps(directory, before);
    }

    private KubernetesSetup ReadKubernetes(ParseResult parsed, CaDirectory? ca)
    {
        if (ca is null && asking.NamedTopologyPath(parsed) is not null)
        {
            throw RefusedException.Usage(
                "--kubernetes starts from no --topology; run rasctl init --topology FILE, and then rasctl init --add --kubernetes."
            );
        }

        RequireSameName(parsed, ca?.Topology, named: null);
        var found = KubernetesHost.ReadAll(parsed.GetValue(hosts), surroundings.Note);
        var setup = ca is null
            ? KubernetesSetup.OfNew(
                found,
                parsed.GetValue(cluster),
                parsed.GetValue(nodes) ?? [],
                parsed.GetValue(servers)
            )
            : KubernetesSetup.OfExisting(found, ca, parsed.GetValue(servers));
        surroundings.Note(HostSummary.Of(setup.Inventory));
        return setup;
    }

    private string AddServers(ParseResult parsed, CaDirectory ca, string directory, Topology topology)
    {
        var before = ca.Topology;
        var admin = Path.Combine(directory, Bundles.AdminName);
        var adminFile = Path.Combine(admin, CaDirectory.TopologyName);
        var bases = TopologyBase.Read(asking.NamedTopologyPath(parsed) ?? adminFile).Digests;
        var bundles = new Bundles(ca);
        var certified = ca.ValidNodeCertificates();
        var added = topology
            .Nodes.Select(node => node.Name)
            .Where(name =>
                before.FindNode(name) is null || (ca.SavedTopology.FindNode(name) is null && !certified.Contains(name))
            )
            .ToList();
        if (added.Count > 0)
        {
            var extras = new ServerExtras(ca.Path);
            extras.RequireOwnAddresses(topology, extras.ReadInventory());
        }

        ca.UseTopology(topology);
        added.ForEach(name => bundles.WriteNode(name, shared.LifetimeOf(parsed)));
        if (topology.Equals(before))
        {
            TopologyBase.Forget(adminFile);
        }
        else if (Directory.Exists(admin))
        {
            TopologyBase.Record(
                adminFile,
                bases.Union([before.Digest.ToString(), topology.Digest.ToString()]),
                ca.Removed
            );
        }

        bundles.UpdateTopology(surroundings.Note);
        if (string.Join(' ', bundles.Misaddressed()) is { Length: > 0 } moved)
        {
            surroundings.Note(
                $"some certificates lack their node's address; run: rasctl pki rotate --ca {ca.Path} {moved}"
            );
        }

        if (added.Count > 0 && TakesAgents(ca) && !parsed.GetValue(kubernetes))
        {
            surroundings.Note(
                "these are servers, and their bundles hold the cluster key. To add agents, use --role agent."
            );
        }

        return added.Count == 0
            ? $"No new nodes. Updated the topology in {directory}."
            : $"""
                Wrote bundles for {string.Join(", ", added)} to {directory}.
                1. Tell the cluster: rasctl --credentials {admin} topology apply {adminFile}
                2. Copy the contents of {Path.Combine(directory, "NODE")} to /etc/clusterras on each new node.
                3. On each new node: systemctl enable --now rasd
                """;
    }

    private void RequireSameName(ParseResult parsed, Topology? existing, Topology? named)
    {
        if (
            new[] { existing?.Cluster, named?.Cluster, parsed.GetValue(cluster) }.OfType<string>().Distinct().ToArray()
            is [var one, var other, ..]
        )
        {
            throw RefusedException.Usage(
                $"the cluster is named {one}, not {Text.Printable.Of(other)}; it cannot be renamed."
            );
        }
    }

    private void RequireSameCluster(ParseResult parsed, Topology? existing, Topology? named)
    {
        RequireSameName(parsed, existing, named);
        if ((named ?? existing) is not null && parsed.GetValue(servers) is not null)
        {
            throw RefusedException.Usage(
                "--servers is only for a new cluster. To add agents to one, set limits.agent_port and run rasctl init --add --role agent."
            );
        }
    }

    /// <returns>The topology; and all hosts of a new cluster, unless it starts from a topology file.</returns>
    private (Topology Topology, List<DeclaredNode> Hosts) ReadTopology(ParseResult parsed, CaDirectory? ca)
    {
        var existing = ca?.Topology;
        var (given, file, name) = (parsed.GetValue(nodes) ?? [], parsed.GetValue(hosts), parsed.GetValue(cluster));
        var named = asking.NamedTopologyPath(parsed) is { } path ? TopologyLoader.Load(path, surroundings) : null;
        RequireSameCluster(parsed, existing, named);
        var start = named ?? existing;
        if (given.Length == 0 && file is null)
        {
            return named is not null
                ? (named, [])
                : throw RefusedException.Usage(
                    "no nodes given.\n  example: rasctl init --cluster lab n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3"
                );
        }

        var (read, all) = start is null
            ? HostTopology.CreateSite(name, given, file, new ServerChoice(parsed.GetValue(servers)))
            : (HostTopology.Add(start, ca?.Removed ?? [], given, file), []);
        foreach (var warning in read.Warnings)
        {
            surroundings.Note(warning.ToString());
        }

        surroundings.Note(start is null ? HostSummary.Of(all) : HostSummary.OfAdded(start, read.Topology));
        return (read.Topology, all);
    }
}
