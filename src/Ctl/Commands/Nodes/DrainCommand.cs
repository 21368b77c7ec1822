using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl drain NODE</c>.</summary>
internal static class DrainCommand
{
    // A drain takes up to three steps: a handover, a promotion and a removal.
    private static readonly TimeSpan Longer = TimeSpan.FromSeconds(15);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var node = new Argument<string>("NODE") { Description = "A running server" };
        var off = new Option<bool>("--off") { Description = "Cancel the drain" };
        var signing = new Signing();
        var command = new Command("drain", "Move a node's vote and master role to other nodes before stopping it.")
        {
            node,
            off,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var name = parsed.GetRequiredValue(node);
                var isOff = parsed.GetValue(off);
                var request = new DrainRequest
                {
                    NodeName = name,
                    Off = isOff,
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice = "check the voters with rasctl status; rasctl audit shows whether the request was recorded";
                var longer = asked.UnlessTimeoutGiven(Longer);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Cluster.DrainAsync(request, call),
                    advice,
                    stop,
                    longer
                );
                Write(asking.IsJson(parsed), surroundings, name, isOff, reply);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void Write(bool isJson, Surroundings surroundings, string node, bool isOff, DrainReply reply)
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(DrainJson.Of(node, isOff, reply).ToJson());
            return;
        }

        var voters = string.Join(", ", reply.VoterNodeNames.Select(Printable.Of));
        var master =
            reply.MasterNodeName.Length > 0 ? $"{Printable.Of(reply.MasterNodeName)} is master" : "no master known";
        var page = Page.On(surroundings);
        page.Line(
            isOff
                ? $"{node} can become {(voters.Length > 0 ? "a voter" : "master")} again"
                : $"{node} is drained and can be stopped"
        );
        page.Line($"voters: {(voters.Length > 0 ? voters : "none (etcd)")}; {master}, term {reply.Term}");
    }
}
