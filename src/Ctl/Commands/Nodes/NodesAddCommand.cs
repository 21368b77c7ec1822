using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Ctl.Text;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl nodes add</c>.</summary>
internal sealed class NodesAddCommand(AskingOptions asking, Surroundings surroundings)
{
    private static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(60);

    private readonly Argument<string[]> nodes = new("NODE")
    {
        Description = "A name or range, or NAME=ADDRESS, such as cn[01-40]=10.1.0.[1-40]",
    };
    private readonly Option<string?> hosts = new("--hosts")
    {
        HelpName = "FILE",
        Description = "Read nodes from a host list, CSV file or ansible-inventory --list output",
    };
    private readonly Option<string[]> labels = new("--label")
    {
        HelpName = "KEY=VALUE",
        Description = "Give all of them this label; repeatable",
    };
    private readonly Signing signing = new();

    public Command Create()
    {
        var command = new Command(
            "add",
            "Declare agents that are expected to join. Known nodes get the labels and, until they join, the addresses."
        )
        {
            nodes,
            hosts,
            labels,
        };
        signing.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static V1.DeclaredNode Message(DeclaredNode node) =>
        new()
        {
            Name = node.Name,
            Addresses = { node.Addresses.Select(static address => address.ToString()) },
            Labels = { node.Labels.Select(static label => new V1.NodeLabel { Key = label.Key, Value = label.Value }) },
        };

    private static DeclaredNode WithLabels(DeclaredNode node, List<NodeLabel> common)
    {
        try
        {
            var own = node.Labels.Where(label => !common.Exists(other => other.Key == label.Key));
            var addresses = node.Addresses.Select(static address => address.ToString());
            return DeclaredNode.Create(node.Name, addresses, own.Concat(common));
        }
        catch (FormatException error)
        {
            throw RefusedException.Usage($"--label: {error.Message}.");
        }
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var common = (parsed.GetValue(labels) ?? []).Select(InventoryFile.LabelOf).ToList();
        var declared = HostTopology.ReadAgents(parsed.GetValue(nodes) ?? [], parsed.GetValue(hosts), surroundings.Note);
        var labelled = declared.ConvertAll(node => WithLabels(node, common));
        surroundings.Note(HostSummary.Of(labelled));
        var request = new V1.AddNodesRequest
        {
            Nodes = { labelled.Select(Message) },
            By = signing.By(parsed),
            Why = signing.Why(parsed),
        };
        using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
        var longer = asked.UnlessTimeoutGiven(CommitWithin);
        var reply = await asked.CommandAsync(
            (server, call) => server.Nodes.AddNodesAsync(request, call),
            "repeat the command",
            stop,
            longer
        );
        Write(reply.Added ?? new(), reply.Labelled ?? new(), reply.Readdressed ?? new(), asking.IsJson(parsed));
        if (reply.KeptAddresses is { Count: > 0 } kept)
        {
            surroundings.Note(
                $"ignored the addresses of {Printable.Of(kept.Hosts)}: a node keeps those that it has joined with."
            );
        }

        return ExitCode.Done;
    }

    private void Write(V1.ChangedNodes added, V1.ChangedNodes labelled, V1.ChangedNodes readdressed, bool isJson)
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(AddedNodesJson.Of(added, labelled, readdressed).ToJson());
            return;
        }

        var lines = new[]
        {
            (Done: "added", Nodes: added),
            (Done: "changed the addresses of", Nodes: readdressed),
            (Done: "changed the labels of", Nodes: labelled),
        }
            .Where(static change => change.Nodes.Count > 0)
            .Select(static change =>
                $"{change.Done} {NodesText.Counted(change.Nodes.Count, "node")}: {Printable.Of(change.Nodes.Hosts)}"
            );
        surroundings.Out.WriteLine(string.Join('\n', lines.DefaultIfEmpty("nothing changed")));
        if (added.Count > 0)
        {
            surroundings.Note("they need a join token that admits their names; see rasctl token create --help.");
        }
    }
}
