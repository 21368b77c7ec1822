using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Tests.KernelLogs;

/// <summary>One node's incidents, what was attached to them, and a clock that the test moves.</summary>
internal sealed class RecordingSink : TimeProvider, IEvidenceSink
{
    public static readonly NodeId Victim = new(3);

    public RecordingSink() => Boot();

    public long UnixMs { get; set; } = 1_800_000_000_000;
    public ClusterState State { get; private set; } = ClusterState.Empty;
    public List<(IncidentId Incident, Attachment Attachment, string Text)> Writes { get; } = [];
    public Incident Last => State.Incidents.Values.Last();
    public string Cause => Diagnosis.Of(Last).Cause;
    public override long TimestampFrequency => 1000;

    public override long GetTimestamp() => UnixMs;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(UnixMs);

    public void Boot()
    {
        var previous = State.NodeBoots.GetValueOrDefault(Victim)?.Current;
        var count = previous?.Counter + 1 ?? 1;
        State = State with
        {
            NodeBoots = State.NodeBoots.SetItem(
                Victim,
                new(new(new((UInt128)count), count), previous, default, default, null)
            ),
        };
        if (State.Incidents.Count > 0 && Last.IsOpen)
        {
            Close(CloseReason.Rebooted);
        }
    }

    public void Open(EventKind kind = EventKind.Silent) =>
        Set(
            new()
            {
                Id = new(new LogIndex(State.Incidents.Count + 1)),
                OpenedIn = default,
                Victim = Victim,
                Boot = State.NodeBoots[Victim].Current,
                SurvivedIncidents = 0,
                Kind = kind,
                Handlers = [],
                OpenedUnixMs = UnixMs,
            }
        );

    public void Close(CloseReason reason) => Set(Last with { Closed = reason, ClosedUnixMs = UnixMs });

    public Task<string?> AttachAsync(IncidentId incident, Attachment attachment, string? text, CancellationToken stop)
    {
        Writes.Add((incident, attachment, text ?? ""));
        var known = State.Incidents[incident];
        var added = new AttachmentRecord(default, attachment with { Size = Encoding.UTF8.GetByteCount(text ?? "") });
        Set(
            known with
            {
                Attachments = [.. known.Attachments.Where(old => old.Attachment.Key != attachment.Key), added],
            }
        );
        return Task.FromResult<string?>(null);
    }

    public Task<ClusterView> ViewAsync(CancellationToken stop) => throw new NotSupportedException();

    public IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop) => throw new NotSupportedException();

    public Task<bool> ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        throw new NotSupportedException();

    public Task<string?> AuditAsync(
        string action,
        NodeId node,
        string detail,
        AuditDetails audit,
        CancellationToken stop
    ) => throw new NotSupportedException();

    private void Set(Incident incident) =>
        State = State with { Incidents = State.Incidents.SetItem(incident.Id, incident) };
}
