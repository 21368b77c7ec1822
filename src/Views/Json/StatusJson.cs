using System.Text.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The status and what it is made of.</summary>
public static class StatusJson
{
    /// <summary>All fields of a status.</summary>
    /// <param name="withLists">Members and handlers too; a watch's own numbers have none.</param>
    /// <param name="withLinks">The table of links too.</param>
    public static void Write(Utf8JsonWriter json, Status status, NodeNames names, bool withLists, bool withLinks)
    {
        json.Word("node", status.HasNode ? names.Of(status.Node, status.NodeName) : status.NodeName);
        json.Word("cluster", status.Cluster);
        WriteBoot(json, status.Life);
        json.Word("role", EnumNames.Word(status.Role));
        WriteMaster(json, status.Master, names);
        json.WriteNumber("commit_index", status.CommitIndex);
        json.Number("age_ms", status.HasAgeMs ? status.AgeMs : null);
        json.Word("storage", EnumNames.Word(status.Storage));
        json.Word("storage_reason", status.StorageReason);
        json.WriteNumber("outbox_count", status.OutboxCount);
        json.List("pending_reports", status.PendingReports, WritePending);
        json.Word("out_reason", status.OutReason);
        json.Word("first_start_waits", status.FirstStartWaits);
        if (status.Etcd is { } etcd)
        {
            json.WriteStartObject("etcd");
            json.Word("problem", etcd.Problem);
            json.WriteEndObject();
        }

        json.Word("topology_digest", status.TopologyDigest);
        json.WriteNumber("map_version", status.MapVersion);
        json.Word("map_file", EnumNames.Word(status.MapFile));
        json.Word("version", status.Version);
        json.Number("feature_level", status.FeatureLevel?.Level);
        json.Number("supported_feature_level", status.FeatureLevel?.Supported);
        json.WordList("feature_level_held_back_by", status.FeatureLevel?.HeldBackByNodeNames ?? []);
        NodesJson.Write(json, status.Agents);
        NodesJson.Write(json, status.Coverage);
        json.List("conditions", status.Conditions, ConditionJson.Write);
        json.List("mutes", status.Mutes, MuteJson.Write);
        json.WriteNumber("mute_count", status.MuteCount);
        if (withLists)
        {
            json.List("members", status.Members, WriteMember);
            json.List("handlers", status.Handlers, (to, handler) => WriteHandler(to, handler, names));
            WriteGroup(json, status.Group, names);
        }

        if (withLinks)
        {
            json.List("links", status.Links, (to, link) => WriteLink(to, link, names));
        }
    }

    /// <summary>Fields <c>master</c> and <c>term</c>.</summary>
    public static void WriteMaster(Utf8JsonWriter json, MasterView? master, NodeNames names)
    {
        json.Word("master", names.Of(master));
        json.Number("term", master?.Term);
    }

    private static void WritePending(Utf8JsonWriter json, PendingReport report)
    {
        json.Word("victim", report.VictimNodeName);
        json.Word("kind", EnumNames.Word(report.Kind));
        json.WriteBoolean("drill", report.Drill);
        json.WriteString("title", IncidentAccount.TitleOf(report));
        json.WriteNumber("age_ms", report.AgeMs);
    }

    private static void WriteGroup(Utf8JsonWriter json, GroupView? group, NodeNames names)
    {
        if (group is null)
        {
            json.WriteNull("group");
            return;
        }

        json.WriteStartObject("group");
        json.WriteNumber("log_index", group.LogIndex);
        json.Word("cause", EnumNames.Word(group.Cause));
        json.Word("node", names.Of(group.Node, group.NodeName));
        json.WriteBoolean("seated", group.Seated);
        json.Number("incident", group.HasIncident ? group.Incident : null);
        json.WriteEndObject();
    }

    public static void WriteBoot(Utf8JsonWriter json, LifeView? boot)
    {
        if (boot is null)
        {
            json.WriteNull("life");
            return;
        }

        json.WriteStartObject("life");
        json.Word("boot", boot.Boot);
        json.WriteNumber("tag", boot.Tag);
        json.WriteEndObject();
    }

    public static void WriteMember(Utf8JsonWriter json, MemberView member)
    {
        json.WriteString("name", member.NodeName);
        json.Word("health", EnumNames.Word(member.Health));
        WriteBoot(json, member.Life);
        json.List("rails", member.Rails, static (to, rail) =>
        {
            to.WriteNumber("die", rail.Die);
            to.Number("heard_ago_ms", rail.HasHeardAgoMs ? rail.HeardAgoMs : null);
            to.WriteBoolean("refused", rail.Refused);
        });
        json.WriteBoolean("voter", member.Voter);
        json.WriteBoolean("draining", member.Draining);
        json.WriteBoolean("data_replaced", member.DataReplaced);
        json.Number("open_incident", member.HasOpenIncident ? member.OpenIncident : null);
        json.Number("map_version", member.HasMapVersion ? member.MapVersion : null);
        json.WriteString("version", member.HasVersion ? member.Version : null);
        json.Number("supported_feature_level", member.HasSupportedFeatureLevel ? member.SupportedFeatureLevel : null);
        json.WriteStartObject("panic_reporting");
        json.Word("state", EnumNames.Word(member.PanicReporting?.State ?? PanicReportingState.Unknown));
        json.Word("reason", member.PanicReporting?.Reason);
        json.Word("fix", member.PanicReporting?.Fix);
        json.Word("capture", EnumNames.Word(member.PanicReporting?.Capture ?? default));
        json.Number("self_test_unix_ms", member.HasSelfTestUnixMs ? member.SelfTestUnixMs : null);
        json.WriteEndObject();
    }

    public static void WriteLink(Utf8JsonWriter json, LinkView link, NodeNames names)
    {
        json.WriteString("peer", names.Of(link.Peer));
        json.WriteNumber("die", link.Die);
        json.Word("transport", EnumNames.Word(link.Transport));
        json.Word("condition", EnumNames.Word(link.Condition));
        json.Number("rtt_us", link.HasRttUs ? link.RttUs : null);
        json.Number("jitter_us", link.HasJitterUs ? link.JitterUs : null);
        json.WriteNumber("loss_permille", link.LossPermille);
        json.Word("reason", link.Reason);
        if (link.Wire.Length > 0)
        {
            json.WriteString("wire", link.Wire);
        }
    }

    public static void WriteHandler(Utf8JsonWriter json, HandlerView handler, NodeNames names)
    {
        var declaration = handler.Declaration ?? new HandlerDeclaration();
        json.WriteString("name", declaration.Name);
        json.WordList("kinds", declaration.Kinds.Select(EnumNames.Word));
        json.WriteNumber("deadline_ms", declaration.DeadlineMs);
        json.WriteBoolean("required", declaration.Required);
        json.WriteBoolean("idempotent", declaration.Idempotent);
        json.WriteBoolean("needs_silence", declaration.NeedsSilence);
        json.WordList("connected_at_nodes", handler.ConnectedAtNodes.Select(node => names.Of(node)));
    }
}
