using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands.Credentials;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary><c>rasctl pki</c> and <c>rasctl token</c>. Except for <c>token revoke</c>, they work on files and need no running cluster.</summary>
internal sealed class PkiCommands(AskingOptions asking, Surroundings surroundings)
{
    private const string CopyTls = "Copy each bundle's tls directory to /etc/clusterras on its node; rasd reloads it.";

    private const string AgentsInRotation = """
        Running agents learn the new CA by themselves. Their image needs the new ca.crt before step 2, and a new join token before step 3.
        So do agents that are switched off. The directory agent.bundle gets both, and rasctl health names agents that lack them.
        """;

    private const string AgentsAfterRotation =
        "Join tokens of the earlier CA stop working. Copy ca.crt and join-token from agent.bundle to the agents and their image.";

    private readonly SetupOutput output = new(asking, surroundings);

    public Command Pki() =>
        new("pki", "Issue, show, rotate and revoke certificates.") { Issue(), Show(), Rotate(), RotateCa(), Revoke() };

    public Command Token()
    {
        var (shared, scope) = (new SetupOptions(isForToken: true), new JoinScopeOptions());
        var create = new Command("create", "Print a new bearer token. rasctl pki show lists the tokens.")
        {
            shared.Name,
            shared.Role,
            scope.Names,
            scope.Networks,
            scope.DynamicAddresses,
            scope.ExpireAfter,
            shared.Lifetime,
        };
        return new("token", "Tokens for the console, Prometheus, API clients and agents.")
        {
            WithCa(create, shared, (parsed, ca) =>
            {
                var role = shared.RoleOf(parsed);
                var token = ca.IssueToken(
                    role,
                    shared.NameOf(parsed),
                    shared.LifetimeOf(parsed),
                    scope.Read(parsed, role)
                );
                output.Done(parsed, "token", token, token);
                if (
                    parsed.GetValue(shared.Lifetime) == TimeSpan.Zero
                    && shared.LifetimeOf(parsed) < Credential.WarnBefore
                )
                {
                    var expires = ca.ReadIssued()[^1].Credential.Expires;
                    surroundings.Note($"the token expires at {expires:u}; for a program, choose a longer --lifetime");
                }
            }),
            TokenRevokeCommand.Create(asking, surroundings),
        };
    }

    private Command Issue()
    {
        var shared = new SetupOptions();
        var into = new Option<string>("--out")
        {
            HelpName = "DIR",
            Description = "A new directory, to be used with --credentials",
            Required = true,
        };
        var command = new Command("issue", "Issue a client certificate.")
        {
            shared.Name,
            shared.Role,
            into,
            shared.Lifetime,
        };
        return WithCa(command, shared, (parsed, ca) =>
        {
            var directory = parsed.GetRequiredValue(into);
            SetupFiles.Create(directory, () =>
                new Bundles(ca).WriteClient(
                    directory,
                    shared.RoleOf(parsed),
                    shared.NameOf(parsed),
                    shared.LifetimeOf(parsed)
                )
            );
            output.Done(parsed, "directory", directory, $"Issued. Try it: rasctl --credentials {directory} status");
        });
    }

