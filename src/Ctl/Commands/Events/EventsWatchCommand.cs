using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Watching;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events watch</c>.</summary>
internal static class EventsWatchCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var command = new Command("watch", "Print incident, node and master changes until Ctrl-C.");
        command.SetAction(
            (parsed, stop) =>
                new Watch(asking.Plan(parsed, surroundings), surroundings, asking.IsJson(parsed)).RunAsync(stop)
        );
        return command;
    }
}
