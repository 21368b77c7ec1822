using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The settings of one server's sysSentry drivers.</summary>
/// <param name="State">armed, degraded or not_loaded.</param>
public sealed record SentrySettingsJson(
    string? Node,
    string? State,
    IEnumerable<string> Problems,
    IEnumerable<SentrySettingJson> Settings
) : IReply
{
    public static SentrySettingsJson Of(string node, SentrySettings reply, IEnumerable<SentrySetting> settings) =>
        new(node.OrNull(), reply.State.OrNull(), reply.Problems, settings.Select(SentrySettingJson.Of));

    /// <param name="module">Null: all.</param>
    public static IEnumerable<SentrySetting> Chosen(SentrySettings reply, string? module) =>
        reply
            .Settings.Where(one => one.Module == (module ?? one.Module))
            .OrderBy(one => one.Module, StringComparer.Ordinal);
}

/// <summary>One option of a driver.</summary>
/// <param name="Source">config, set or driver.</param>
public sealed record SentrySettingJson(string? Module, string? Option, string? Value, string? Source)
{
    public static SentrySettingJson Of(SentrySetting one) =>
        new(one.Module.OrNull(), one.Option.OrNull(), one.Value.OrNull(), one.Source.OrNull());
}

/// <summary>Whether one server reads the events of its sysSentry drivers.</summary>
public sealed record SentryMonitorJson(string? Node, bool Running, string? Problem) : IReply
{
    public static SentryMonitorJson Of(string node, SentryMonitorStatus reply) =>
        new(node.OrNull(), reply.Running, reply.Problem.OrNull());
}
