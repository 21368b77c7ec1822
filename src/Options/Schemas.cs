using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>JSON schemas (draft 2020-12) of the three files, for editors: they know every member, its form and its range.</summary>
/// <remarks>What only a whole map shows (an eid twice, rhythms that do not fit) is for <c>rasctl config check</c>.</remarks>
public static class Schemas
{
    private const string Draft = "https://json-schema.org/draft/2020-12/schema";
    private const string Label = "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$";
    private const string Host = "^[A-Za-z0-9][A-Za-z0-9.-]{0,253}$";
    private const string Site = "^[A-Za-z0-9._:/-]{1,63}$";

    // An eid of zeros means "not set".
    private const string EidText = "^(?!0000(:0000){7}$)[0-9a-fA-F]{4}(:[0-9a-fA-F]{4}){7}$";

    /// <summary>Of the topology file.</summary>
    public static string Topology() =>
        Text(
            File(
                "ClusterRas topology; the same on every node",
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

    private static string Of(string title, IEnumerable<NodeOption> options) =>
        Text(
            File(
                title,
                ["version"],
                [
                    ("version", new JsonObject { ["const"] = NodeFile.FormatVersion }),
                    .. options.Select(option => (option.Name, FormOf(option))),
                ]
            )
        );

    /// <summary>Of the file of notification channels.</summary>
    public static string OfNotifications() =>
        Text(
            File(
                "ClusterRas notification channels; the same file on every node that can be master",
                ["version", "channels"],
                ("version", new JsonObject { ["const"] = NotificationFile.FormatVersion }),
                ("channels", ListOf("the channels", Channel(), 0, null)),
                (
                    "console_url",
                    TextOf("the web console that notifications link to. Default: the master's own", "^https?://.")
                ),
                (
                    "reboot_timeout_ms",
                    Number(
                        "a node that is not back from a reboot after this long is critical",
                        1,
                        NotificationFile.MsMax
                    )
                )
            )
        );

    private static JsonObject Channel()
    {
        var end = Flag("also notify when an incident closes");
        end["default"] = true;
        var channel = ObjectOf(
            "a webhook, or a program on the master's machine",
            ["name"],
            ("name", TextOf("a unique name: a lower-case DNS label", Label)),
            (
                "events",
                ListOf(
                    "incident kinds to notify. Default: all except link",
                    WordOf([.. NotificationFile.EventWords]),
                    1,
                    null
                )
            ),
            ("webhook", TextOf("an HTTP or HTTPS URL to POST to; delivery is at least once", "^https?://.")),
            ("format", WordOf([.. NotificationFile.Formats])),
            ("token_file", TextOf("a file with a bearer token for the webhook", ".")),
            (
                "command",
                ListOf("the program's path and its arguments, started at most once; no shell", TextOf("", "."), 1, null)
            ),
            ("end", end),
            ("timeout_ms", Number("the timeout of one attempt", 1, NotificationFile.MsMax)),
            (
                "give_up_ms",
                Number("stop retrying a webhook this long after the first attempt", 1, NotificationFile.MsMax)
            )
        );
        var members = channel["properties"]!;
        members["resend_ms"] = Number("how often firing alerts are resent to Alertmanager", 1, NotificationFile.MsMax);
        members["min_firing_ms"] = Number(
            "the shortest time an alert fires in Alertmanager",
            1,
            NotificationFile.MsMax
        );
        members["group"] = Flag(
            "send one message for incidents of one kind that come together. Default: only for slack"
        );
        members["group_wait_ms"] = Number(
            "how long a group waits for another incident",
            1,
            NotificationFile.GroupWaitMsMax
        );
        members["updates"] = Flag("send one update when the diagnosis arrives later. Default: only for slack");
        var severity = WordOf([.. ConditionRule.Severities]);
        severity["description"] = "send only incidents that are at least this severe. Default: info";
        members["min_severity"] = severity;
        members["kernel_log"] = Flag(
            "include the cause and frames from kernel logs. Default: true, except in clear text from a TLS cluster"
        );
        foreach (var option in NotificationHttpOption.All)
        {
            members[option.Name] = FormOf(option);
        }

        channel["oneOf"] = new JsonArray(
            new JsonObject { ["required"] = new JsonArray("webhook") },
            new JsonObject { ["required"] = new JsonArray("webhook_file") },
            new JsonObject { ["required"] = new JsonArray("command") }
        );
        return channel;
    }

    private static JsonObject FormOf(NotificationHttpOption option) =>
        option switch
        {
            { Name: NotificationHttpOption.Headers } => new JsonObject
            {
                ["description"] = option.Description,
                ["type"] = "object",
                ["additionalProperties"] = ObjectOf(
                    "one header",
                    [],
                    [
                        .. NotificationHttpOption.HeaderSources.Select(name =>
                            (name, ListOf("", TextOf("", "."), 0, null))
                        ),
                    ]
                ),
            },
            { IsFlag: true } => new JsonObject { ["description"] = option.Description, ["type"] = "boolean" },
            { Members: [] } => TextOf(option.Description, ""),
            _ => ObjectOf(option.Description, [], [.. option.Members.Select(member => (member.Name, FormOf(member)))]),
        };

    private static JsonObject FormOf(NodeOption option)
    {
        var form = option.Kind switch
        {
            NodeOptionKind.Name => TextOf("", Host),
            NodeOptionKind.Paths or NodeOptionKind.Texts => ListOf("", TextOf("", "."), 0, null),
            NodeOptionKind.Set => ListOf("", WordOf([.. option.Choices, "all"]), 0, null),
            NodeOptionKind.Preference => ListOf("", WordOf([.. option.Choices]), 1, option.Choices.Length),
            NodeOptionKind.Listen => ListOf("", Listen(), 0, Fabric.Limits.DieCountMax),
            NodeOptionKind.Handlers => ListOf("", Handler(), 0, null),
            NodeOptionKind.Checks => ListOf("", Check(), 0, CheckSetting.CountMax),
            NodeOptionKind.Number => Number("", option.Minimum, option.Maximum),
            NodeOptionKind.Choice or NodeOptionKind.Text when !option.Choices.IsEmpty => WordOf([.. option.Choices]),
            NodeOptionKind.Switch => new JsonObject { ["type"] = "boolean", ["default"] = false },
            _ => TextOf("", "."),
        };
        form["description"] = $"{option.What}. Command line: {option.CommandLine}. Default: {option.Default}";
        return form;
    }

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

    private static JsonObject Requiring(JsonObject form, string keyword, params string[][] alternatives)
    {
        form[keyword] = new JsonArray([
            .. alternatives.Select(names => new JsonObject
            {
                ["required"] = new JsonArray([.. names.Select(name => (JsonNode)name)]),
            }),
        ]);
        return form;
    }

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
            ("grpc", TextOf("the gRPC host:port. Default: the eid, port 7400", ".:[0-9]{1,5}$")),
            ("switch", TextOf("the DIE's switch; used to check that rails are independent", Site))
        );

    private static JsonObject Listen() =>
        ObjectOf(
            "a local address to listen on instead of the topology's",
            ["die", "address"],
            (
                "die",
                Number("the DIE number, or the position in the node's addresses", 0, Fabric.Limits.DieCountMax - 1)
            ),
            ("address", TextOf("host:port", ".:[0-9]{1,5}$"))
        );

    private static JsonObject Handler() =>
        ObjectOf(
            "a program that is started for each incident",
            ["name", "events", "deadline_ms", "command"],
            ("name", TextOf("a unique name: a lower-case DNS label", Label)),
            ("events", ListOf("event kinds to handle", WordOf([.. NotificationFile.EventWords]), 1, null)),
            ("deadline_ms", Number("the time after which it is killed", 1, NodeOption.DeadlineMsMax)),
            ("required", Flag("delay the ack until it finishes")),
            ("idempotent", Flag("allow it to run again for the same incident")),
            ("silence", Flag("run it only once the node has stopped responding")),
            ("command", ListOf("the program's path and its arguments; no shell", TextOf("", "."), 1, null))
        );

    private static JsonObject Check() =>
        ObjectOf(
            "a program that tests this node",
            ["name", "command"],
            ("name", TextOf("a unique name: a lower-case DNS label", Label)),
            ("command", ListOf("the program's path and its arguments; no shell", TextOf("", ""), 1, null)),
            ("interval_seconds", Number("the pause between two runs", 1, CheckReader.Interval.Maximum)),
            ("timeout_seconds", Number("the time after which it is killed", 1, CheckReader.Timeout.Maximum)),
            ("attempts", Number("how many runs in a row must fail", 1, CheckReader.Attempts.Maximum)),
            ("exit_codes", WordOf(CheckReader.ExitCodes.Choices)),
            ("unknown_severity", WordOf(CheckReader.Unknown.Choices)),
            ("max_severity", WordOf(CheckReader.Max.Choices))
        );

    private static JsonObject File(string title, string[] required, params (string Name, JsonObject Form)[] members)
    {
        var form = ObjectOf(
            "",
            required,
            [("$schema", TextOf("the path or URL of this schema; used only by editors", "")), .. members]
        );
        form.Remove("description");
        var file = new JsonObject { ["$schema"] = Draft, ["title"] = title };
        foreach (var (name, value) in form.ToList())
        {
            form.Remove(name);
            file[name] = value;
        }

        return file;
    }

    private static JsonObject ObjectOf(string what, string[] required, params (string Name, JsonObject Form)[] members)
    {
        var properties = new JsonObject();
        foreach (var (name, form) in members)
        {
            properties[name] = form;
        }

        var made = new JsonObject
        {
            ["description"] = what,
            ["type"] = "object",
            ["properties"] = properties,
        };
        if (required.Length > 0)
        {
            made["required"] = new JsonArray([.. required.Select(name => (JsonNode)name)]);
        }

        made["additionalProperties"] = false;
        return made;
    }

    private static JsonObject TextOf(string what, string pattern)
    {
        var form = new JsonObject { ["description"] = what, ["type"] = "string" };
        if (pattern.Length > 0)
        {
            form["pattern"] = pattern;
        }

        return Without(form, what);
    }

    private static JsonObject WordOf(string[] words) =>
        new() { ["enum"] = new JsonArray([.. words.Select(word => (JsonNode)word)]) };

    private static JsonObject Flag(string what) =>
        new()
        {
            ["description"] = what,
            ["type"] = "boolean",
            ["default"] = false,
        };

    private static JsonObject Number(string what, int min, int max) =>
        new()
        {
            ["description"] = what,
            ["type"] = "integer",
            ["minimum"] = min,
            ["maximum"] = max,
        };

    private static JsonObject ListOf(string what, JsonObject item, int min, int? max)
    {
        var form = new JsonObject
        {
            ["description"] = what,
            ["type"] = "array",
            ["items"] = item,
        };
        if (min > 0)
        {
            form["minItems"] = min;
        }

        if (max is { } most)
        {
            form["maxItems"] = most;
        }

        return Without(form, what);
    }

    private static JsonObject Without(JsonObject form, string what)
    {
        if (what.Length == 0)
        {
            form.Remove("description");
        }

        return form;
    }

    private static string Text(JsonObject schema)
    {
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
