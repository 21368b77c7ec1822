using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.OnAgent;

/// <summary>The health judgement of one agent, on that agent.</summary>
internal static class AgentHealth
{
    private const string Log = "see journalctl -u rasd-agent";

    /// <summary>Critical problems come first.</summary>
    public static List<HealthProblem> Of(string name, V1.AgentSelfStatus status) =>
        [
            .. Connection(name, status)
                .Concat(Findings(name, status))
                .Concat(Reload(name, status))
                .Concat(Node(name, status))
                .OrderByDescending(static problem => problem.Level),
        ];

    /// <summary>The state, explained, with the agent's own details.</summary>
    public static PanicReportingView PanicReporting(V1.AgentSelfStatus status)
    {
        var module = PanicReportingViewBuilder.OfAgents(CaptureOf(status) with { Paths = CapturePaths.None });
        var view = PanicReportingViewBuilder.OfAgents(CaptureOf(status));
        return
            status.PanicReportingDetail is { Length: > 0 } detail
            && view.Reason.Contains(module.Reason, StringComparison.Ordinal)
            ? view with
            {
                Reason = $"{view.Reason} ({detail})",
            }
            : view;
    }

    public static NodeCapture CaptureOf(V1.AgentSelfStatus status) =>
        new((PanicReportingState)status.PanicReporting, (CapturePaths)status.CapturePaths);

    private static IEnumerable<HealthProblem> Connection(string name, V1.AgentSelfStatus status)
    {
        if (status.Cluster.Length == 0)
        {
            var reason = status.JoinProblem.Length > 0 ? $": {status.JoinProblem}" : " yet";
            yield return HealthProblem.Critical("not_joined", name, $"the agent {name} has not joined{reason}", Log);
            yield break;
        }

        if (status.Master.Length == 0)
        {
            yield return HealthProblem.Critical(
                "no_master",
                name,
                $"no server with a master answers the heartbeats of {name}",
                "see rasctl health on a server, and let UDP through to limits.agent_port"
            );
        }
        else if (status.Servers.Where(static server => !server.Heard).ToList() is [_, ..] unheard)
        {
            yield return HealthProblem.Warning(
                "unreachable",
                name,
                $"{name} gets no heartbeat replies from {string.Join(", ", unheard.Select(static one => one.Name))}",
                "see rasctl health on a server, and check the routes and firewalls between them"
            );
        }

        if (status.CallProblem.Length > 0)
        {
            yield return HealthProblem.Critical(
                "agents_calls_failing",
                name,
                $"{name} cannot call the servers: {status.CallProblem}",
                "check that the servers run, the firewall for their TCP port, and this machine's clock and ca.crt"
            );
        }
        else if (status.JoinProblem.Length > 0)
        {
            var message = $"the agent {name} cannot renew its join: {status.JoinProblem}";
            yield return HealthProblem.Warning("not_joined", name, message, Log);
        }
    }

    private static IEnumerable<HealthProblem> Findings(string name, V1.AgentSelfStatus status)
    {
        // The call that was just made is better evidence than the heartbeats' flag.
        var faults = (AgentFaults)status.Faults & ~AgentFaults.CallsFail;
        foreach (var (fault, code, text, fix) in AgentFaultViewBuilder.All.Where(known => faults.HasFlag(known.Fault)))
        {
            var detail = fault switch
            {
                AgentFaults.TokenInvalid when status.TokenProblem.Length > 0 => $" ({status.TokenProblem})",
                AgentFaults.TokenInvalid or AgentFaults.TokenExpiring =>
                    $" (expiry: {Spans.Second(status.TokenExpiresUnixMs)})",
                AgentFaults.FeatureFailed => $" ({string.Join("; ", status.FailedFeatures)})",
                _ => "",
            };
            yield return HealthProblem.Warning(code, name, $"{name} {text}{detail}", fix);
        }
    }

    private static IEnumerable<HealthProblem> Reload(string name, V1.AgentSelfStatus status) =>
        ConfigurationViewBuilder.Problems([
            new(name, false, new() { ReloadProblem = status.ReloadProblem, NeedsRestart = { status.NeedsRestart } }),
        ]);

    private static IEnumerable<HealthProblem> Node(string name, V1.AgentSelfStatus status)
    {
        if (PanicReporting(status) is { Level: Level.Weak or Level.Bad } view)
        {
            yield return HealthProblem.Warning("panic_reporting", name, $"panic reporting: {view.Reason}", view.Fix);
        }

        foreach (var condition in status.Conditions.Select(Codec.ConditionEntries.Read))
        {
            var code = condition switch
            {
                { Type: Condition.Quarantine } => "quarantined",
                { Severity: ConditionSeverity.Critical } => "condition_critical",
                { Severity: ConditionSeverity.Warning } => "condition_warning",
                _ => null,
            };
            if (code is not null)
            {
                yield return HealthProblem.Warning(
                    code,
                    name,
                    $"{name} has the condition {condition.Summary}",
                    $"on a server, see what clears it: rasctl nodes conditions {name}"
                );
            }
        }
    }
}
