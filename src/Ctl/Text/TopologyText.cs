using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Text;

/// <summary>A map for people: what it says, and who is linked with whom.</summary>
internal static class TopologyText
{
    public static void Write(Page page, Topology topology)
    {
        page.Line($"cluster  {topology.Cluster}");
        page.Line($"digest   {topology.Digest}");
        page.Line($"control  {string.Join(", ", topology.ControlGroup.Select(id => topology[id].Name))}");
        if (topology.HasEids)
        {
            page.Line($"jetty    {topology.Ub.Jetty?.ToString() ?? "none (URMA is not used)"}");
        }

        page.Line($"windows  {WindowsOf(topology)}");
        if (TimingProfile.Of(topology.Tuning) is { } profile && profile != TimingProfile.Default)
        {
            page.Line($"profile  {profile.Name}: {profile.What}");
        }

        foreach (var member in topology.Tuning.Overrides.GroupBy(one => one.Option.Member))
        {
            var values = member.Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.Option} {one.Value}"));
            page.Line($"{member.Key, -7}  {string.Join(", ", values)} (others at their defaults)");
        }

        page.Line();
        page.Table(NodesOf(topology));
        page.Line();
        page.Table(LinkMatrix.Of(topology, CellOf(topology)));
        page.Line(Legend(topology), Tone.Quiet);
    }

    private static string WindowsOf(Topology topology)
    {
        var own = topology.Nodes.Where(node => !node.Timeouts.IsEmpty).Select(node => node.Name).ToList();
        var more = own.Count == 0 ? "" : $"; overridden on {string.Join(", ", own)}";
        return $"panic {Of(topology.Ub.Timeouts.PanicMs)}, kernel reboot {Of(topology.Ub.Timeouts.KernelRebootMs)}{more}";

        static string Of(int? ms) =>
            ms is { } known
                ? string.Create(CultureInfo.InvariantCulture, $"{known} ms")
                : $"{BlockingTimeouts.MsDefault} ms (default)";
    }

    private static Sheet NodesOf(Topology topology)
    {
        var withPlaces = topology.Nodes.Any(node =>
            node.Rack is not null || node.Dies.Any(die => die.Switch is not null)
        );
        string[] headings = ["ID", "NODE", "VOTES", "CNA", topology.HasEids ? "DIE" : "RAIL", "EID", "GRPC"];
        var sheet = withPlaces ? new Sheet([.. headings, "RACK", "SWITCH"]) : new Sheet(headings);
        foreach (var node in topology.Nodes)
        {
            foreach (var die in node.Dies)
            {
                var isFirst = die.Die.Value == 0;
                List<Cell> cells =
                [
                    isFirst ? $"{node.Id.Value}" : " ",
                    isFirst ? node.Name : " ",
                    isFirst ? (topology.IsControl(node.Id) ? "yes" : "") : " ",
                    isFirst ? node.Cna?.ToString() ?? "" : " ",
                    $"{die.Die.Value}",
                    die.HasEid ? die.Eid.ToString() : "",
                    GrpcOf(die),
                ];
                if (withPlaces)
                {
                    cells.Add(isFirst ? node.Rack ?? "" : " ");
                    cells.Add(die.Switch ?? "");
                }

                sheet.Add([.. cells]);
            }
        }

        return sheet;
    }

    // The default is the eid once more, which would make the table too wide for most terminals.
    private static string GrpcOf(TopologyDie die) =>
        TopologyDie.TryGetGrpcDefault(die.Eid, out var byDefault) && die.Grpc == byDefault
            ? $"[eid]:{TopologyDie.GrpcPortDefault}"
            : die.Grpc.ToString();

    private static Func<TopologyNode, TopologyNode, Cell> CellOf(Topology topology)
    {
        var links = PlannedLink.AllOf(topology).ToHashSet();
        var transport = Shown(topology);
        return (node, other) =>
        {
            var (lower, higher) = node.Id.CompareTo(other.Id) < 0 ? (node.Id, other.Id) : (other.Id, node.Id);
            var dies = Enumerable
                .Range(0, topology.DieCount)
                .Select(die =>
                    links.Contains(new PlannedLink(lower, higher, new Die(die), transport)) ? (char)('0' + die) : '.'
                );
            var text = string.Concat(dies);
            return new Cell(text, text.Contains('.', StringComparison.Ordinal) ? Tone.Uneasy : Tone.Good);
        };
    }

    private static string Legend(Topology topology)
    {
        var transport = Shown(topology) == TransportKind.Urma ? "URMA" : "gRPC";
        var (both, first) = topology.HasEids ? ("DIEs", "die0") : ("rails", "rail 0");
        var example =
            topology.DieCount == 1 ? "\"0\"" : $"\"01\" on both {both}, \"0.\" on {first} only, \"..\" not at all";
        return $"{transport} links: {example}. Columns are ids.";
    }

    private static TransportKind Shown(Topology topology) =>
        topology.Ub.Jetty is null ? TransportKind.Grpc : TransportKind.Urma;
}
