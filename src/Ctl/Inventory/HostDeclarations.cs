using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Collects what the cluster's inventory keeps of each host of a list: its name, addresses and labels.</summary>
/// <param name="keepsLabels">False: the list only makes a topology, which has no labels.</param>
internal sealed class HostDeclarations(bool keepsLabels)
{
    public const string LabelsKey = "labels";

    private bool hasNotedLabels;

    public List<DeclaredNode> Nodes { get; } = [];

    /// <param name="labels">The host's setting <c>labels</c>, if it has one.</param>
    public void Add(DraftNode host, Located<string>? labels, ProblemList problems)
    {
        if (!keepsLabels)
        {
            NoteIgnored(labels, problems);
            return;
        }

        if (!host.HasName)
        {
            return;
        }

        var name = host.Name!.Value;

        // A host without an address has its name as one, which says nothing.
        var addresses = host
            .Dies.Select(static die => die.Grpc?.Value)
            .OfType<HostPort>()
            .Where(one => one.Host != name);
        List<NodeLabel> all = host.Rack is { } rack ? [new(NodeLabel.Rack, rack.Value)] : [];
        all.AddRange(
            labels is null ? [] : InventoryEntry.Items(labels).Select(item => InventoryFile.LabelOf(item.Value))
        );
        try
        {
            Nodes.Add(DeclaredNode.Create(name, addresses.Select(static address => address.ToString()), all));
        }
        catch (FormatException error)
        {
            var (found, expected) = error.Message.Split("; expected ", 2) is [var what, var form]
                ? (what, form)
                : (error.Message, $"at most {Limits.DieCountMax} addresses, and {NodeLabel.CountMax} different labels");
            problems.Add(labels?.At ?? host.At, TopologyProblemCode.SiteName, found, expected, "correct the line");
        }
    }

    private void NoteIgnored(Located<string>? labels, ProblemList problems)
    {
        if (labels is not null && !hasNotedLabels)
        {
            hasNotedLabels = true;
            problems.Add(
                labels.At,
                TopologyProblemCode.Ignored,
                "ignored the labels",
                "none in a topology",
                "once the nodes run, give this list to rasctl nodes add"
            );
        }
    }
}
