using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands;
using ClusterRas.Ctl.Serial;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Power;

/// <summary><c>rasctl power vouch NODE bmc|console</c>.</summary>
internal static class VouchCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var node = new Argument<string>("NODE") { Description = "A server or agent" };
        var what = new Argument<string>("WHAT") { Description = "Its BMC, or its serial console and that it echoes" };
        what.AcceptOnlyFromAmong("bmc", "console");
        var withdraw = new Option<bool>("--withdraw") { Description = "Take the statement back" };
        var force = new Option<bool>("--force") { Description = "Vouch for a BMC that was found to be wrong" };
        var command = new Command("vouch", "State that a BMC or console which rasd cannot verify is the node's own.")
        {
            node,
            what,
            withdraw,
            force,
        };
        var signing = new Signing();
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var (name, kind) = (parsed.GetRequiredValue(node), parsed.GetRequiredValue(what));
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop, tryLast: name);
                var request = new VouchRequest
                {
                    NodeName = (await SerialCalls.FindAsync(asked, name, stop)).NodeName,
                    Console = kind == "console",
                    Withdraw = parsed.GetValue(withdraw),
                    Force = parsed.GetValue(force),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                var advice = "see docs/guides/recovery.md";
                var reply = await asked.ChangeAsync(asked.SerialConsoles.VouchAsync, request, advice, stop, Timeout);
                var verb = request.Withdraw ? "no longer vouched for" : "vouched for";
                surroundings.Out.WriteLine(
                    asking.IsJson(parsed)
                        ? JsonOf(request, kind, reply)
                        : Printable.Of($"{request.NodeName}: {verb} its {kind} ({reply.Target})")
                );
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static string JsonOf(VouchRequest request, string kind, VouchReply reply) =>
        new VouchJson(request.NodeName, kind, reply.Target, !request.Withdraw).ToJson();
}
