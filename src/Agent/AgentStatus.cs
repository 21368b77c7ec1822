using System.Net;
using System.Text.Json;
using ClusterRas.Local.Probes;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Agent;

/// <summary>Shows the agent's state as metrics, to probes, and in a file for the doctor.</summary>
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

    /// <summary>What the agent's own port answers to a GET request.</summary>
    public async Task<TextAnswer> AnswerAsync(string path, ProbeAnswers probes) =>
        path == "/metrics"
            ? new(HttpStatusCode.OK, Metrics(), "text/plain; version=0.0.4")
            : await probes.AnswerAsync(path)
                ?? new(
                    HttpStatusCode.NotFound,
                    "This is a ClusterRas agent; it serves only GET /metrics, /livez and /readyz.\n"
                );

    /// <summary>A missing capture method does not count: a restart would not bring it, and a rollout would stop there.</summary>
    /// <returns>Null: it is ready.</returns>
    public async Task<string?> WhyNotReadyAsync()
    {
        await heartbeats.WhenRunningAsync();
        if (!joiner.IsJoined)
        {
            return "it has not joined the cluster";
        }

        return contact.ServersHeard == 0 ? "no server answers its heartbeats" : null;
    }

    /// <summary>In Prometheus' text format.</summary>
    public string Metrics()
    {
        var (state, method) = (heartbeats.PanicReporting.State, heartbeats.OwnCapture.Method);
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
            )
            + Gauge(
                "capture",
                "1 if a panic would be captured, by the method in the label.",
                method == CaptureMethod.None ? 0 : 1,
                $"{{method=\"{Views.EnumNames.Word(method)}\"}}"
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
            NetconsoleReady = heartbeats.Capture.Paths.HasFlag(CapturePaths.NetconsoleReady),
            NetconsoleProblem = heartbeats.Capture.NetconsoleProblem,
        };
        if (status != written)
        {
            file.Write((written = status).ToJson());
        }

        file.Retry();
    }
}
