using ClusterRas.Ctl.Logs;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl logs explain prints.</summary>
internal sealed record LogNamesJson(IEnumerable<LogNameJson> Names) : ICtlReply
{
    public static LogNamesJson Of(IEnumerable<LogEvent> all) =>
        new(all.Select(one => new LogNameJson(one.Name, one.Group, one.Meaning, one.Action)));
}

internal sealed record LogNameJson(string Name, string Group, string Means, string ToDo);
