using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Monitoring;

/// <summary><c>rasctl command</c>.</summary>
internal static class ResultCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = new Argument<string>("ID") { Description = "The id that rasctl printed, or an Idempotency-Key" };
        var deadline = new Option<string?>("--deadline")
        {
            Description = "The command's deadline. Without it, a command that never arrived stays pending",
            HelpName = "TIME",
        };
        var command = new Command("command", "Show the result of a change that was not confirmed.") { id, deadline };
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new GetCommandRequest
                {
                    Id = parsed.GetRequiredValue(id),
                    DeadlineUnixMs = parsed.GetValue(deadline) is { } text ? UnixMsOf(text) : 0,
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var reply = await asked.ReadAsync(
                    asked.Cluster.GetCommandAsync,
                    request,
                    ReachedNode.CheckCluster,
                    stop
                );
                var entry = reply.LogIndex > 0 ? $" (audit entry {reply.LogIndex})" : "";
                surroundings.Out.WriteLine(
                    asking.IsJson(parsed)
                        ? CommandJson.Of(reply).ToJson()
                        : $"{EnumNames.Word(reply.Result)}: {Printable.Of(reply.Message)}{entry}"
                );
                return reply.Result is CommandState.Done or CommandState.Unchanged ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
    }

    private static ulong UnixMsOf(string text) =>
        Wire.CommandHeaders.ParseDeadline(text) is { } time
            ? (ulong)time.ToUnixTimeMilliseconds()
            : throw RefusedException.Usage(
                $"--deadline takes the command's exact deadline, such as 2027-01-20T12:00:30Z, not \"{Printable.Of(text)}\"."
            );
}
