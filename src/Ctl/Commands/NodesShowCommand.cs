using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Conditions;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl nodes show NODE</c>.</summary>
internal static class NodesShowCommand
{
    private const int IncidentsShown = 10;

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var name = new Argument<string>("NODE") { Description = "A server or agent" };
        var command = new Command("show", "Show one node's state, mutes, conditions and latest incidents.") { name };
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new ListNodesRequest
                {
                    Hosts = HostArgument.Checked(parsed.GetRequiredValue(name)),
                    Strict = true,
                };
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var reply = await asked.ListNodesAsync(request, 1, stop).ConfigureAwait(false);
                if (reply is not { More: false, Nodes: [var node] })
                {
                    var problem = reply.More
                        ? $"{request.Hosts} is more than one node"
                        : $"no server or agent \"{request.Hosts}\"";
                    throw RefusedException.No($"{problem}.\n  rasctl nodes lists every node");
                }

                if (asking.IsJson(parsed))
                {
                    surroundings.Out.WriteLine(NodesJson.Of(asked.Name, reply));
                    return ExitCode.Done;
                }

                var incidents = await EventsListCommand
                    .ListAsync(asked, new() { VictimNodeName = node.Name }, IncidentsShown, stop)
                    .ConfigureAwait(false);
                surroundings.Warn(incidents.Warnings);
                Write(Page.On(surroundings), new NodeNames(asked.Status), node, incidents);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void Write(Page page, NodeNames names, NodeView node, ListIncidentsReply incidents)
    {
        var quarantine = node.Quarantined ? ", quarantined" : "";
        page.Line(
            Printable.Of($"{EnumNames.Word(node.Role)} {node.Name}: {EnumNames.Text(node.State)}{quarantine}"),
            NodesText.ToneOf(node.State)
        );
        Row(
            "incident",
            node.HasOpenIncident ? $"{node.OpenIncident} is open; see rasctl events show {node.OpenIncident}" : "",
            Tone.Bad
        );
        Row("problems", string.Join(", ", node.Problems), Tone.Uneasy);
        MuteText.WriteActive(page, node.Mutes, node.Mutes.Count, Heading("muted"));
        Row("panic reporting", EnumNames.Word(node.PanicReporting), PanicReportingText.ToneOf(node.PanicReporting));
        Row("addresses", string.Join(", ", node.Addresses));
        Row("kernel", node.Kernel);
        Row("rasd", node.Version);
        Row("labels", string.Join(", ", node.Labels.Select(static label => $"{label.Key}={label.Value}")));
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
