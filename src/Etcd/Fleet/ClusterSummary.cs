using System.Text.Json;
using ClusterRas.Fabric;

namespace ClusterRas.Etcd.Fleet;

/// <summary>A node as its master sees it.</summary>
/// <param name="Problem">What needs attention; empty: nothing.</param>
public sealed record NodeSummary(string Name, bool Up, string Problem);

/// <summary>An incident without its reports and attachments. Empty strings mean unknown.</summary>
public sealed record FleetIncident(
    long Id,
    string Victim,
    string Kind,
    bool Open,
    bool Drill,
    long? OpenedUnixMs,
    string Cause,
    string Signature
)
{
    /// <summary>It records a condition that has not been cleared. An older master does not say.</summary>
    public bool Active { get; init; }
}

/// <summary>All retained incidents of one cluster that share a crash signature.</summary>
/// <param name="Nodes">How many different nodes crashed.</param>
public sealed record CrashSummary(
    string Signature,
    int Count,
    int Nodes,
    long? LastUnixMs,
    string Cause,
    string KnownIssue
);

/// <summary>What a master publishes about its cluster. Readers ignore members that they do not know.</summary>
/// <param name="Version">Changes only if older readers would misread the summary.</param>
/// <param name="Release">The master's version of rasd.</param>
/// <param name="OpenIncidents">All of them, listed or not, except drills.</param>
/// <param name="Incidents">The most important first.</param>
/// <param name="Crashes">The most recent first.</param>
public sealed record ClusterSummary(
    int Version,
    string Master,
    long Term,
    string Release,
    IReadOnlyList<NodeSummary> Nodes,
    int OpenIncidents,
    IReadOnlyList<FleetIncident> Incidents,
    int OmittedIncidents,
    IReadOnlyList<CrashSummary> Crashes,
    int OmittedCrashes
)
{
    /// <summary>The format that this release reads and writes.</summary>
    public const int CurrentVersion = 1;

    /// <summary>The limit on an encoded summary.</summary>
    public const int MaxBytes = 64 * 1024;

    /// <summary>The limit on listed incidents.</summary>
    public const int MaxIncidents = 50;

    /// <summary>The limit on listed crash signatures.</summary>
    public const int MaxCrashes = 20;

    internal const int MaxTextLength = 200;

    /// <summary>Encodes it as JSON, leaving out the least important incidents if it would be too large.</summary>
    public byte[] Encode()
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(this, FleetJson.Default.ClusterSummary);
        var kept = Incidents.Count * 3 / 4;
        return bytes.Length <= MaxBytes || Incidents.Count == 0
            ? bytes
            : (
                this with
                {
                    Incidents = [.. Incidents.Take(kept)],
                    OmittedIncidents = OmittedIncidents + Incidents.Count - kept,
                }
            ).Encode();
    }

    /// <summary>Decodes and validates what another cluster wrote.</summary>
    /// <exception cref="FormatException">It is unusable; the message says why.</exception>
    public static ClusterSummary Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes)
        {
            throw new FormatException($"the summary has {bytes.Length} bytes; the limit is {MaxBytes}");
        }

        try
        {
            if (
                JsonSerializer.Deserialize(bytes, FleetJson.Default.SummaryHeader) is
                { Version: > CurrentVersion } header
            )
            {
                throw new FormatException($"the summary has format {header.Version}; read it with a newer ClusterRas");
            }

            return
                JsonSerializer.Deserialize(bytes, FleetJson.Default.ClusterSummary) is { } summary && summary.IsValid()
                ? summary
                : throw new FormatException("the summary has a value that is missing or out of range");
        }
        catch (JsonException error)
        {
            throw new FormatException($"the summary is malformed at {Spelling.Plain(error.Path ?? "$", 80)}", error);
        }
    }

    internal static bool IsTime(long? unixMs) =>
        unixMs is null || (unixMs >= 0 && unixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());

    private static bool Fit(params string[] texts) => texts.All(text => text.Length <= MaxTextLength);

    private bool IsValid() =>
        this
            is {
                Version: CurrentVersion,
                OpenIncidents: >= 0,
                OmittedIncidents: >= 0,
                OmittedCrashes: >= 0,
                Nodes.Count: > 0
            }
        && DnsLabel.IsValid(Master)
        && Fit(Release)
        && Nodes.All(node => node is not null && DnsLabel.IsValid(node.Name) && Fit(node.Problem))
        && Incidents.All(one =>
            one is { Id: > 0 } && IsTime(one.OpenedUnixMs) && Fit(one.Victim, one.Kind, one.Cause, one.Signature)
        )
        && Crashes.All(one =>
            one is { Count: > 0, Nodes: > 0 } && IsTime(one.LastUnixMs) && Fit(one.Signature, one.Cause, one.KnownIssue)
        );
}

internal sealed record SummaryHeader(int Version);
