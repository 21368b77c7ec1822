using System.Text.Json.Serialization;

namespace ClusterRas.Ctl.Json;

internal sealed record ClassifiedCrashJson(
    string Cause,
    string Signature,
    IEnumerable<string> Frames,
    bool Panic,
    string? Note,
    string? Host,
    string Trace
) : ICtlReply;

internal sealed record ConditionEventJson(
    string Event,
    long Line,
    string Type,
    string Subject,
    string Severity,
    string Reason,
    long Count,
    string? Rule,
    [property: JsonPropertyName("endedBy")] string? EndedBy,
    string? Host
) : ICtlReply
{
    public static ConditionEventJson Of(string host, Evidence.Conditions.ConditionEvent change)
    {
        var one = change.Condition;
        return new(
            change.Event,
            change.Line,
            one.Type,
            one.Subject,
            one.SeverityName,
            one.Reason,
            one.Count,
            change.Rule,
            change.EndedBy,
            host.OrNull()
        );
    }
}
