using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>The classes of messages that a channel can select. Their names are a stored format.</summary>
internal static class ChannelTopics
{
    /// <summary>The ends of incidents.</summary>
    public const string End = "end";

    /// <summary>Audit entries. The start of this topic moves past each entry that has been delivered.</summary>
    public const string Audit = "audit";

    /// <summary>Updates about notes and owners.</summary>
    public const string Notes = "notes";

    /// <summary>Reboots that are drills, or turn out to be failures.</summary>
    private const string UnusualReboot = "reboot-unusual";

    public static string Of(Incident incident) =>
        incident switch
        {
            { Condition.Condition: { } condition } => Of(condition.Severity),
            { Kind: EventKind.KernelReboot } when incident.IsDrill || incident.IsFailure(inMaintenance: false) =>
                UnusualReboot,
            _ => Of(incident.Kind),
        };

    /// <summary>Without <see cref="Audit"/>, which <see cref="AuditPositions"/> adds.</summary>
    public static IEnumerable<string> Of(NotificationChannel channel)
    {
        var policy = channel.Policy;
        var kinds = channel.Kinds.Where(kind => Notification.SeverityOf(kind, null) >= policy.MinSeverity).ToList();
        foreach (var kind in kinds.Where(static kind => kind is not (EventKind.Condition or EventKind.KernelReboot)))
        {
            yield return Of(kind);
        }

        if (kinds.Contains(EventKind.KernelReboot))
        {
            yield return UnusualReboot;
            if (policy.SendsOrderlyReboots)
            {
                yield return Of(EventKind.KernelReboot);
            }
        }

        foreach (var severity in Enum.GetValues<ConditionSeverity>())
        {
            if (
                channel.Kinds.Contains(EventKind.Condition)
                && severity >= policy.MinSeverity
                && severity >= policy.MinConditionSeverity
            )
            {
                yield return Of(severity);
            }
        }

        if (channel.TellsEnd)
        {
            yield return End;
        }

        if (policy.SendsUpdates && !channel.IsAlertmanager)
        {
            yield return Notes;
        }
    }

    private static string Of(EventKind kind) => IncidentNames.Kind((int)kind)?.Word ?? "unknown";

    private static string Of(ConditionSeverity severity) =>
        severity switch
        {
            ConditionSeverity.Critical => "condition-critical",
            ConditionSeverity.Warning => "condition-warning",
            _ => "condition-info",
        };
}
