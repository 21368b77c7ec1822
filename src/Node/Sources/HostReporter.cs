using ClusterRas.Local.Sources;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Node.Sources;

/// <summary>Passes the reports of host sources to the core.</summary>
internal sealed class HostReporter(NodeOptions options, ReportSubmitter reports) : IHostReporter
{
    /// <inheritdoc />
    public async Task<bool> ReportAsync(HostReport report, CancellationToken stop)
    {
        var ending = await reports.SayAsync(
            report.Kind,
            report.Origin,
            options.Node.Id,
            eid: null,
            cna: null,
            report.WindowMs,
            report.Nonce,
            DetailView.Text(report.Text),
            stop,
            new Instant(report.RaisedAtNs)
        );
        return ending.Answer is { IsLate: false };
    }
}
