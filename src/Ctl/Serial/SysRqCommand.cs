using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Serial;

/// <summary><c>rasctl sysrq NODE KEY</c>.</summary>
internal static class SysRqCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var node = new Argument<string>("NODE") { Description = "The node whose kernel gets the key" };
        var letter = new Argument<string>("KEY")
        {
            Description =
                "For example h (list the keys), 7 (log level), t (tasks), w (blocked tasks), m (memory), c (crash), b (reboot)",
        };
        var command = new Command("sysrq", "Send a SysRq key over a node's serial console and print the output.")
        {
            node,
            letter,
        };
        var options = new SysRqOptions(surroundings);
        options.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var (name, text) = (parsed.GetRequiredValue(node), parsed.GetRequiredValue(letter));
                var key = SysRqKey.Parse(text) ?? throw UnknownKey(text);
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop, tryLast: name);
                var target = await SerialCalls.FindAsync(asked, name, stop);
                await options.ConfirmAsync(parsed, target.NodeName, key, stop);
                var reply = await options.SendAsync(parsed, asked, name, key, stop);
                foreach (
                    var line in asking.IsJson(parsed)
                        ? [SysRqJson.Of(reply).ToJson()]
                        : SerialCalls.Lines(reply.Output).Select(SerialCalls.Shown)
                )
                {
                    surroundings.Out.WriteLine(line);
                }

                await surroundings.Out.FlushAsync(stop);
                surroundings.Note(
                    Printable.Of(
                        $"{name} via {reply.Via}: {reply.Summary}{(reply.HasIncident ? $"; attached to incident {reply.Incident}" : "")}"
                    )
                );
                return reply.Status == SysRqStatus.Confirmed ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
    }

    private static RefusedException UnknownKey(string text) =>
        RefusedException.Usage(
            $"\"{Printable.Of(text)}\" is not a supported SysRq key; expected one of:"
                + string.Concat(
                    SysRqKey
                        .All.DistinctBy(key => key.Effect)
                        .Select(key => $"\n  {(key.Key == '0' ? "0-9" : $"{key.Key}  ")} {key.Effect}")
                )
        );
}
