namespace ClusterRas.Node.Telemetry;

internal static partial class OtlpLog
{
    /// <summary group="Telemetry">An OTEL_* variable has an invalid value, which is ignored.</summary>
    /// <remarks>Correct the variable and restart rasd.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "otlp.ignored",
        Message = "Ignoring an invalid value in {Variable}; expected {Expected}"
    )]
    public static partial void OtlpIgnored(this ILogger log, string variable, string expected);

    /// <summary group="Telemetry">The export of metrics or traces could not be set up. rasd runs without it.</summary>
    /// <remarks>Fix the logged cause and restart rasd.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "otlp.disabled", Message = "Not exporting {Signal}: {Reason}")]
    public static partial void OtlpDisabled(this ILogger log, string signal, string reason);

    /// <summary group="Telemetry">An export failed. The line is repeated only when the cause changes.</summary>
    /// <remarks>Check the collector and OTEL_EXPORTER_OTLP_PROTOCOL: usually grpc on port 4317, http/protobuf on
    /// 4318.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "otlp.failed",
        Message = "Cannot export {Signal} to {Collector}: {Reason}"
    )]
    public static partial void OtlpFailed(this ILogger log, string signal, string collector, string reason);

    /// <summary group="Telemetry">The collector accepts exports again.</summary>
    [LoggerMessage(Level = LogLevel.Information, EventName = "otlp.resumed", Message = "Exporting {Signal} again")]
    public static partial void OtlpResumed(this ILogger log, string signal);
}
