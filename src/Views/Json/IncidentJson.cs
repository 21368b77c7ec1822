using System.Text.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>An incident with all its evidence.</summary>
public static class IncidentJson
{
    public static string Of(string node, ListIncidentsReply reply, NodeNames names) =>
        JsonLine.Of(json =>
        {
            json.WriteString("node", node);
            json.Number("age_ms", reply.HasAgeMs ? reply.AgeMs : null);
            json.WriteBoolean("more", reply.More);
            if (reply.NextBefore > 0)
            {
                json.WriteNumber("next_before", reply.NextBefore);
            }

            json.WordList("warnings", reply.Warnings);
            json.List("incidents", reply.Incidents, (to, one) => Write(to, one, names));
        });

    /// <summary>All fields, in the order of the proto file.</summary>
    public static void Write(Utf8JsonWriter json, Incident incident, NodeNames names)
    {
        json.WriteNumber("id", incident.Id);
        json.WriteString("victim", names.Of(incident.Victim, incident.VictimNodeName));
        StatusJson.WriteBoot(json, incident.Life);
        json.WriteNumber("claim", incident.Claim);
        json.Word("kind", EnumNames.Word(incident.Kind));
        json.Word("state", EnumNames.Word(incident.State));
        json.Word("close_reason", EnumNames.Word(incident.CloseReason));
        json.Word("closed_by", incident.ClosedBy);
        json.Number("closed_index", incident.ClosedIndex > 0 ? incident.ClosedIndex : null);
        json.Word("verdict", EnumNames.Word(incident.Verdict));
        json.WriteNumber("result", incident.Result);
        json.WriteNumber("opened_term", incident.OpenedTerm);
        json.WriteBoolean("silent", incident.Silent);
        json.WriteBoolean("drill", incident.Drill);
        json.List("reports", incident.Reports, (to, report) => WriteReport(to, report, names));
        json.WordList("handlers", incident.Handlers);
        json.List("handler_results", incident.HandlerResults, WriteResult);
        json.List("notices", incident.Notices, WriteNotification);
        json.List("releases", incident.Releases, (to, release) => WriteRelease(to, release, names));
        json.WriteNumber("report_count", incident.ReportCount);
        json.WriteNumber("release_count", incident.ReleaseCount);
        json.WriteNumber("acked_count", incident.AckedCount);
        json.Number("opened_unix_ms", incident.HasOpenedUnixMs ? incident.OpenedUnixMs : null);
        json.Number("closed_unix_ms", incident.HasClosedUnixMs ? incident.ClosedUnixMs : null);
        json.Word("message", incident.Message);
        EvidenceJson.Write(json, incident, names);
        TriageJson.WriteNotes(json, incident);
        json.WriteBoolean("found_at_boot", incident.FoundAtBoot);
        json.WriteBoolean("held", incident.Held);
        json.WordList("held_handlers", incident.HeldHandlers);
        if (incident.HasConditionActive)
        {
            json.WriteBoolean("condition_active", incident.ConditionActive);
        }

        if (incident.Silence is { } silence)
        {
            json.WriteStartObject("silence");
            json.WordList("asked", silence.AskedNodeNames);
            json.List("sights", silence.Sights, (to, contact) => WriteContact(to, contact, names));
            json.WriteNumber("log_index", silence.LogIndex);
            json.WriteEndObject();
        }

        AccountJson.Write(json, new(incident, names.Of));
    }

    private static void WriteContact(Utf8JsonWriter json, SightView contact, NodeNames names)
    {
        json.WriteString("by", names.Of(contact.By, contact.ByNodeName));
        json.WriteNumber("die", contact.Die);
        json.Number("ago_ms", contact.HasAgoMs ? contact.AgoMs : null);
        json.WriteBoolean("refused", contact.Refused);
    }

    private static void WriteReport(Utf8JsonWriter json, ReportView report, NodeNames names)
    {
        json.WriteString("witness", names.Of(report.Witness, report.WitnessNodeName));
        json.Word("kind", EnumNames.Word(report.Kind));
        json.Word("door", EnumNames.Word(report.Door));
        json.WriteNumber("age_ms", report.AgeMs);
        json.Number("left_ms", report.HasLeftMs ? report.LeftMs : null);
        json.Number("window_ms", report.HasWindowMs ? report.WindowMs : null);
        json.WriteNumber("log_index", report.LogIndex);
        if (report.Copies.Count > 0)
        {
            json.List("copies", report.Copies, WriteCopies);
        }

        switch (report.DetailCase)
        {
            case ReportView.DetailOneofCase.Text:
                json.WriteString("text", report.Text);
                break;
            case ReportView.DetailOneofCase.OutOfMemory:
                Write(json, report.OutOfMemory);
                break;
            case ReportView.DetailOneofCase.MemoryFault:
                Write(json, report.MemoryFault);
                break;
            case ReportView.DetailOneofCase.LinkChange:
                Write(json, report.LinkChange);
                break;
            default:
                break;
        }
    }

    private static void WriteCopies(Utf8JsonWriter json, ReportCopies copies)
    {
        json.WriteString("by", copies.ByNodeName);
        json.WriteNumber("die", copies.Die);
        json.WriteNumber("count", copies.Count);
    }

    private static void Write(Utf8JsonWriter json, OutOfMemoryDetail detail)
    {
        json.WriteStartObject("out_of_memory");
        json.WriteStartArray("numa_nodes");
        foreach (var node in detail.NumaNodes)
        {
            json.WriteNumberValue(node);
        }

        json.WriteEndArray();
        json.WriteBoolean("sync", detail.Sync);
        json.WriteNumber("timeout_ms", detail.TimeoutMs);
        json.WriteNumber("reason", detail.Reason);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, MemoryFaultDetail detail)
    {
        json.WriteStartObject("memory_fault");
        json.WriteNumber("physical_address", detail.PhysicalAddress);
        json.WriteNumber("memory_type", detail.MemoryType);
        json.WriteBoolean("with_kill", detail.WithKill);
        json.WriteNumber("raw_type", detail.RawType);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, LinkChangeDetail detail)
    {
        json.WriteStartObject("link_change");
        json.WriteNumber("port_id", detail.PortId);
        json.WriteNumber("cna", detail.Cna);
        json.WriteBoolean("up", detail.Up);
        json.WriteEndObject();
    }

    private static void WriteResult(Utf8JsonWriter json, HandlerResult result)
    {
        json.WriteString("handler", result.Handler);
        json.Word("outcome", EnumNames.Word(result.Outcome));
        json.WriteNumber("result", result.Result);
        json.Word("message", result.Message);
    }

    private static void WriteNotification(Utf8JsonWriter json, NoticeView notification)
    {
        json.WriteString("channel", notification.Channel);
        json.Word("moment", EnumNames.Word(notification.Moment));
        json.Word("stage", EnumNames.Word(notification.Stage));
        json.WriteNumber("attempt", notification.Attempt);
        json.Word("by", notification.ByNodeName);
        json.Word("detail", notification.Detail);
    }

    private static void WriteRelease(Utf8JsonWriter json, ReleaseView release, NodeNames names)
    {
        json.WriteString("witness", names.Of(release.Witness, release.WitnessNodeName));
        json.Word("kind", EnumNames.Word(release.Kind));
        json.Word("verdict", EnumNames.Word(release.Verdict));
        json.Word("outcome", EnumNames.Word(release.Outcome));
        json.Number("left_ms", release.HasLeftMs ? release.LeftMs : null);
        json.WriteNumber("log_index", release.LogIndex);
    }
}
