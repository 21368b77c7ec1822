using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl nodes</c> and its subcommands.</summary>
internal sealed class NodesCommands(AskingOptions asking, Surroundings surroundings)
{
    private const string Advice = "check the nodes: rasctl nodes";

    // One change may take an entry for each of thousands of nodes.
    private static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(30);

    public static ((string Line, string Says)[] Examples, string Notes) Help { get; } =
        (
            [
                ("rasctl nodes out", "the nodes that cannot run jobs, and why"),
                ("rasctl nodes --state panicked --state silent", "the nodes that have failed"),
                ("rasctl nodes add 'cn[041-080]' --label rack=r2", "expect 40 more agents"),
                ("rasctl nodes label 'cn[001-040]' rack=r1 spare-", "set one label and remove another"),
                ("rasctl nodes --label rack=r1 --hostlist", "cn[001-040], for pdsh or rasctl maintenance"),
                ("rasctl nodes refused", "the machines that cannot join, and why"),
                ("rasctl nodes approve cn017", "let a refused agent join from its new address"),
                ("rasctl nodes remove 'cn[039-040]'", "stop monitoring two agents that are off"),
            ],
            ""
        );

    public Command Create()
    {
        var nodes = new NodesListCommand(asking, surroundings).Create(
            "nodes",
            "List, show, add, label, quarantine and remove servers and agents."
        );
        nodes.Add(new NodesListCommand(asking, surroundings).Create("list", "The same as rasctl nodes."));
        nodes.Add(NodesShowCommand.Create(asking, surroundings));
        var outages = new OutageCommands(asking, surroundings);
        nodes.Add(outages.Out());
        nodes.Add(outages.Take());
        nodes.Add(outages.Note());
        nodes.Add(new NodesAddCommand(asking, surroundings).Create());
        nodes.Add(Label());
        nodes.Add(
            new NodesListCommand(asking, surroundings, listsConditions: true).Create(
                "conditions",
                "List the active conditions of the matching nodes."
            )
        );
        nodes.Add(Clear());
        nodes.Add(Quarantine(isRelease: false));
        nodes.Add(Quarantine(isRelease: true));
        nodes.Add(new RefusedJoinsCommand(asking, surroundings).Create());
        nodes.Add(Approve());
        nodes.Add(Remove());
        return nodes;
    }

    private static Argument<string> Hosts() =>
        new("HOSTLIST") { Description = "Servers or agents, such as cn[001-100]" };

    private static Option<ulong> OrderOption() =>
        WholeNumber.Id("--order", "Only what this order or incident has set; refused if another has replaced it");

    private static void AddChange(LabelNodesRequest request, string change)
    {
        if (change.Split('=', 2) is [var key, var value])
        {
            request.Set.Add(new NodeLabel { Key = key, Value = value });
        }
        else
        {
            request.RemoveKeys.Add(
                change.EndsWith('-')
                    ? change[..^1]
                    : throw RefusedException.Usage(
                        $"LABEL is {Spelling.Shown(change)}; expected KEY=VALUE, or KEY- to remove it."
                    )
            );
        }
    }

