namespace ClusterRas.Master.Notifications;

/// <summary>The intervals of an Alertmanager channel.</summary>
/// <param name="Resend">How often firing alerts are posted again. Alertmanager keeps them only in memory.</param>
/// <param name="MinFiring">The shortest time an alert fires. Alertmanager drops one that resolves before its group is flushed.</param>
public sealed record AlertTiming(TimeSpan Resend, TimeSpan MinFiring)
{
    /// <summary>Outlasts Alertmanager's default group_interval (300 s), and ends before a new group's second flush (330 s).</summary>
    public static AlertTiming Default { get; } = new(TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(315));
}
