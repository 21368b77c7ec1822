using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl nodes refused</c>.</summary>
internal sealed class RefusedJoinsCommand(AskingOptions asking, Surroundings surroundings)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    private readonly Argument<string?> hosts = new("HOSTLIST")
    {
        Description = "Only these names, such as cn[001-100]",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public Command Create()
    {
        var command = new Command("refused", "List the machines that ask to join and are refused.") { hosts };
        command.SetAction(RunAsync);
        return command;
    }

    internal static void Write(Page page, List<RefusedJoin> joins)
    {
        if (joins.Count == 0)
        {
            page.Line("no join is refused");
            return;
        }

        var sheet = new Sheet("NAME", "FROM", "BOUND TO", "SINCE", "CAUSE", "REASON");
        foreach (var join in joins)
        {
            sheet.Add(
                Printable.Of(join.Name),
                Printable.Of(join.Source),
                Printable.Of(string.Join(',', join.BoundAddresses)),
                join.SinceUnixMs == 0 ? "" : Spans.Second(join.SinceUnixMs),
                EnumNames.Word(join.Cause),
                join.Approved ? "approved; it joins at its next attempt" : Printable.Of(join.Reason)
            );
        }

        page.Table(sheet);
        if (
            joins.Count >= Protocol.RefusedJoins.CountMax
            || joins.CountBy(join => join.Name).Any(name => name.Value >= Protocol.RefusedJoins.PerNameMax)
        )
        {
            page.Line(
                $"more may be refused: the master lists {Protocol.RefusedJoins.PerNameMax} addresses for a name, and {Protocol.RefusedJoins.CountMax} in all"
            );
        }
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var request = new ListRefusedJoinsRequest
        {
            Hosts = parsed.GetValue(hosts) is { } text ? HostArgument.Checked(text) : "",
        };
        using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
        var joins = new List<RefusedJoin>();
        ListRefusedJoinsReply page;
        do
        {
            request.After = joins.LastOrDefault()?.Name ?? "";
            page = await asked.ReadAsync(asked.Nodes.ListRefusedJoinsAsync, request, "try again", stop, AnswerWithin);
            joins.AddRange(page.Joins);
        } while (page is { More: true, Joins.Count: > 0 });

        if (asking.IsJson(parsed))
        {
            surroundings.Out.WriteLine(new RefusedJoinListJson(joins.Select(RefusedJoinJson.Of)).ToJson());
        }
        else
        {
            Write(Page.On(surroundings), joins);
        }

        return ExitCode.Done;
    }
}
