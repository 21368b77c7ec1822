using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl transfer</c>.</summary>
internal static class TransferCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var to = new Option<string?>("--to")
        {
            Description = "The new master. Default: any up-to-date voter",
            HelpName = "NODE",
        };
        var signing = new Signing();
        var command = new Command("transfer", "Transfer the master role to another voter.") { to };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var requested = parsed.GetValue(to);
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var was = new NodeNames(asked.Status).Of(asked.Status.Master);
                var isJson = asking.IsJson(parsed);
                if (requested is not null && requested == was)
                {
                    Write(isJson, surroundings, was, asked.Status.Master.Term, was);
                    return ExitCode.Done;
                }

                var request = new TransferRequest
                {
                    ToNodeName = requested ?? "",
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                var advice = "check the master with rasctl status; rasctl audit shows whether the request was recorded";
                var reply = await asked.CommandAsync(
                    (server, call) => server.Cluster.TransferAsync(request, call),
                    advice,
                    stop
                );
                Write(isJson, surroundings, reply.MasterNodeName, reply.Term, was);
                return requested is null || requested == reply.MasterNodeName
                    ? ExitCode.Done
                    : throw RefusedException.No(
                        $"{asked.Title} says: {Printable.Of(reply.MasterNodeName)} is master now, not {requested}.\n"
                            + "  an election interrupted the transfer; try again"
                    );
            }
        );
        return command;
    }

    private static void Write(bool isJson, Surroundings surroundings, string master, ulong term, string? was)
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(new TransferJson(master.OrNull(), term, was.OrNull()).ToJson());
            return;
        }

        var previous = was is null || was == master ? "" : $" (was {Printable.Of(was)})";
        Page.On(surroundings)
            .Line($"{Printable.Of(master)} is {(master == was ? "already" : "now")} master{previous}, term {term}");
    }
}
