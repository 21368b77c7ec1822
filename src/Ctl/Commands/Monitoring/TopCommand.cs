using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Watching;

namespace ClusterRas.Ctl.Commands.Monitoring;

/// <summary><c>rasctl top</c>.</summary>
internal static class TopCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var links = new Option<bool>("--links") { Description = "Also show the answering node's peer links" };
        var incident = WholeNumber.Option("--incident", "ID", 1, int.MaxValue);
        incident.Description = "Follow only this incident";
        var command = new Command("top", "Show a live full-screen status. In a pipe, act as events watch.")
        {
            links,
            incident,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(links) && result.GetValue(incident) is not null)
            {
                result.AddError("--links and --incident exclude each other.");
            }
        });
        command.SetAction(
            (parsed, stop) =>
            {
                var plan = asking.Plan(parsed, surroundings);
                var only = (ulong?)parsed.GetValue(incident);
                ITopScene scene = only is { } id ? new IncidentScene(id) : new ClusterScene(parsed.GetValue(links));
                // A pipe has no screen, so print the changes line by line, as "events watch" does.
                return surroundings.HasColour && !asking.IsJson(parsed)
                    ? new TopScreen(plan, surroundings, scene).RunAsync(stop)
                    : new Watch(plan, surroundings, asking.IsJson(parsed), only).RunAsync(stop);
            }
        );
        return command;
    }
}
