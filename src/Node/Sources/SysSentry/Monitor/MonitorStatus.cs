namespace ClusterRas.Node.Sources;

/// <summary>Whether this node does the job of sentry_msg_monitor now. It asks neither the drivers nor the cluster.</summary>
/// <param name="device">The drivers' device, or the one that is configured in its place; null: none.</param>
/// <param name="alarms">Null if xalarm is off.</param>
internal sealed class MonitorStatus(SentryDevice? device, AlarmEndpoint? alarms)
{
    /// <summary>The cause and the fix if it does not; otherwise empty.</summary>
    public string Problem =>
        (device?.WhyNotReading, alarms?.Failure) switch
        {
            (null, _) => "rasd does not read the sysSentry device; start it with --sentry",
            ({ Length: > 0 } why, _) =>
                $"cannot read {device!.Name}: {why}; load the sysSentry drivers, and stop any other reader",
            (_, { } why) => $"cannot use the xalarm sockets: {why}",
            _ => "",
        };
}
