namespace ClusterRas.Node.Telemetry;

internal static partial class OtlpLog
{
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "otlp.ignored",
        Message = "Ignoring an invalid value in {Variable}; expected {Expected}"
    )]
    public static partial void OtlpIgnored(this ILogger log, string variable, string expected);

    [LoggerMessage(Level = LogLevel.Warning, EventName = "otlp.disabled", Message = "Not exporting {Signal}: {Reason}")]
    public static partial void OtlpDisabled(this ILogger log, string signal, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "otlp.failed",
        Message = "Cannot export {Signal} to {Collector}: {Reason}"
    )]
    public static partial void OtlpFailed(this ILogger log, string signal, string collector, string reason);

    [LoggerMessage(Level = LogLevel.Information, EventName = "otlp.resumed", Message = "Exporting {Signal} again")]
    public static partial void OtlpResumed(this ILogger log, string signal);
}
