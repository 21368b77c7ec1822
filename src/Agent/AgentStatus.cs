using System.Text.Json;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Agent;

/// <summary>Shows the agent's state as metrics, and in a file for the doctor.</summary>
internal sealed class AgentStatus(
    AgentOptions options,
    CurrentSession session,
    AgentJoiner joiner,
    ServerContact contact,
    HeartbeatSender heartbeats,
    ReportSpool spool,
    ILogger log
)
{
    private readonly DataFile file = new(options.DataFolder, AgentStatusFile.FileName, log);
    private AgentStatusFile? written;

    /// <summary>In Prometheus' text format.</summary>
    public string Metrics()
    {
        var state = heartbeats.PanicReporting.State;
        var isArmed =
            state
            is PanicReportingState.Armed
                or PanicReportingState.Degraded
                or PanicReportingState.SendOnly
                or PanicReportingState.Unverified;
        return Gauge(
                "joined",
                "1 if the agent has joined in this boot and has not been refused since.",
                joiner.IsJoined ? 1 : 0
            )
            + Gauge("servers", "Servers that the last join named.", session.Last?.Servers.Length ?? 0)
            + Gauge("servers_heard", "Servers that answer heartbeats.", contact.ServersHeard)
            + Gauge("spooled_reports", "Reports that the cluster has not recorded yet.", spool.Reports.Count)
            + Gauge(
                "panic_reporting",
                "1 if the kernel would report a panic.",
                isArmed ? 1 : 0,
                $"{{state=\"{JsonNamingPolicy.SnakeCaseLower.ConvertName(state.ToString())}\"}}"
            );

        static string Gauge(string name, string help, int value, string labels = "") =>
            FormattableString.Invariant(
                $"# HELP clusterras_agent_{name} {help}\n# TYPE clusterras_agent_{name} gauge\nclusterras_agent_{name}{labels} {value}\n"
            );
    }

    /// <summary>Writes the file if anything has changed. Not thread-safe.</summary>
    public void Save()
    {
        var windows = session.Last?.Windows ?? default;
        var status = new AgentStatusFile(
            FormattableString.Invariant($"{options.Boot.Value:x32}"),
            options.Name,
            joiner.IsJoined ? session.Value?.Reply.Cluster : null,
            joiner.Problem,
            contact.CanAck,
            windows.PanicMs,
            windows.KernelRebootMs,
            spool.Reports.Count
        )
        {
            CallsFail = heartbeats.Faults.HasFlag(AgentFaults.CallsFail),
        };
        if (status != written)
        {
            file.Write((written = status).ToJson());
        }

        file.Retry();
    }
}
