using System.Net;
using ClusterRas.Evidence.DumpAnalysis;
using ClusterRas.Evidence.Dumps;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Tests.Dumps;

/// <summary>A real directory, a manual clock, and the incidents of nodes n0 (this one) to n2.</summary>
internal sealed class DumpFixture : TimeProvider, IEvidenceSink, IDisposable
{
    private static readonly Topology Topology = Topology.Create(
        "test",
        [
            .. Enumerable
                .Range(0, 3)
                .Select(id => new TopologyNode(
                    new NodeId(id),
                    $"n{id}",
                    null,
                    [
                        new TopologyDie(
                            new Die(0),
                            new Eid(0xfd00UL << 48, (ulong)id + 1),
                            HostPort.TryParse($"10.0.0.{id + 10}:7400", out var address)
                                ? address
                                : throw new FormatException()
                        ),
                    ]
                )),
        ],
        null
    );

    private DateTimeOffset now = DateTimeOffset.UtcNow.AddDays(-1);
    private ClusterState state = ClusterState.Empty;

    public string Root { get; } = Directory.CreateTempSubdirectory("dumps-").FullName;
    public List<(IncidentId Incident, Attachment Attachment, string? Text)> Written { get; } = [];
    public List<(DumpEvent Kind, string Detail)> Log { get; } = [];
    public IEnumerable<Attachment> Dumps =>
        Written.Select(entry => entry.Attachment).Where(a => a.Type == AttachmentTypes.Dump);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => now.UtcTicks;

    public override DateTimeOffset GetUtcNow() => now;

    public DumpStore Watch(string subdirectory = "", int? keep = null, DumpAnalyzer? analyzer = null) =>
        new(
            new(Path.Join(Root, subdirectory), TimeSpan.FromSeconds(300), keep),
            this,
            KernelLogClassifier.BuiltIn,
            host => [IPAddress.Parse(host)],
            (kind, detail) => Log.Add((kind, detail)),
            this
        )
        {
            Analyzer = analyzer,
        };

    public Task PollAsync(DumpStore store, int afterSeconds = 2)
    {
        now = now.AddSeconds(afterSeconds);
        return store.PollAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Times are seconds from now.</summary>
    public IncidentId Crash(int node, int opened = -10, int? rebooted = null)
    {
        var number = state.Incidents.Count + 1;
        var incident = new Incident
        {
            Id = new IncidentId(new LogIndex(number)),
            OpenedIn = default,
            Victim = new NodeId(node),
            Boot = new BootIdentity(new BootId((UInt128)number), number),
            SurvivedIncidents = 0,
            Kind = EventKind.Panic,
            Handlers = [],
            OpenedUnixMs = now.AddSeconds(opened).ToUnixTimeMilliseconds(),
            Closed = rebooted is null ? null : CloseReason.Rebooted,
            ClosedUnixMs = now.ToUnixTimeMilliseconds() + (rebooted * 1000),
        };
        if (incident.IsOpen)
        {
            var entry = new EntryPayload.Opened(incident.Victim, incident.Boot, 0, incident.Kind, null, 0, null, []);
            state = state.Apply(new Entry(incident.Id.Index, default, entry), default);
        }

        state = state with { Incidents = state.Incidents.SetItem(incident.Id, incident) };
        return incident.Id;
    }

    public string Write(string path, byte[] content, int at = 0)
    {
        path = Path.Join(Root, path);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        File.SetLastWriteTimeUtc(path, now.AddSeconds(at).UtcDateTime);
        return path;
    }

    public Task<ClusterView> ViewAsync(CancellationToken stop) =>
        Task.FromResult(
            ClusterView.Of(
                new NodeStatus(
                    default,
                    default,
                    default,
                    default,
                    default,
                    default,
                    default,
                    null,
                    null,
                    true,
                    default,
                    default,
                    [],
                    state,
                    [],
                    [],
                    [],
                    [],
                    0,
                    null,
                    null,
                    new TopologyStatus(Topology, 0, [], []),
                    TopologyFileStatus.InForce
                )
            )
        );

    public Task<string?> AttachAsync(IncidentId incident, Attachment attachment, string? text, CancellationToken stop)
    {
        Written.Add((incident, attachment, text));
        var old = state.Incidents[incident];
        var others = old.Attachments.Where(record => record.Attachment.Key != attachment.Key);
        state = state with
        {
            Incidents = state.Incidents.SetItem(
                incident,
                old with
                {
                    Attachments = [.. others, new(default, attachment)],
                }
            ),
        };
        return Task.FromResult<string?>(null);
    }

    public IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop) => throw new NotSupportedException();

    public async Task<bool> ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        AttachmentRules.Current(state.Incidents[incident], attachment) is null
        && await AttachAsync(incident, attachment, null, stop) is null;

    public Task<string?> AuditAsync(
        string action,
        NodeId node,
        string detail,
        AuditDetails audit,
        CancellationToken stop
    ) => throw new NotSupportedException();

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
