using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.OnAgent;
using ClusterRas.Ctl.Text;

namespace ClusterRas.Ctl.Commands.Monitoring;

/// <summary><c>rasctl status</c>.</summary>
internal static class StatusCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var links = new Option<bool>("--links") { Description = "Also show the answering node's peer links" };
        var command = new Command("status", "Show the master, nodes and handlers.") { links };
        command.SetAction(
            async (parsed, stop) =>
            {
                if (asking.LocalAgent(parsed, surroundings) is { } agent)
                {
                    var reply = await agent.StatusAsync(asking.Within(parsed), stop);
                    if (asking.IsJson(parsed))
                    {
                        surroundings.Out.WriteLine(AgentStatusJson.Of(reply.Name, reply.Status).ToJson());
                    }
                    else
                    {
                        AgentStatusOutput.Write(Page.On(surroundings), reply.Name, reply.Status);
                    }

                    return ExitCode.Done;
                }

                using var asked = await asking.ConnectForStatusAsync(parsed, surroundings, stop);
                var withLinks = parsed.GetValue(links);
                if (asking.IsJson(parsed))
                {
                    var line = StatusJson.Of(asked.Status, new(asked.Status), withLinks).ToJson();
                    await surroundings.Out.WriteLineAsync(line, CancellationToken.None);
                }
                else
                {
                    StatusText.Write(Page.On(surroundings), asked, withLinks);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }
}
