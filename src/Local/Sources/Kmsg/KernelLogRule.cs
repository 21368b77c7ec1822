using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>The event that a classified kernel message becomes, and its rate limit.</summary>
/// <param name="Pid">The killed process; empty: not an OOM kill.</param>
internal sealed record KernelLogRule(string Name, EventKind Kind, int Burst, int RefillSeconds, string Pid = "")
{
    /// <summary>The rule for a message without its prefix; null: it is not an event.</summary>
    public static KernelLogRule? Find(string message)
    {
        var line = KernelLogClassifier.BuiltIn.ClassifyMessage(message);
        return line.Kind switch
        {
            "oom-kill" => new(
                line["scope"] == "memcg" ? "oom-kill-cgroup" : line.Kind,
                EventKind.OutOfMemory,
                50,
                60,
                line["pid"]
            ),
            "memory-failure" or "edac-ue" => new(line.Kind, EventKind.MemoryFault, 20, 60),
            "edac-ce" => new(line.Kind, EventKind.MemoryFault, 3, 3600),
            _ => null,
        };
    }
}
