using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using static ClusterRas.Options.SchemaParts;

namespace ClusterRas.Options;

/// <summary>JSON schemas (draft 2020-12) of the three files, for editors: they know every member, its form and its range.</summary>
/// <remarks>What only a whole map shows (an eid twice, rhythms that do not fit) is for <c>rasctl config check</c>.</remarks>
public static class Schemas
{
    private const string Draft = "https://json-schema.org/draft/2020-12/schema";
    private const string Site = "^[A-Za-z0-9._:/-]{1,63}$";

    // An eid of zeros means "not set".
    private const string EidText = "^(?!0000(:0000){7}$)[0-9a-fA-F]{4}(:[0-9a-fA-F]{4}){7}$";

    /// <summary>Of the topology file.</summary>
    public static string Topology() =>
        Text(
            "ClusterRas topology; the same on every node",
            ObjectOf(
                "",
                ["version", "cluster", "nodes"],
                ("version", new JsonObject { ["const"] = Fabric.Topology.FormatVersion }),
                ("cluster", TextOf("the cluster's name", Label)),
                (
                    "control",
                    ListOf(
                        "the 1, 3 or 5 initial voters. Default: the lowest ids",
                        TextOf("a node's name", Label),
                        1,
                        5
                    )
                ),
                (
                    "jetty",
                    Number("the client_jetty_id of all nodes; omit it if URMA is not used", JettyId.Min, JettyId.Max)
                ),
                (
                    "rasd_jetty",
                    Number("the jetty that rasd opens on all nodes; must differ from jetty", JettyId.Min, JettyId.Max)
                ),
                ("timeouts", Timeouts()),
                (ClusterOption.Timing, Options(ClusterOption.Timing, "cluster-wide intervals and timeouts")),
                (ClusterOption.Limits, Options(ClusterOption.Limits, "cluster-wide size limits")),
                ("gaps", ListOf("node pairs without a URMA link on one DIE", Gap(), 0, null)),
                (
                    "nodes",
                    ListOf(
                        "the nodes",
                        Requiring(Node(), "oneOf", ["addresses"], ["id", "dies"]),
                        1,
                        Fabric.Limits.NodeCountMax
                    )
                )
            )
        );

    /// <summary>Of the file of one <c>rasd</c>.</summary>
    public static string OfNode() => Of("ClusterRas node configuration; rasd's flags override it", NodeOption.All);

    /// <summary>Of the file of <c>rasd agent</c>.</summary>
    public static string OfAgent() =>
        Of("ClusterRas agent configuration; the flags of rasd agent override it", AgentFile.Options);

    /// <summary>Of the file of notification channels.</summary>
    public static string OfNotifications() =>
        Text(
            "ClusterRas notification channels; the same file on every node that can be master",
            NotificationFileReader.Format.Schema()
        );

    private static string Of(string title, IEnumerable<NodeOption> options) =>
        Text(title, new JsonFile("", [.. options.Select(NodeFileReader.MemberOf)]).Schema());

    private static JsonObject Timeouts() =>
        ObjectOf(
            "how long a kernel waits for its ack, in ms",
            [],
            ("panic_ms", Number("after a panic. Default: 35000", 0, Fabric.Limits.WindowMsMax)),
            ("kernel_reboot_ms", Number("before a reboot. Default: 35000", 0, Fabric.Limits.WindowMsMax))
        );

    private static JsonObject Options(string member, string what) =>
        ObjectOf(
            what,
            [],
            [
                .. ProfileOf(member),
                .. ClusterOption
                    .All.Where(option => option.Member == member)
                    .Select(option =>
                    {
                        var number = Number(option.What, option.Min, option.Max);
                        number["default"] = option.Default;
                        return (option.Name, number);
                    }),
            ]
        );

    private static IEnumerable<(string Name, JsonObject Form)> ProfileOf(string member)
    {
        if (member == ClusterOption.Timing)
        {
            yield return (
                TimingProfile.Member,
                new JsonObject
                {
                    ["description"] = "a preset of timing options; individual options override it",
                    ["enum"] = new JsonArray([.. TimingProfile.All.Select(one => (JsonNode)one.Name)]),
                    ["default"] = TimingProfile.Default.Name,
                }
            );
        }
    }

    private static JsonObject Gap() =>
        ObjectOf(
            "a node pair without a URMA link",
            ["die", "between"],
            ("die", Number("the DIE number", 0, Fabric.Limits.DieCountMax - 1)),
            ("between", ListOf("two nodes", TextOf("a node's name", Label), 2, 2))
        );

    private static JsonObject Node() =>
        ObjectOf(
            "a node",
            ["name"],
            (
                "id",
                Number(
                    "a unique, permanent id. Default, if no node has one: the position in the list",
                    0,
                    Fabric.Limits.NodeCountMax - 1
                )
            ),
            ("name", TextOf("a unique name: a lower-case DNS label", Label)),
            (
                "addresses",
                ListOf(
                    "one address per network, in the same order on every node; use dies for UnifiedBus",
                    TextOf("a host name or IP address; the port defaults to 7400", "."),
                    1,
                    Fabric.Limits.DieCountMax
                )
            ),
            ("cna", Number("the node's unique UVB address; omit it if UVB is not used", 0, (int)Cna.Max)),
            ("rack", TextOf("the node's rack; used to check that voters are spread", Site)),
            ("timeouts", Timeouts()),
            (
                "dies",
                ListOf(
                    "the node's DIEs, die0 first; the same number on every node",
                    Requiring(Die(), "anyOf", ["eid"], ["grpc"]),
                    1,
                    Fabric.Limits.DieCountMax
                )
            )
        );

    private static JsonObject Die() =>
        ObjectOf(
            "a DIE",
            [],
            ("eid", TextOf("the DIE's unique UnifiedBus address: 8 groups of 4 hex digits", EidText)),
            ("grpc", TextOf("the gRPC host:port. Default: the eid, port 7400", HostAndPort)),
            ("switch", TextOf("the DIE's switch; used to check that rails are independent", Site))
        );

    private static string Text(string title, JsonObject schema)
    {
        schema.Insert(0, "$schema", Draft);
        schema.Insert(1, "title", title);
        schema["properties"]!
            .AsObject()
            .Insert(0, "$schema", TextOf("the path or URL of this schema; used only by editors", ""));
        using var stream = new MemoryStream();
        var options = new JsonWriterOptions
        {
            Indented = true,
            Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        };
        using (var writer = new Utf8JsonWriter(stream, options))
        {
            schema.WriteTo(writer);
        }

        return Encoding.UTF8.GetString(stream.ToArray()) + "\n";
    }
}
