using ClusterRas.Protocol;

namespace ClusterRas.Node.Conditions;

/// <summary>One occurrence of something wrong on this node. Those of one type and subject make one condition.</summary>
/// <param name="Severity">Null: that of its rule.</param>
internal sealed record Fault(
    string Type,
    string Subject,
    string Reason,
    ConditionSeverity? Severity = null,
    string Signature = "",
    string Location = "",
    string? Trace = null
)
{
    public const string Check = "check";
    public const string ProcessCrash = "process-crash";
}

/// <summary>Takes what the sources find. Calls never block.</summary>
internal interface IFaultSink
{
    /// <param name="position">Its place in a log that is read again after a restart; it grows within a type and boot.</param>
    /// <param name="atMs">When it happened, on the monotonic clock; null: now.</param>
    void Report(Fault fault, long? position = null, long? atMs = null);

    /// <summary>A check has succeeded.</summary>
    void Pass(string check);
}
