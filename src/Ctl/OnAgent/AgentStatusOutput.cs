using ClusterRas.Codec;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.OnAgent;

/// <summary><c>rasctl status</c> on an agent.</summary>
internal static class AgentStatusOutput
{
    public static void Write(Page page, string name, AgentSelfStatus status)
    {
        Line($"agent    {name}, rasd {status.Version}");
        Line($"cluster  {(status.Cluster.Length > 0 ? status.Cluster : "not joined")}");
        Line($"master   {(status.Master.Length > 0 ? status.Master : "none is known")}");
        foreach (var server in status.Servers)
        {
            var state = server.Heard ? "answers heartbeats" : "not heard";
            Line($"server   {server.Name} at {string.Join(", ", server.Addresses)}: {state}");
        }

        var reporting = AgentHealth.PanicReporting(status);
        var word = AgentHealth.CaptureOf(status).IsOnFallback ? reporting.Capture : reporting.State;
        Line($"panics   {word}: {reporting.Reason}");
        Line($"spool    reports waiting for the servers: {status.SpooledReports}");
        if (status.HasTokenExpiresUnixMs)
        {
            Line($"token    expires {Spans.Second(status.TokenExpiresUnixMs)}");
        }

        foreach (var problem in AgentHealth.Of(name, status))
        {
            var tone = problem.Level == HealthLevel.Critical ? Tone.Bad : Tone.Uneasy;
            page.Line($"problem  {Printable.Of(problem.Message)}", tone);
            Line($"         fix: {problem.Fix}");
        }

        page.Line($"This is only this agent's state; {LocalAgent.ForTheCluster}.", Tone.Quiet);

        void Line(string text) => page.Line(Printable.Of(text));
    }
}
