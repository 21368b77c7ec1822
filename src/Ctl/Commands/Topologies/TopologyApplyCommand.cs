using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Setup;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Topologies;

/// <summary><c>rasctl topology apply</c>.</summary>
internal static class TopologyApplyCommand
{
    private const int OntoDigitsMin = 8;

    /// <summary>A commit, with an election before it.</summary>
    private static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(8);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = TopologyArguments.File("FILE", "The new topology file");
        var onto = new Option<string?>("--onto")
        {
            Description = "Apply only if the active topology has this digest or prefix, even if the file is outdated",
            HelpName = "DIGEST",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the changes without applying them" };
        var signing = new Signing();
        var command = new Command("apply", "Change the running cluster's topology atomically.") { file, onto, dryRun };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var path = parsed.GetValue(file)!;
                var next = TopologyLoader.Load(path, surroundings);
                var wanted = OntoOf(parsed.GetValue(onto));
                var plan = asking.Plan(parsed, surroundings);
                using var asked = await ReachMemberAsync(plan, surroundings, stop);
                var live = await LiveTopology.OfAsync(asked, stop);
                var (now, version, _) = live;
                var isOntoOther =
                    wanted is not null && !now.Digest.ToString().StartsWith(wanted, StringComparison.Ordinal);
                if (live.IsUnconfirmed && (isOntoOther || now.Digest == next.Digest))
                {
                    // These answers would not pass through the master.
                    throw RefusedException.Unconfirmed(asked.Title, $"version {version} is still active");
                }

                if (isOntoOther)
                {
                    throw RefusedException.No(
                        $"the cluster has version {version}, {Short(now)}, not {wanted}; nothing was changed.\n"
                            + "  review the changes again: rasctl topology apply FILE --dry-run"
                    );
                }

                RefuseNewLinkLocal(now, next);
                var change = new TopologyChange(
                    now,
                    version,
                    next,
                    TopologyDiff.Between(now, next),
                    plan.Credentials is not null
                );
                var isJson = asking.IsJson(parsed);
                if (!isJson)
                {
                    DiffText.Write(Page.On(surroundings), now, next, change.Diff);
                }

                if (wanted is null && StaleTopology.Check(path, next, live) is { } stale)
                {
                    var changes = await stale.DescribeChangesAsync(live, asked, stop);
                    if (!parsed.GetValue(dryRun))
                    {
                        throw RefusedException.No(
                            $"{stale.Reason}; nothing was changed.{changes}\n"
                                + "  run rasctl topology get -o FILE, then repeat your edit there, or rasctl init --add with --topology FILE\n"
                                + $"  or, to apply it anyway: rasctl topology apply {path} --onto {Short(now)}"
                        );
                    }

                    surroundings.Note($"warning: {stale.Reason}; it is refused without --onto.{changes}");
                }

                if (parsed.GetValue(dryRun) || change.Diff.IsEmpty)
                {
                    Tell(isJson, surroundings, change, null, path);
                    return ExitCode.Done;
                }

                var request = new ApplyTopologyRequest
                {
                    Text = TopologyFile.Write(next),
                    ParentDigest = now.Digest.ToString(),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                var advice = "see rasctl status for the active topology and rasctl audit for its changes";
                var longer = asked.UnlessTimeoutGiven(CommitWithin);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Cluster.ApplyTopologyAsync(request, call),
                    advice,
                    stop,
                    longer
                );
                TopologyBase.Forget(path);
                Tell(isJson, surroundings, change, reply.MapVersion, path);
                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <param name="Version">Of <paramref name="Before"/>.</param>
    private sealed record TopologyChange(
        Topology Before,
        ulong Version,
        Topology After,
        TopologyDiff Diff,
        bool UsesTls
    );

    /// <summary>Prefers a server that belongs to a cluster: empty ones may be unable to join until this very file is applied.</summary>
    private static async Task<ReachedNode> ReachMemberAsync(
        AskPlan plan,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var asked = await Reach.AnyAsync(plan, surroundings, stop);
        if (asked.Status.Cluster.Length > 0 || plan.IsOneNode || plan.Topology is null)
        {
            return asked;
        }

        var servers = new EachServer(plan, stop);
        var answers = await Task.WhenAll(servers.Names.Select(servers.TryAsync));
        List<ReachedNode> all = [asked, .. answers.Select(static answer => answer.Reached).OfType<ReachedNode>()];
        var chosen = all.Find(static node => node.Status.Cluster.Length > 0) ?? asked;
        all.FindAll(node => node != chosen).ForEach(static node => node.Dispose());
        return chosen;
    }

    private static void RefuseNewLinkLocal(Topology now, Topology next)
    {
        if (Addresses(next).Except(Addresses(now)).Any(address => address.IsLinkLocal))
        {
            throw RefusedException.Usage("rasd cannot listen on a link-local address; nothing was changed.");
        }

        static IEnumerable<HostPort> Addresses(Topology topology) =>
            topology.Nodes.SelectMany(node => node.Dies).Select(die => die.Grpc);
    }

    private static string? OntoOf(string? given)
    {
        if (given is null)
        {
            return null;
        }

        var digits = given.ToLowerInvariant();
        return digits.Length is >= OntoDigitsMin and <= 64 && digits.All(char.IsAsciiHexDigitLower)
            ? digits
            : throw RefusedException.Usage(
                $"--onto takes {OntoDigitsMin} to 64 hex digits of a topology digest, not \"{given}\"."
            );
    }

    private static void Tell(bool isJson, Surroundings surroundings, TopologyChange change, ulong? applied, string path)
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(
                new AppliedJson(change.Version, applied, DiffJson.Of(change.Before, change.After, change.Diff)).ToJson()
            );
            return;
        }

        var page = Page.On(surroundings);
        page.Line();
        if (change.Diff.IsEmpty)
        {
            page.Line($"version {change.Version} is already active; nothing was changed", Tone.Good);
        }
        else if (applied is not { } version)
        {
            page.Line("Nothing was changed. To apply exactly these changes:");
            page.Line($"rasctl topology apply {path} --onto {Short(change.Before)}");
        }
        else
        {
            page.Line($"applied topology version {version} (was {change.Version})", Tone.Good);
            WriteWhatIsLeft(page, change, path);
        }
    }

    // The cluster follows by itself; machines that come, go or move do not.
    private static void WriteWhatIsLeft(Page page, TopologyChange change, string path)
    {
        Line(
            "start rasd with this topology on",
            change.After.Nodes.Where(node => change.Before.FindNode(node.Name) is null)
        );
        Line("stop rasd on", change.Before.Nodes.Where(node => change.After.FindNode(node.Name) is null));
        var moved = change
            .After.Nodes.Where(node =>
                change.Before.FindNode(node.Name) is { } before
                && !before.Dies.Select(die => die.Grpc).SequenceEqual(node.Dies.Select(die => die.Grpc))
            )
            .ToList();
        Line("restart rasd to use the new address on", moved);
        Line(
            $"run rasctl pki rotate --topology {path}, and install the certificate with the new address on",
            change.UsesTls ? moved : []
        );
        page.Line($"next: copy {path} over the topology file on every node, and check rasctl status");

        void Line(string what, IEnumerable<TopologyNode> nodes)
        {
            var names = string.Join(", ", nodes.Select(node => node.Name));
            if (names.Length > 0)
            {
                page.Line($"next: {what} {names}");
            }
        }
    }

    private static string Short(Topology topology) => topology.Digest.ToString()[..12];
}
