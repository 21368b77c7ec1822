using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl nodes out</c>, <c>take</c> and <c>note</c>.</summary>
internal sealed class OutageCommands(AskingOptions asking, Surroundings surroundings)
{
    private const string Advice = "check the outages: rasctl nodes out";

    // One change may take an entry for each of thousands of nodes.
    private static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(30);

    public static Option<string?> TicketOption() =>
        NotEmpty(new("--ticket") { Description = "The outage's ticket, or none to remove it", HelpName = "TEXT" });

    public static Option<string?> DueOption() =>
        NotEmpty(
            new("--due")
            {
                Description = "When the node should be back, such as 14d or 2027-01-20; none removes it",
                HelpName = "TIME",
            }
        );

    /// <summary>A server of release 0.5.0 would ignore the option.</summary>
    public static void RequireFeature(ReachedNode asked, string option)
    {
        if (asked.Status.FeatureLevel?.Supported < Protocol.FeatureLevels.Outages)
        {
            throw RefusedException.No(
                $"{option} needs every member to be upgraded; upgrade {Printable.Of(asked.Name)}. Nothing was changed."
            );
        }
    }

    public Command Out()
    {
        var (hosts, labels) = (Hosts("Only these nodes, such as cn[001-100]"), Labels());
        var hostList = new Option<bool>("--hostlist") { Description = "Print their names as one host list" };
        var command = new Command("out", "List the nodes that are out of service, longest first.")
        {
            hosts,
            labels,
            hostList,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new ListOutagesRequest
                {
                    Hosts = parsed.GetValue(hosts) is { } text ? HostArgument.Checked(text) : "",
                    Labels = { (parsed.GetValue(labels) ?? []).Select(NodesListCommand.Filter) },
                    Count = OutageMessages.CountMax,
                };
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var reply = await ListAsync(asked, request, stop);
                if (parsed.GetValue(hostList))
                {
                    var list = Fabric.HostList.Compress(reply.Outages.Select(static outage => outage.NodeName));
                    surroundings.Out.WriteLine(
                        asking.IsJson(parsed) ? ChangedNodesJson.Of(list, reply.Count).ToJson() : Printable.Of(list)
                    );
                }
                else if (asking.IsJson(parsed))
                {
                    surroundings.Out.WriteLine(OutageListJson.Of(asked.Name, reply).ToJson());
                }
                else
                {
                    OutageText.Write(
                        Page.On(surroundings),
                        reply,
                        isFiltered: request.Hosts.Length + request.Labels.Count > 0
                    );
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    public Command Take()
    {
        var (hosts, labels, signing) = (Hosts("Servers or agents, such as cn[001-100]"), Labels(), new Signing());
        var off = new Option<bool>("--off") { Description = "Give them up, and leave them without an owner" };
        var force = new Option<bool>("--force") { Description = "Also if another operator has taken one" };
        var command = new Command("take", "Become the owner of outages. Further faults of these nodes page nobody.")
        {
            hosts,
            labels,
            off,
            force,
        };
        signing.AddTo(command);
        command.SetAction(
            (parsed, stop) =>
            {
                var request = new TakeOutagesRequest
                {
                    Hosts = Selection(parsed.GetValue(hosts), parsed.GetValue(labels)),
                    Labels = { (parsed.GetValue(labels) ?? []).Select(NodesListCommand.Filter) },
                    Off = parsed.GetValue(off),
                    Force = parsed.GetValue(force),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                return SendAsync(
                    parsed,
                    request.Off ? "gave up the outage of" : "took the outage of",
                    (server, call) => server.Nodes.TakeOutagesAsync(request, call),
                    stop
                );
            }
        );
        return command;
    }

    public Command Note()
    {
        var (hosts, labels, signing) = (
            Hosts("Servers or agents, such as cn[001-100]; leave it out with --label"),
            Labels(),
            new Signing()
        );
        var text = new Argument<string?>("TEXT")
        {
            Description = $"Up to {Fabric.FreeText.LengthMax} characters",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var (ticket, due) = (TicketOption(), DueOption());
        var command = new Command("note", "Add a note to outages, or change their ticket or due date.")
        {
            hosts,
            text,
            labels,
            ticket,
            due,
        };
        signing.AddTo(command, withReason: false);
        command.SetAction(
            (parsed, stop) =>
            {
                var (first, second) = (parsed.GetValue(hosts), parsed.GetValue(text));
                var isOnlyText = parsed.GetValue(labels) is [_, ..] && second is null;
                var request = new NoteOutagesRequest
                {
                    Hosts = Selection(isOnlyText ? null : first, parsed.GetValue(labels)),
                    Labels = { (parsed.GetValue(labels) ?? []).Select(NodesListCommand.Filter) },
                    Text = (isOnlyText ? first : second) ?? "",
                    Ticket = parsed.GetValue(ticket) ?? "",
                    Due = parsed.GetValue(due) ?? "",
                    By = signing.By(parsed),
                };
                return SendAsync(
                    parsed,
                    "updated the outage of",
                    (server, call) => server.Nodes.NoteOutagesAsync(request, call),
                    stop
                );
            }
        );
        return command;
    }

    private static Argument<string?> Hosts(string description) =>
        new("HOSTLIST") { Description = description, Arity = ArgumentArity.ZeroOrOne };

    private static Option<string[]> Labels() =>
        new("--label")
        {
            Description = "The nodes with this label, or with any value of KEY; repeatable",
            HelpName = "KEY[=VALUE]",
        };

    // The API takes an empty text for "no change", which a script's unset variable does not mean.
    private static Option<string?> NotEmpty(Option<string?> option)
    {
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value.Length: 0 }])
            {
                result.AddError($"{option.Name} is empty; to remove it, give none.");
            }
        });
        return option;
    }

    private static string Selection(string? hosts, string[]? labels) =>
        (hosts, labels) switch
        {
            (null, [_, ..]) => "",
            (not null, null or []) => HostArgument.Checked(hosts),
            _ => throw RefusedException.Usage("give either HOSTLIST or --label."),
        };

    private static async Task<ListOutagesReply> ListAsync(
        ReachedNode asked,
        ListOutagesRequest request,
        CancellationToken stop
    )
    {
        var all = await asked.ReadAsync(asked.Nodes.ListOutagesAsync, request, "rasctl nodes lists every node", stop);
        while (all is { More: true, Outages: [.., var last] })
        {
            request.After = last.Id;
            var page = await asked.ReadAsync(asked.Nodes.ListOutagesAsync, request, ReachedNode.CheckCluster, stop);
            all.Outages.Add(page.Outages);
            all.More = page.More;
        }

        return all;
    }

    private async Task<int> SendAsync(
        ParseResult parsed,
        string done,
        Func<ReachedNode, Grpc.Core.CallOptions, Grpc.Core.AsyncUnaryCall<ChangedNodes>> send,
        CancellationToken stop
    )
    {
        using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
        var reply = await asked.CommandAsync(send, Advice, stop, asked.UnlessTimeoutGiven(CommitWithin));
        NodesText.WriteChanged(surroundings.Out, asking.IsJson(parsed), done, reply);
        return ExitCode.Done;
    }
}
