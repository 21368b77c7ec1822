using ClusterRas.Evidence.Conditions;
using ClusterRas.Local.Conditions;
using ClusterRas.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Conditions.Tests;

/// <summary>Synthetic journal entries. <c>./x e2e health checks</c> uses the real systemd-coredump.</summary>
public sealed class CoreDumpTests
{
    [Theory]
    [InlineData("slurmd", "slurmd", 0, 998, true)]
    [InlineData("nvidia-persistenced", "nvidia-persiste", 120, 998, true)]
    [InlineData("slurmctld:64030", "slurmctld", 64030, 64030, true)]
    [InlineData("slurmd", "slurmd", 1000, 1000, false)]
    [InlineData("slurmd", "slurmd", 0, 1000, false)]
    [InlineData("slurmd", "slurmdbd", 0, 998, false)]
    public void OnlyANamedProcessOfATrustedAccount_Counts(
        string watched,
        string comm,
        int owner,
        int sender,
        bool counts
    )
    {
        var sink = new RecordedFaults();
        var process = WatchedProcess.Parse(watched)!;
        var source = new CoreDumpSource([process], sink, NullLogger.Instance);

        source.Add("-- No entries --");
        source.Add("""{"COREDUMP_COMM":[1,2]}""");
        source.Add(
            $$"""
            {"__MONOTONIC_TIMESTAMP":"5000","_UID":"{{sender}}","COREDUMP_UID":"{{owner}}","COREDUMP_COMM":"{{comm}}",
             "COREDUMP_PID":"7","COREDUMP_SIGNAL":"6","COREDUMP_FILENAME":"/core"}
            """
        );

        var reason = $"{process.Name} (pid 7) crashed with signal 6";
        sink.Faults.ShouldBe(counts ? [new Fault("process-crash", process.Name, reason, Location: "/core")] : []);
    }
}
