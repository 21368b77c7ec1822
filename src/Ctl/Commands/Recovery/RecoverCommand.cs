using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary><c>rasctl recover</c>: first shows what would be done, then does what was shown.</summary>
internal static class RecoverCommand
{
    /// <summary>The node waits so long for its disk.</summary>
    private static readonly TimeSpan Longer = TimeSpan.FromSeconds(10);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var lost = new Option<string>("--lost")
        {
            Description = "Permanently lost nodes, comma-separated",
            HelpName = "NODES",
            Required = true,
        };
        var survivors = new Option<string?>("--survivors")
        {
            Description = "Remaining nodes; all must be reachable. Default: all other nodes",
            HelpName = "NODES",
        };
        var fenced = new Option<bool>("--i-have-fenced")
        {
            Description = "Confirm that the lost nodes cannot start with their old data",
        };
        var confirm = new Option<string?>("--confirm")
        {
            Description = "Confirmation token from the dry run",
            HelpName = "TOKEN",
        };
        var signing = new Signing();
        var command = new Command(
            "recover",
            "Restore quorum after permanently losing most voters. A dry run by default."
        )
        {
            lost,
            survivors,
            fenced,
            confirm,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var nodes = SurvivingNodes.Read(
                    asking.Plan(parsed, surroundings),
                    parsed.GetValue(lost) ?? "",
                    parsed.GetValue(survivors)
                );
                var word = parsed.GetValue(confirm);
                if (word is null == parsed.GetValue(fenced))
                {
                    throw RefusedException.Usage(
                        "--confirm and --i-have-fenced go together: give both to recover, or neither for a dry run.\n"
                            + "  try: rasctl recover --help"
                    );
                }

                using var asked = await nodes.AskAsync(stop);
                var plan = await asked.PlanAsync(stop);
                if (word is null)
                {
                    RecoveryText.Write(surroundings, asking.IsJson(parsed), nodes, asked, plan);
                    return ExitCode.Done;
                }

                if (word != plan.Confirmation)
                {
                    throw RefusedException.No(
                        $"\"{Printable.Of(word)}\" does not match the current recovery plan; nothing was changed.\n"
                            + "  get a new token: run again without --confirm and --i-have-fenced"
                    );
                }

                var request = new RecoverRequest
                {
                    Plan = asked.Request,
                    Confirmation = word,
                    Fenced = true,
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                var node = asked[plan.ChosenNodeName];
                var advice =
                    $"check rasctl --node {plan.ChosenNodeName} status; rasctl audit shows whether the recovery was applied";
                var reply = await node.ChangeAsync(node.Cluster.RecoverAsync, request, advice, stop, Longer);
                Write(asking.IsJson(parsed), surroundings, plan, reply);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void Write(bool isJson, Surroundings surroundings, PlanRecoveryReply plan, RecoverReply reply)
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(
                new RecoveredJson(plan.Epoch, reply.MasterNodeName.OrNull(), reply.Term).ToJson()
            );
            return;
        }

        var page = Page.On(surroundings);
        page.Line($"{Printable.Of(reply.MasterNodeName)} is master, term {reply.Term}; recovery {plan.Epoch} complete");
        page.Line("other survivors become voters within seconds; check with rasctl status");
        page.Line("empty a lost voter's data directory before starting it again");
        page.Line("the last orders and revocations may be lost; check rasctl audit, and repeat those that it lacks");
    }
}
