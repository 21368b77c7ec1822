using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The audit log for programs.</summary>
public static class AuditJson
{
    public static string Of(string node, ListActsReply reply) =>
        JsonLine.Of(json =>
        {
            json.Word("node", node);
            json.Number("age_ms", reply.HasAgeMs ? reply.AgeMs : null);
            if (reply.HasMore)
            {
                json.WriteBoolean("more", reply.More);
            }

            if (reply.NextBefore > 0)
            {
                json.WriteNumber("next_before", reply.NextBefore);
            }

            json.WordList("warnings", reply.Warnings);
            json.List("acts", reply.Acts, static (to, entry) =>
            {
                to.WriteNumber("log_index", entry.LogIndex);
                to.WriteNumber("term", entry.Term);
                to.Word("act", AuditView.Word(entry));
                to.Word("node", entry.NodeName);
                to.Number("incident", entry.HasIncident ? entry.Incident : null);
                to.Word("by", entry.By);
                to.Word("why", entry.Why);
                to.WordList("lost", entry.LostNodeNames);
                to.Number("map_version", entry.MapVersion > 0 ? entry.MapVersion : null);
                to.Number("until_unix_ms", entry.UntilUnixMs > 0 ? entry.UntilUnixMs : null);
                to.Number("mute", entry.Mute > 0 ? entry.Mute : null);
                to.Number("said_unix_ms", entry.HasSaidUnixMs ? entry.SaidUnixMs : null);
                to.WriteString("text", AuditText.Sentence(entry));
                if (
                    entry.Kind
                    is ActKind.Revoke
                        or ActKind.NodeAction
                        or ActKind.Release
                        or ActKind.Label
                        or ActKind.Triage
                )
                {
                    to.Word("detail", entry.Detail);
                }
            });
        });
}