    private Command Label()
    {
        var hosts = Hosts();
        var changes = new Argument<string[]>("LABEL")
        {
            Description = "KEY=VALUE sets a label; KEY- removes it",
            Arity = ArgumentArity.OneOrMore,
        };
        var signing = new Signing();
        var command = new Command("label", "Set or remove labels.") { hosts, changes };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new LabelNodesRequest
                {
                    Hosts = HostArgument.Checked(parsed.GetRequiredValue(hosts)),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                Array.ForEach(parsed.GetRequiredValue(changes), change => AddChange(request, change));
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var longer = asked.UnlessTimeoutGiven(CommitWithin);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Nodes.LabelNodesAsync(request, call),
                    Advice,
                    stop,
                    longer
                );
                return Write(parsed, "changed the labels of", reply.Hosts, reply.Count);
            }
        );
        return command;
    }

    private Command Quarantine(bool isRelease)
    {
        var hosts = Hosts();
        var signing = new Signing();
        var command = isRelease
            ? new Command(
                "release",
                "End all holds of quarantined nodes, or one. Their earlier failures no longer count."
            )
            : new Command("quarantine", "Add a hold, which keeps nodes out of service until it is released.");
        command.Add(hosts);
        var (order, ticket, due) = (OrderOption(), OutageCommands.TicketOption(), OutageCommands.DueOption());
        foreach (var option in isRelease ? [order] : (Option[])[ticket, due])
        {
            command.Add(option);
        }

        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new QuarantineRequest
                {
                    Hosts = HostArgument.Checked(parsed.GetRequiredValue(hosts)),
                    Order = isRelease ? parsed.GetValue(order) : 0,
                    Ticket = parsed.GetValue(ticket) ?? "",
                    Due = parsed.GetValue(due) ?? "",
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var longer = asked.UnlessTimeoutGiven(CommitWithin);
                if (request.Ticket.Length + request.Due.Length > 0)
                {
                    OutageCommands.RequireFeature(asked, "--ticket or --due");
                }

                var reply = isRelease
                    ? await asked.CommandAsync(
                        (server, call) => server.Nodes.ReleaseNodesAsync(request, call),
                        Advice,
                        stop,
                        longer
                    )
                    : await asked.CommandAsync(
                        (server, call) => server.Nodes.QuarantineNodesAsync(request, call),
                        Advice,
                        stop,
                        longer
                    );
                if (reply.Count == 0 && !asking.IsJson(parsed))
                {
                    surroundings.Note(
                        isRelease
                            ? "no such node is quarantined."
                            : "every such node has this hold already, or the cluster is being upgraded; see rasctl nodes conditions."
                    );
                }

                var done =
                    !isRelease ? "quarantined"
                    : reply.RemainingHolds.Count > 0 ? "ended a hold of"
                    : "released";
                return Write(parsed, done, reply);
            }
        );
        return command;
    }

    private Command Clear()
    {
        var hosts = Hosts();
        var type = new Option<string?>("--type") { Description = "Only this type", HelpName = "TYPE" };
        var subject = new Option<string?>("--subject") { Description = "Only this subject", HelpName = "SUBJECT" };
        var (order, signing) = (OrderOption(), new Signing());
        var command = new Command(
            "clear",
            "Clear conditions other than quarantine. A fault that recurs sets them again."
        )
        {
            hosts,
            type,
            subject,
            order,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new ClearConditionsRequest
                {
                    Hosts = HostArgument.Checked(parsed.GetRequiredValue(hosts)),
                    Type = parsed.GetValue(type) ?? "",
                    Subject = parsed.GetValue(subject) ?? "",
                    Order = parsed.GetValue(order),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var longer = asked.UnlessTimeoutGiven(CommitWithin);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Nodes.ClearConditionsAsync(request, call),
                    Advice,
                    stop,
                    longer
                );
                return Write(parsed, "cleared conditions of", reply);
            }
        );
        return command;
    }

    private Command Approve()
    {
        var hosts = new Argument<string>("HOSTLIST")
        {
            Description = "Names from rasctl nodes refused, such as cn[001-100]",
        };
        var address = new Option<string?>("--address")
        {
            Description = "Only the machine that asks from this address",
            HelpName = "IP",
        };
        var signing = new Signing();
        var command = new Command(
            "approve",
            "Let refused agents join. They keep history, labels, maintenance and quarantine."
        )
        {
            hosts,
            address,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new ApproveJoinsRequest
                {
                    Hosts = HostArgument.Checked(parsed.GetRequiredValue(hosts)),
                    Address = parsed.GetValue(address) ?? "",
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var longer = asked.UnlessTimeoutGiven(CommitWithin);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Nodes.ApproveJoinsAsync(request, call),
                    Advice,
                    stop,
                    longer
                );
                return Write(parsed, "approved", reply.Hosts, reply.Count);
            }
        );
        return command;
    }

    private Command Remove()
    {
        var hosts = new Argument<string>("HOSTLIST") { Description = "Agents, such as cn[001-100]" };
        var force = new Option<bool>("--force")
        {
            Description =
                "Also remove quarantined agents, and running ones, which join again while their token is valid",
        };
        var signing = new Signing();
        var command = new Command("remove", "Stop monitoring agents, close their incidents and free their names.")
        {
            hosts,
            force,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new RemoveNodesRequest
                {
                    Hosts = HostArgument.Checked(parsed.GetRequiredValue(hosts)),
                    Force = parsed.GetValue(force),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var longer = asked.UnlessTimeoutGiven(CommitWithin);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Nodes.RemoveNodesAsync(request, call),
                    Advice,
                    stop,
                    longer
                );
                if (reply.QuarantinedHosts.Length > 0)
                {
                    surroundings.Note($"this ends the quarantine of {Printable.Of(reply.QuarantinedHosts)}.");
                }

                return Write(parsed, "removed", reply.Hosts, reply.Count);
            }
        );
        return command;
    }

    private int Write(ParseResult parsed, string done, string hosts, uint count) =>
        Write(parsed, done, new ChangedNodes { Hosts = hosts, Count = count });

    private int Write(ParseResult parsed, string done, ChangedNodes reply)
    {
        NodesText.WriteChanged(surroundings.Out, asking.IsJson(parsed), done, reply);
        return ExitCode.Done;
    }
}