    private Command Show()
    {
        var shared = new SetupOptions();
        var file = new Argument<string?>("FILE")
        {
            Description = "Show only this certificate, checked against the ca.crt beside it",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("show", "List the issued certificates and tokens with their expiry.")
        {
            file,
            shared.Ca,
        };
        command.SetAction(parsed =>
            SetupFiles.Run(() =>
            {
                if (parsed.GetValue(file) is { } path)
                {
                    var (certificate, directory) = (PemFiles.Certificates(path)[0], Path.GetDirectoryName(path)!);
                    var credential = new TrustStore(directory, cluster: null).VerifyIssuer(certificate);
                    output.List(
                        parsed,
                        [new("certificate", credential, [])],
                        RevocationList.Read(Path.Combine(directory, PemFiles.Revocations))
                    );
                    return;
                }

                using var ca = shared.OpenCa(parsed);
                output.List(parsed, ca.ReadIssued(), ca.Revoked);
            })
        );
        return command;
    }

    private Command Rotate()
    {
        var shared = new SetupOptions();
        var nodes = new Argument<string[]>("NODE") { Description = "Default: all nodes, and the admin credentials" };
        var hosts = new Option<string[]>("--host")
        {
            HelpName = "NAME",
            Description = "A further name or address for the certificate; may be repeated",
        };
        var command = new Command("rotate", "Put new keys and certificates into the bundles. The old ones stay valid.")
        {
            nodes,
            hosts,
            shared.Lifetime,
        };
        return WithCa(command, shared, (parsed, ca) =>
        {
            var extra = parsed.GetValue(hosts) is { Length: > 0 } given ? given : null;
            if (extra?.FirstOrDefault(host => Uri.CheckHostName(host) == UriHostNameType.Unknown) is { } wrong)
            {
                throw new CredentialException(
                    $"--host \"{wrong}\": expected a host name or an IP address, without a port"
                );
            }

            var (bundles, named) = (new Bundles(ca), parsed.GetValue(nodes) ?? []);
            var all = ca.Topology.Nodes.Select(node => node.Name).ToArray();
            if (named.Except(all).FirstOrDefault() is { } unknown)
            {
                throw new CredentialException(
                    $"there is no node \"{unknown}\"; expected some of: {string.Join(", ", all)}"
                );
            }

            var known = ca.ReadIssued().Select(one => (one.Credential.Role, one.Credential.Name)).ToHashSet();
            foreach (var node in named.Length > 0 ? named : all)
            {
                if (!known.Contains((AccessRole.Node, node)) && !Directory.Exists(bundles.Of(node)))
                {
                    // It joined by topology apply, and needs a whole bundle.
                    bundles.WriteNode(node, shared.LifetimeOf(parsed), extra);
                }
                else
                {
                    ca.IssueCertificate(bundles.TlsOf(node), AccessRole.Node, node, shared.LifetimeOf(parsed), extra);
                }
            }

            if (named.Length == 0)
            {
                bundles.WriteClient(bundles.Admin, AccessRole.Admin, Bundles.AdminName, shared.LifetimeOf(parsed));
                if (bundles.RenewJoinToken(shared.LifetimeOf(parsed)) is { } agents)
                {
                    surroundings.Note($"{agents} has a new join token; copy it to the agents or their image");
                }

                if (new MonitoringBundle(ca).Renew(shared.LifetimeOf(parsed)) is { } monitoring)
                {
                    surroundings.Note($"{monitoring} has a new token; copy it to Prometheus");
                }

                new HelmValues(ca).RenewToken(shared.LifetimeOf(parsed));
            }

            if (!ca.Topology.Equals(ca.SavedTopology))
            {
                bundles.UpdateTopology(surroundings.Note);
            }

            if (ca.Issuer.NotAfter.ToUniversalTime() is var last && last < DateTime.UtcNow + shared.LifetimeOf(parsed))
            {
                surroundings.Note($"the new certificates expire with the CA, at {last:u}; see rasctl pki rotate-ca");
            }

            new HelmValues(ca).Update(surroundings.Note);

            // An empty shell variable also ends here, so say what was done.
            var scope = named.Length > 0 ? Fabric.HostList.Compress(named) : "all servers and the admin credentials";
            output.Done(parsed, "ca", ca.Path, $"Rotated {scope}. {CopyTls}");
        });
    }

    private Command RotateCa()
    {
        var shared = new SetupOptions();
        var finish = new Option<bool>("--finish")
        {
            Description = "Stop trusting the earlier CA, with its certificates and tokens",
        };
        var command = new Command("rotate-ca", "Replace the CA. Both are trusted until --finish.")
        {
            finish,
            shared.CaCertificate,
            shared.CaKey,
        };
        return WithCa(command, shared, (parsed, ca) =>
        {
            var bundles = new Bundles(ca);
            var message = $"Only the new CA is trusted. {CopyTls}";
            if (parsed.GetValue(finish))
            {
                if ((parsed.GetValue(shared.CaCertificate) ?? parsed.GetValue(shared.CaKey)) is not null)
                {
                    throw new CredentialException("--ca-cert and --ca-key start a rotation; --finish takes neither");
                }

                RequireRotated(ca, bundles);
                message = ca.DropEarlierAuthorities()
                    ? message
                    : "No CA was dropped: ca.crt holds only the current CA and its issuers.";
            }
            else
            {
                ca.AddAuthority(shared.AuthorityOf(parsed, ca.Topology.Cluster));
                message = $"""
                    Added a new CA.
                    1. {CopyTls} Give clients the new ca.crt.
                    2. Run rasctl pki rotate and copy again. Reissue client certificates and tokens.
                    3. Run rasctl pki rotate-ca --finish and copy again.
                    """;
            }

            bundles.UpdateTrust();
            new HelmValues(ca).Update(surroundings.Note);
            if (ca.Topology.Tuning[Fabric.ClusterOption.AgentPort] != 0)
            {
                message += $"\n{(parsed.GetValue(finish) ? AgentsAfterRotation : AgentsInRotation)}";
            }

            output.Done(parsed, "ca", ca.Path, message);
        });
    }

    /// <summary>Throws if dropping the earlier CAs would lock out a node or the admin bundle.</summary>
    private static void RequireRotated(CaDirectory ca, Bundles bundles)
    {
        var paths = ca
            .Topology.Nodes.Select(node => Path.Combine(bundles.TlsOf(node.Name), NodeCertificate.CertificateFile))
            .Concat(new[] { Path.Combine(bundles.Admin, ClientCredentials.CertificateFile) }.Where(File.Exists));
        if (paths.FirstOrDefault(path => !ca.SurvivesRotation(PemFiles.Certificates(path)[0])) is { } old)
        {
            throw new CredentialException(
                $"{old} is still from the earlier CA; run rasctl pki rotate and copy the result first"
            );
        }
    }

    /// <summary>After a rotation, a node's name is more likely meant for its old certificates than for the one that it needs.</summary>
    private void CheckNodeRevocation(CaDirectory ca, string text, List<Issued> found)
    {
        var node = found[0].Credential.Name;
        var valid = ca.ValidNodeCertificates()[node].Select(one => one.Serial).ToList();
        if (found[0].Credential.Role != AccessRole.Node || ca.Topology.FindNode(node) is null || valid.Count == 0)
        {
            return;
        }

        if (text == node && valid.Count > 1)
        {
            throw new CredentialException(
                $"{node} is in the topology, and this would also revoke its newest certificate, {valid[^1]}. "
                    + $"Revoke by serial number instead; the older ones are {string.Join(", ", valid.SkipLast(1))}. "
                    + "If the node was removed, pass the current topology with --topology"
            );
        }

        surroundings.Note(
            found.Exists(one => one.Credential.Serial == valid[^1])
                ? $"this cuts {node} off; if it is to stay in the cluster, run rasctl pki rotate {node} and install its tls directory first"
                : $"install the newest certificate on {node} first, or this cuts it off"
        );
    }

    private Command Revoke()
    {
        var shared = new SetupOptions();
        var which = new Argument<string>("NAME")
        {
            Description = "A holder's name, for all its credentials so far; or one serial number",
        };
        var command = new Command("revoke", "Revoke certificates and tokens.") { which };
        return WithCa(command, shared, (parsed, ca) =>
        {
            var text = parsed.GetRequiredValue(which);
            var serial = text.Replace(":", "", StringComparison.Ordinal);
            var found = ca.ReadIssued()
                .FindAll(one =>
                    one.Credential.Name == text
                    || one.Credential.Serial.Equals(serial, StringComparison.OrdinalIgnoreCase)
                );
            if (found.DistinctBy(one => one.Credential.Role == AccessRole.Node).Count() != 1)
            {
                throw new CredentialException(
                    $"\"{text}\" names {(found.Count == 0 ? "no credential" : "both a node and a client")}; give a serial number from rasctl pki show"
                );
            }

            CheckNodeRevocation(ca, text, found);
            ca.Revoke(found.Select(one => one.Credential.Serial));
            new Bundles(ca).UpdateTrust();
            output.List(parsed, found, ca.Revoked);
            surroundings.Note(
                $"this takes effect when you copy {Path.Combine(ca.Path, PemFiles.Revocations)} to /etc/clusterras/tls on one node, which replicates it"
            );
            new HelmValues(ca).Update(surroundings.Note);
        });
    }

    private Command WithCa(Command command, SetupOptions shared, Action<ParseResult, CaDirectory> run)
    {
        command.Add(shared.Ca);
        command.SetAction(parsed =>
            SetupFiles.Run(() =>
            {
                using var ca = shared.OpenCa(parsed);
                SetupOptions.UseNewestTopology(ca, asking.NamedTopologyPath(parsed), surroundings);
                run(parsed, ca);
            })
        );
        return command;
    }
}
