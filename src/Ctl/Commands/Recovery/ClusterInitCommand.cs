using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary><c>rasctl cluster init</c>: a first start that does not wait for broken machines, or an empty start after the ledger was lost.</summary>
internal static class ClusterInitCommand
{
    /// <summary>The node waits so long for a majority.</summary>
    private static readonly TimeSpan Longer = TimeSpan.FromSeconds(10);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var without = new Option<string>("--without")
        {
            Description = "All missing control nodes (with --start-empty, all missing servers), comma-separated",
            HelpName = "NODES",
        };
        var startEmpty = new Option<bool>("--start-empty")
        {
            Description = "Give up a lost ledger, with all its incidents and quarantines",
        };
        var signing = new Signing();
        var command = new Command(
            "init",
            "Bootstrap without some control nodes (initial voters), or start empty after the ledger was lost."
        )
        {
            without,
            startEmpty,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var startsEmpty = parsed.GetValue(startEmpty);
                if (parsed.GetValue(without) is null && !startsEmpty)
                {
                    throw RefusedException.Usage(
                        "give --without or --start-empty; a new cluster whose nodes all run needs neither."
                    );
                }

                string[] missing = parsed.GetValue(without) is { } hosts ? [.. HostArgument.Servers(hosts)] : [];
                var plan = Plan(asking, parsed, surroundings, missing, startsEmpty);
                using var asked = await Reach.AnyAsync(plan, surroundings, stop);
                var request = new InitRequest
                {
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                    StartEmpty = startsEmpty,
                };
                request.WithoutNodeNames.Add(missing);
                var advice = $"check the node: rasctl --node {asked.Name} status";
                var reply = await asked.ChangeAsync(asked.Cluster.InitAsync, request, advice, stop, Longer);
                Write(asking.IsJson(parsed), surroundings, reply, missing.Length > 0, startsEmpty);
                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>The first control node that is there does it, so they are asked in their order.</summary>
    private static AskPlan Plan(
        AskingOptions asking,
        ParseResult parsed,
        Surroundings surroundings,
        IReadOnlyCollection<string> missing,
        bool startsEmpty
    )
    {
        var plan = asking.Plan(parsed, surroundings);
        if (plan.Topology is not { Path: var path })
        {
            return plan;
        }

        var topology = TopologyLoader.LoadToAsk(path, "");
        string[] group = [.. topology.ControlGroup.Select(node => topology[node].Name)];
        if (!startsEmpty && missing.Except(group).ToArray() is { Length: > 0 } others)
        {
            throw RefusedException.Usage(
                $"--without: not control nodes in {path}: {Printable.Of(string.Join(", ", others))}; choose from {string.Join(", ", group)}"
            );
        }

        if (plan.IsOneNode)
        {
            return plan;
        }

        NodeEndpoint[] endpoints =
        [
            .. group.Except(missing).SelectMany(name => plan.Endpoints.Where(endpoint => endpoint.NodeName == name)),
        ];
        return endpoints.Length > 0
            ? plan with
            {
                Endpoints = [.. endpoints],
            }
            : throw RefusedException.Usage("--without: cannot exclude all control nodes; list only the missing ones.");
    }

    private static void Write(
        bool isJson,
        Surroundings surroundings,
        InitReply reply,
        bool areAnyMissing,
        bool startsEmpty
    )
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(
                new NewClusterJson(reply.Cluster.OrNull(), reply.MasterNodeName.OrNull()).ToJson()
            );
            return;
        }

        var page = Page.On(surroundings);
        page.Line($"cluster {reply.Cluster} bootstrapped; master is {Printable.Of(reply.MasterNodeName)}");
        if (areAnyMissing)
        {
            page.Line("the missing nodes become voters when they start; check with rasctl status");
        }

        if (startsEmpty)
        {
            page.Line(LostHistoryNotes.EndedCredentials);
            page.Line(LostHistoryNotes.Marks);
        }
    }
}
