using System.Text.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>Conditions for programs.</summary>
internal static class ConditionJson
{
    public static void Write(Utf8JsonWriter json, Wire.V1.ConditionGroup group)
    {
        json.WriteString("type", group.Latest.Type);
        json.Word("severity", EnumNames.Word(group.Latest.Severity));
        json.WriteNumber("count", group.Count);
        json.WriteString("hosts", group.Hosts);
        json.WriteString("latest_reason", group.Latest.Reason);
    }

    public static void Write(Utf8JsonWriter json, ConditionView view)
    {
        var one = view.Condition;
        json.WriteString("type", one.Type);
        json.WriteString("subject", one.Subject);
        json.Word("severity", EnumNames.Word(one.Severity));
        json.WriteString("reason", one.Reason);
        json.WriteNumber("count", one.Count);
        json.Number("since_unix_ms", view.HasSinceUnixMs ? view.SinceUnixMs : null);
        json.Word("clears", EnumNames.Word(one.Clearing));
        json.WriteNumber("incident", view.Incident);
        json.Word("signature", one.Signature);
        json.Word("location", one.Location);
        json.WriteBoolean("active", view.Active);
        json.Number("cleared_unix_ms", view.HasClearedUnixMs ? view.ClearedUnixMs : null);
        json.Word("cleared_by", view.ClearedBy);
    }
}
