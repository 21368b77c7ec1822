using System.Text.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The node list, and the agents' part of the status.</summary>
public static class NodesJson
{
    /// <param name="more">Writes further fields.</param>
    public static string Of(string asked, ListNodesReply reply, Action<Utf8JsonWriter>? more = null) =>
        JsonLine.Of(json =>
        {
            json.Word("node", asked);
            json.Number("age_ms", reply.HasAgeMs ? reply.AgeMs : null);
            json.WriteNumber("count", reply.States.Sum(static group => group.Count));
            json.List("states", reply.States, static (to, group) =>
                Write(to, EnumNames.Word(group.State), group.Count)
            );
            json.WriteBoolean("more", reply.More);
            json.List("nodes", reply.Nodes, Write);
            more?.Invoke(json);
        });

    public static string Of(GetHeatMapReply map) =>
        JsonLine.Of(json =>
        {
            json.Word("by", map.By);
            json.WordList("keys", map.Keys);
            json.WriteNumber("total", map.Total);
            json.WriteNumber("count", map.Count);
            json.List("facts", map.Facts, static (to, one) =>
            {
                to.WriteString("fact", one.Fact);
                to.WriteNumber("count", one.Count);
            });
            json.List("groups", map.Groups, static (to, group) =>
            {
                to.Word("name", group.Name);
                to.WordList("nodes", group.Nodes);
                to.WriteString("cells", group.Cells);
            });
            json.WriteNumber("omitted_groups", map.OmittedGroups);
            json.List("nodes", map.Nodes, Write);
            json.List("attention", map.Attention, Write);
            json.WriteNumber("attention_count", map.AttentionCount);
        });

    public static string Of(string hosts, uint count, ulong order = 0) =>
        JsonLine.Of(json =>
        {
            json.WriteString("hosts", hosts);
            json.WriteNumber("count", count);
            if (order != 0)
            {
                json.WriteNumber("order", order);
            }
        });

    /// <summary>The field <c>agents</c>, unless the cluster has none and takes none.</summary>
    public static void Write(Utf8JsonWriter json, AgentsView? agents)
    {
        if (agents is null)
        {
            return;
        }

        json.WriteStartObject("agents");
        json.WriteNumber("count", agents.Count);
        json.List("states", agents.States, static (to, group) =>
        {
            Write(to, EnumNames.Word(group.State), group.Count);
            to.Word("hosts", group.Hosts);
        });
        json.List("panic_reporting", agents.PanicReporting, static (to, group) =>
        {
            Write(to, EnumNames.Word(group.PanicReporting?.State ?? default), group.Count);
            to.Word("hosts", group.Hosts);
            to.Word("reason", group.PanicReporting?.Reason);
            to.Word("fix", group.PanicReporting?.Fix);
            to.Word("capture", EnumNames.Word(group.PanicReporting?.Capture ?? default));
        });
        json.WriteEndObject();
    }

    /// <summary>The field <c>coverage</c>, unless the node runs a release without it.</summary>
    public static void Write(Utf8JsonWriter json, CoverageView? coverage)
    {
        if (coverage is null)
        {
            return;
        }

        json.WriteStartObject("coverage");
        foreach (var (name, count) in Coverage.Counts(coverage))
        {
            json.WriteNumber(name, count);
        }

        json.WriteStartObject("capture");
        foreach (var group in coverage.Captures)
        {
            json.WriteNumber(EnumNames.Word(group.Method), group.Count);
        }

        json.WriteEndObject();
        json.Word("refusal", coverage.Refusal);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, string state, uint count)
    {
        json.Word("state", state);
        json.WriteNumber("count", count);
    }

    internal static void Write(Utf8JsonWriter json, NodeView node)
    {
        json.WriteString("name", node.Name);
        json.WriteNumber("id", node.Id);
        json.Word("role", EnumNames.Word(node.Role));
        json.Word("state", EnumNames.Word(node.State));
        json.WordList("facts", node.Facts);
        json.WriteBoolean("planned", node.Planned);
        json.WriteBoolean("unauthenticated_panic", node.UnauthenticatedPanic);
        json.WordList("addresses", node.Addresses);
        json.Word("kernel", node.Kernel);
        json.Word("version", node.Version);
        json.WordList("problems", node.Problems);
        json.Word("capture", EnumNames.Word(node.Capture));
        json.Word(
            "capture_gives",
            node.Capture == CaptureMethod.Unspecified
                ? null
                : Protocol.CaptureTexts.Gives((Protocol.CaptureMethod)node.Capture)
        );
        json.WriteBoolean("capture_impaired", node.CaptureImpaired);
        json.Word("panic_reporting", EnumNames.Word(node.PanicReporting));
        json.WriteStartObject("labels");
        foreach (var label in node.Labels)
        {
            json.WriteString(label.Key, label.Value);
        }

        json.WriteEndObject();
        json.Number("open_incident", node.HasOpenIncident ? node.OpenIncident : null);
        json.WriteBoolean("quarantined", node.Quarantined);
        json.List("conditions", node.Conditions, ConditionJson.Write);
        StatusJson.WriteBoot(json, node.Life);
        json.List("mutes", node.Mutes, MuteJson.Write);
    }
}
