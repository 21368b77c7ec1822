using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands.Events;
using ClusterRas.Ctl.Conditions;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl nodes show NODE</c>.</summary>
internal static class NodesShowCommand
{
    private const int IncidentsShown = 10;

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var name = new Argument<string>("NODE") { Description = "A server or agent" };
        var command = new Command(
            "show",
            "Show one node's state, outages, mutes, checks, conditions and latest incidents."
        )
        {
            name,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new ListNodesRequest
                {
                    Hosts = HostArgument.Checked(parsed.GetRequiredValue(name)),
                    Strict = true,
                };
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var reply = await asked.ListNodesAsync(request, 1, stop);
                if (reply is not { More: false, Nodes: [var node] })
                {
                    var problem = reply.More
                        ? $"{request.Hosts} is more than one node"
                        : $"no server or agent \"{request.Hosts}\"";
                    throw RefusedException.No($"{problem}.\n  rasctl nodes lists every node");
                }

                var configuration = await ConfigurationAsync(asked, node.Name, stop);
                if (asking.IsJson(parsed))
                {
                    surroundings.Out.WriteLine(
                        new ShownNodeJson(NodeListJson.Of(asked.Name, reply), configuration).ToJson()
                    );
                    return ExitCode.Done;
                }

                var incidents = await EventsListCommand.ListAsync(
                    asked,
                    new() { VictimNodeName = node.Name },
                    IncidentsShown,
                    stop
                );
                var history = await asked.ReadAsync(
                    asked.Nodes.GetNodeHistoryAsync,
                    new GetNodeHistoryRequest { Name = node.Name },
                    ReachedNode.CheckCluster,
                    stop
                );
                surroundings.Warn(incidents.Warnings);
                Write(
                    Page.On(surroundings),
                    new NodeNames(asked.Status),
                    node,
                    configuration,
                    history.Outages,
                    incidents
                );
                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>Null: the node has not reported it, or the server's release does not know it.</summary>
    private static async Task<NodeConfiguration?> ConfigurationAsync(
        ReachedNode asked,
        string name,
        CancellationToken stop
    )
    {
        try
        {
            var request = new GetConfigurationRequest { Node = name };
            var rpc = asked.Configurations;
            return await asked.ReadAsync(
                rpc.GetConfigurationAsync,
                request,
                ReachedNode.CheckCluster,
                stop,
                NodeTimeout
            );
        }
        catch (RefusedException error)
            when (error.InnerException is RpcException { StatusCode: StatusCode.NotFound or StatusCode.Unimplemented })
        {
            return null;
        }
    }

    private static void Write(
        Page page,
        NodeNames names,
        NodeView node,
        NodeConfiguration? configuration,
        IReadOnlyList<OutageView> outages,
        ListIncidentsReply incidents
    )
    {
        var state = node.UnauthenticatedPanic ? IncidentAccount.UnauthenticatedState : EnumNames.Text(node.State);
        var quarantine = node.Quarantined ? ", quarantined" : "";
        page.Line(
            Printable.Of($"{EnumNames.Word(node.Role)} {node.Name}: {state}{quarantine}"),
            NodesText.ToneOf(node.State)
        );
        Row(
            "incident",
            node.HasOpenIncident ? $"{node.OpenIncident} is open; see rasctl events show {node.OpenIncident}" : "",
            Tone.Bad
        );
        Row("problems", string.Join(", ", node.Problems), Tone.Uneasy);
        MuteText.WriteActive(page, node.Mutes, node.Mutes.Count, Heading("muted"));
        Row("capture", PanicReportingText.Explain(node.Capture), PanicReportingText.ToneOf(node.Capture));
        Row(
            "module",
            EnumNames.Word(node.PanicReporting),
            PanicReportingText.ToneOf(node.PanicReporting, node.Capture)
        );
        Row("addresses", string.Join(", ", node.Addresses));
        Row("kernel", node.Kernel);
        Row("rasd", node.Version);
        Row("labels", string.Join(", ", node.Labels.Select(static label => $"{label.Key}={label.Value}")));
        if (configuration is not null)
        {
            Row("digests", ConfigurationText.Digests(configuration, node.Role));
            Row("reload failed", configuration.ReloadProblem, Tone.Uneasy);
            Row("needs restart", string.Join(", ", configuration.NeedsRestart), Tone.Uneasy);
        }

        OutageText.WriteHistory(page, outages);
        page.Line();
        ConfigurationText.WriteChecks(page, configuration);
        page.Line();
        if (node.Conditions.Count == 0)
        {
            page.Line("no active conditions");
        }
        else
        {
            ConditionOutput.WriteTable(page, [node]);
        }

        page.Line();
        new IncidentText(page, names).WriteList(incidents.Incidents);
        if (incidents.More)
        {
            page.Line(Printable.Of($"older ones: rasctl events list --victim {node.Name} --count 100"));
        }

        static string Heading(string name) => $"  {name, -17}";

        void Row(string name, string text, Tone tone = Tone.Plain)
        {
            if (text.Length > 0)
            {
                page.Line(Printable.Of(Heading(name) + text), tone);
            }
        }
    }
}
