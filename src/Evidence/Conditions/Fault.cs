using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Conditions;

/// <summary>One occurrence of something wrong on this node. Those of one type and subject make one condition.</summary>
/// <param name="Severity">Null: that of its rule.</param>
public sealed record Fault(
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

    /// <summary>A fault of a higher rank replaces the reason of its condition.</summary>
    public int Rank { get; init; }

    /// <summary>One of several things within the subject, such as a CPU, that must all recover.</summary>
    public string? Part { get; init; }

    /// <summary>The name of the rule that matched; null: it is not from a kernel message.</summary>
    public string? Rule { get; init; }
}

/// <summary>A kernel message says that a fault is over.</summary>
public sealed record Recovery(string Type, string Subject, string? Part = null);

/// <summary>Takes what the sources find. Calls never block.</summary>
public interface IFaultSink
{
    /// <param name="position">Its place in a log that is read again after a restart; it grows within a type and boot.</param>
    /// <param name="atMs">When it happened, on the monotonic clock; null: now.</param>
    void Report(Fault fault, long? position = null, long? atMs = null);

    /// <param name="position">As for <see cref="Report"/>. It ends only the faults before it.</param>
    void Recover(Recovery recovery, long position);

    /// <summary>A check has succeeded.</summary>
    void Pass(string check);
}
