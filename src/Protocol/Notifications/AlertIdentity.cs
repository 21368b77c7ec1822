using System.Collections.Frozen;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The labels that an alert takes from its node and from its storm, which is a group of similar incidents that began
/// together.</summary>
/// <remarks>
/// Alertmanager identifies an alert by its labels, and a node's labels can change while it fires. So the start entry of a notification
/// (<see cref="NotificationStage.Started"/>) stores them in its free-text detail, from feature level 9 on. Every later master then resends
/// and resolves the same alert.
/// </remarks>
public static class AlertIdentity
{
    /// <summary>The label that is equal for incidents that began together.</summary>
    public const string Storm = "storm";

    /// <summary>In the detail of a start entry: a known issue has lowered the message's severity.</summary>
    public const string Lowered = "; lowered";

    private const string Marker = "; alert ";
    private const string Prefix = "label_";

    // A node's label with one of these names gets the prefix, so that it cannot replace a label of the alert.
    private static readonly FrozenSet<string> Reserved = (
        "alertname alertstate channel cluster cluster_name code condition drill incident instance job kind le node "
        + "notification problem quantile severity state storm"
    )
        .Split(' ')
        .ToFrozenSet();

    /// <summary>A node's labels under names that Prometheus accepts, and that cannot change how an alert is routed.</summary>
    public static IEnumerable<(string Name, string Value)> LabelsOf(SiteDirectory site, NodeId node) =>
        site.LabelsOf(node).Select(static label => (NameOf(label.Key), label.Value));

    /// <summary>Adds as many labels as fit to a start entry's detail, beginning with rack and team.</summary>
    public static string Append(string detail, IncidentId storm, IEnumerable<(string Name, string Value)> labels)
    {
        var text = $"{detail}{Marker}{Storm}={storm}";
        foreach (var (name, value) in labels.OrderBy(static label => label.Name is not (NodeLabel.Rack or "team")))
        {
            var longer = $"{text} {name}={value}";
            text = longer.Length <= FreeText.LengthMax ? longer : text;
        }

        return text;
    }

    /// <summary>The labels in a start entry's detail. Empty if it has none, as for a channel that sends no alerts or below feature level
    /// 9.</summary>
    public static List<(string Name, string Value)> Parse(string detail) =>
        detail.Split(Marker) is [_, var labels]
            ? [.. from label in labels.Split(' ') let parts = label.Split('=') select (parts[0], parts[^1])]
            : [];

    /// <summary>The detail of a delivery's first attempt; null: it has not started.</summary>
    public static string? FirstDetail(Incident incident, string channel, NotificationMoment moment) =>
        incident
            .Notifications.FirstOrDefault(notification =>
                notification.Channel == channel && notification.Moment == moment && !notification.IsFinal
            )
            ?.Detail;

    /// <param name="detail">The detail of a start entry.</param>
    public static bool IsLowered(string? detail) => detail?.Contains(Lowered, StringComparison.Ordinal) == true;

    private static string NameOf(string key)
    {
        var name = key.Replace('-', '_');
        var needsPrefix =
            Reserved.Contains(name) || char.IsAsciiDigit(name[0]) || name.StartsWith(Prefix, StringComparison.Ordinal);
        return needsPrefix ? Prefix + name : name;
    }
}
