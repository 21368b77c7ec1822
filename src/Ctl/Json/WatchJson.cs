using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Ctl.Json;

/// <summary>One update of a watch: who said it, when it came, and one of the other members.</summary>
/// <param name="Unknown">An update of a newer node. It is empty, so that a program can pass over it.</param>
internal sealed record WatchJson(
    string Asked,
    long AtUnixMs,
    ulong Sequence,
    [property: JsonIgnore(Condition = WhenWritingNull)] WatchedStateJson? State,
    [property: JsonIgnore(Condition = WhenWritingNull)] MemberJson? Member,
    [property: JsonIgnore(Condition = WhenWritingNull)] MasterJson? Master,
    [property: JsonIgnore(Condition = WhenWritingNull)] LinkJson? Link,
    [property: JsonIgnore(Condition = WhenWritingNull)] IncidentJson? Incident,
    [property: JsonIgnore(Condition = WhenWritingNull)] OwnStatusJson? Status,
    [property: JsonIgnore(Condition = WhenWritingNull)] HandlerJson? Handler,
    [property: JsonIgnore(Condition = WhenWritingNull)] Dictionary<string, string>? Unknown
) : ICtlReply
{
    public static WatchJson Of(WatchUpdate update, string asked, NodeNames names, DateTimeOffset now) =>
        new(
            Asked: asked,
            AtUnixMs: now.ToUnixTimeMilliseconds(),
            Sequence: update.Sequence,
            State: update.State is { } state
                ? new(
                    StatusJson.Of(state.Status ?? new(), names, withLinks: true),
                    state.Incidents.Select(one => IncidentJson.Of(one, names))
                )
                : null,
            Member: update.Member is { } member ? MemberJson.Of(member) : null,
            Master: update.Master is { } master ? new(names.Of(master), master.Term) : null,
            Link: update.Link is { } link ? LinkJson.Of(link, names) : null,
            Incident: update.Incident is { } incident ? IncidentJson.Of(incident, names) : null,
            Status: update.Status is { } status ? OwnStatusJson.Of(status, names) : null,
            Handler: update.Handler is { } handler ? HandlerJson.Of(handler, names) : null,
            Unknown: update.UpdateCase == WatchUpdate.UpdateOneofCase.None ? [] : null
        );
}

internal sealed record WatchedStateJson(StatusJson Status, IEnumerable<IncidentJson> Incidents);

internal sealed record MasterJson(string? Master, ulong Term);
