using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Serial;

/// <summary><c>rasctl console tail NODE</c>.</summary>
internal sealed class ConsoleTailCommand(AskingOptions asking, Surroundings surroundings)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    private readonly Argument<string> node = new("NODE") { Description = "The node whose console to read" };
    private readonly Option<bool> follow = new("--follow", "-f") { Description = "Keep printing new lines" };
    private readonly Option<int?> lines = WholeNumber.Count(0, 100_000, "--lines");
    private string problem = "";

    public Command Create()
    {
        lines.Description = "Start with the last N lines, of at most 32 KiB. Default: 40";
        var command = new Command("tail", "Print the newest lines of a node's serial console.") { node, lines, follow };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var request = new ReadConsoleRequest { NodeName = parsed.GetRequiredValue(node) };
        var plan = asking.Plan(parsed, surroundings).Last(request.NodeName);
        while (true)
        {
            try
            {
                using var asked = await Reach.AnyAsync(plan, surroundings, stop);
                await ReadAsync(asked, request, parsed, stop);
                return ExitCode.Done;
            }
            catch (RefusedException failure) when (request.Cursor != 0)
            {
                Report(failure.Message);
                await Task.Delay(RetryInterval, stop);
            }
        }
    }

    private async Task ReadAsync(
        ReachedNode asked,
        ReadConsoleRequest request,
        ParseResult parsed,
        CancellationToken stop
    )
    {
        while (true)
        {
            var reply = await asked.ReadAsync(
                asked.SerialConsoles.ReadConsoleAsync,
                request,
                SerialCalls.Advice,
                stop,
                TimeSpan.FromSeconds(30)
            );
            Report(Printable.Of(reply.Problem));
            if (reply.Gap)
            {
                surroundings.Note("the output was interrupted here; lines may be missing or repeated");
            }

            foreach (
                var line in SerialCalls
                    .Lines(reply.Text)
                    .TakeLast(request.Cursor == 0 ? parsed.GetValue(lines) ?? 40 : int.MaxValue)
            )
            {
                surroundings.Out.WriteLine(
                    asking.IsJson(parsed) ? OneMemberJson.Of("line", line).ToJson() : SerialCalls.Shown(line)
                );
            }

            if (!parsed.GetValue(follow))
            {
                return;
            }

            request.Cursor = reply.Cursor;
            await surroundings.Out.FlushAsync(stop);
            await Task.Delay(problem.Length > 0 ? RetryInterval : Interval, stop);
        }
    }

    private void Report(string current)
    {
        if (current != problem)
        {
            problem = current;
            surroundings.Note(current.Length > 0 ? current : "the console is live again");
        }
    }
}
