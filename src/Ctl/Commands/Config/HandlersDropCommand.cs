using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Config;

/// <summary><c>rasctl handlers drop NAME</c>.</summary>
internal static class HandlersDropCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var name = new Argument<string>("NAME") { Description = "Handler name from rasctl status" };
        var command = new Command("drop", "Unregister a handler, so that new incidents do not wait for it.") { name };
        var signing = new Signing();
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new DropHandlerRequest
                {
                    Name = parsed.GetRequiredValue(name),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice = "check the registered handlers: rasctl status";
                await asked.CommandAsync(
                    (server, call) => server.Cluster.DropHandlerAsync(request, call),
                    advice,
                    stop
                );
                Write(asking.IsJson(parsed), surroundings, request.Name);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void Write(bool isJson, Surroundings surroundings, string name)
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(OneMemberJson.Of("dropped", name).ToJson());
            return;
        }

        Page.On(surroundings).Line($"handler {Printable.Of(name)} dropped; new incidents will not wait for it");
    }
}
