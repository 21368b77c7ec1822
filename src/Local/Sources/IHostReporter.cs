using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources;

/// <summary>An event of this node in this boot. Reports with the same origin, kind and nonce are the same event.</summary>
/// <param name="RaisedAtNs">When it happened, on the monotonic clock.</param>
/// <param name="WindowMs">How long the host waits for the ack; null: it does not wait.</param>
public sealed record HostReport(
    ReportOrigin Origin,
    EventKind Kind,
    UInt128 Nonce,
    string Text,
    long RaisedAtNs,
    long? WindowMs
);

/// <summary>What a host source needs from the daemon.</summary>
public interface IHostReporter
{
    /// <summary>Submits a report and waits for the ack: until its window ends, or for a minute if it has none.</summary>
    /// <returns>False: not acknowledged in that time. The daemon keeps trying to deliver it.</returns>
    Task<bool> ReportAsync(HostReport report, CancellationToken stop);
}
