using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>The node list, and the agents' lines of the status.</summary>
internal static class NodesText
{
    private const int HoldsListedMax = 100;

    public static void Write(Page page, ListNodesReply reply)
    {
        if (reply.Nodes.Count == 0)
        {
            page.Line("no node matches");
            return;
        }

        var sheet = new Sheet(
            "NODE",
            "ROLE",
            "STATE",
            "ADDRESSES",
            "KERNEL",
            "VERSION",
            "CAPTURE",
            "MODULE",
            "LABELS",
            "INCIDENT",
            "CONDITIONS",
            "MUTED"
        );
        foreach (var node in reply.Nodes)
        {
            sheet.Add(
                Printable.Of(node.Name),
                EnumNames.Word(node.Role),
                new Cell(StateOf(node), ToneOf(node.State)),
                Printable.Of(string.Join(',', node.Addresses)),
                Printable.Of(node.Kernel),
                Printable.Of(node.Version),
                new Cell(EnumNames.Word(node.Capture), PanicReportingText.ToneOf(node.Capture)),
                new Cell(
                    EnumNames.Word(node.PanicReporting),
                    PanicReportingText.ToneOf(node.PanicReporting, node.Capture)
                ),
                Printable.Of(string.Join(',', node.Labels.Select(static label => $"{label.Key}={label.Value}"))),
                node.HasOpenIncident ? new Cell($"{node.OpenIncident}", Tone.Bad) : "",
                Conditions.ConditionOutput.Types(node),
                new Cell(MuteMessages.Summary(node.Mutes), Tone.Uneasy)
            );
        }

        page.Table(sheet);
        foreach (
            var same in reply
                .Nodes.SelectMany(static node => node.Problems, static (node, code) => (node.Name, Code: code))
                .GroupBy(static one => one.Code, static one => one.Name)
        )
        {
            page.Line(Printable.Of($"{same.Key}: {Fabric.HostList.Compress(same)}"), Tone.Uneasy);
        }

        if (
            reply.Nodes.Where(static node => node.Outage is not null).Select(static node => node.Name).ToList()
            is [_, ..] outOfService
        )
        {
            page.Line(
                Printable.Of($"out of service: {Fabric.HostList.Compress(outOfService)}; see rasctl nodes out"),
                Tone.Uneasy
            );
        }

        var methods = reply.Nodes.Select(static node => node.Capture).Distinct().OrderDescending();
        foreach (var method in methods.Where(static method => method != CaptureMethod.Unspecified))
        {
            page.Line($"capture {PanicReportingText.Explain(method)}", Tone.Quiet);
        }

        page.Line($"{Counted((uint)reply.States.Sum(static group => group.Count), "node")}: {Counts(reply.States)}");
    }

    public static void Write(Page page, AgentsView agents)
    {
        page.Line(agents.Count == 0 ? "agents   none has joined" : $"agents   {agents.Count}: {Counts(agents.States)}");
        foreach (var group in agents.States.Where(static group => group.Hosts.Length > 0))
        {
            page.Line($"         {EnumNames.Keyword(group.State)}: {Printable.Of(group.Hosts)}", ToneOf(group.State));
        }

        var reporting = agents
            .PanicReporting.Select(static group => (View: group.PanicReporting ?? new(), group.Count, group.Hosts))
            .ToList();
        if (reporting.Count > 0)
        {
            var counts = reporting
                .GroupBy(static group => PanicReportingText.WordOf(group.View))
                .Select(static same => $"{same.Sum(static group => group.Count)} {same.Key}");
            page.Line($"         panic reporting: {string.Join(", ", counts)}");
        }

        foreach (var (view, _, hosts) in reporting.Where(static group => group.Hosts.Length > 0))
        {
            page.Line(
                Printable.Of($"         {EnumNames.Word(view.State)}: {hosts} ({view.Reason})"),
                PanicReportingText.ToneOf(view.State, view.Capture)
            );
            page.Line($"         fix: {Printable.Of(view.Fix)}");
        }
    }

    /// <summary>Only at a site of agents: a smaller cluster's status lists every node.</summary>
    public static void WriteCoverage(Page page, Status status, string heading)
    {
        if (status is { Agents: not null, Coverage: { } coverage })
        {
            page.Line(Printable.Of($"{heading} {Coverage.Line(coverage)}"));
        }
    }

    /// <summary>The reply to a command on nodes.</summary>
    /// <param name="done">Such as "quarantined".</param>
    public static void WriteChanged(TextWriter output, bool isJson, string done, ChangedNodes reply)
    {
        if (isJson)
        {
            output.WriteLine(Views.Json.ChangedNodesJson.Of(reply).ToJson());
            return;
        }

        output.WriteLine(
            reply.Count == 0 ? "nothing changed" : $"{done} {Counted(reply.Count, "node")}: {Printable.Of(reply.Hosts)}"
        );
        foreach (var (state, holds) in new[] { ("ended", reply.EndedHolds), ("still held", reply.RemainingHolds) })
        {
            foreach (var hold in holds)
            {
                output.WriteLine(Printable.Of($"  {state}: {hold.Hosts}, order {hold.Order}, {hold.Reason}"));
            }

            if (holds.Count == HoldsListedMax)
            {
                output.WriteLine($"  {state}: possibly more; a reply lists only the oldest {HoldsListedMax} orders");
            }
        }
    }

    /// <summary>"9998 up, 2 panicked".</summary>
    public static string Counts(IEnumerable<NodeGroup> states) =>
        string.Join(", ", states.Select(static group => $"{group.Count} {EnumNames.Keyword(group.State)}"));

    public static string StateOf(NodeView node) =>
        node.UnauthenticatedPanic ? IncidentAccount.UnauthenticatedState : EnumNames.Keyword(node.State);

    public static string Counted(uint count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    public static Tone ToneOf(Wire.V1.NodeState state) =>
        state switch
        {
            Wire.V1.NodeState.Up => Tone.Good,
            Wire.V1.NodeState.Degraded or Wire.V1.NodeState.ShuttingDown or Wire.V1.NodeState.NeverJoined =>
                Tone.Uneasy,
            Wire.V1.NodeState.Unknown or Wire.V1.NodeState.Off => Tone.Quiet,
            _ => Tone.Bad,
        };
}
