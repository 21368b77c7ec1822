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
    public IncidentBook Book { get; private set; } = IncidentBook.Empty;
    public List<(IncidentId Incident, Attachment Attachment, string Text)> Writes { get; } = [];
    public Incident Last => Book.Incidents.Values.Last();
    public string Cause => Diagnosis.Of(Last).Cause;
    public override long TimestampFrequency => 1000;

    public override long GetTimestamp() => UnixMs;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(UnixMs);

    public void Boot()
    {
        var previous = Book.Lives.GetValueOrDefault(Victim)?.Current;
        var count = previous?.Tag + 1 ?? 1;
        Book = Book with
        {
            Lives = Book.Lives.SetItem(Victim, new(new(new((UInt128)count), count), previous, default, default, null)),
        };
        if (Book.Incidents.Count > 0 && Last.IsOpen)
        {
            Close(CloseReason.Rebooted);
        }
    }

    public void Open(EventKind kind = EventKind.Silent) =>
        Set(
            new()
            {
                Id = new(new LogIndex(Book.Incidents.Count + 1)),
                OpenedIn = default,
                Victim = Victim,
                Life = Book.Lives[Victim].Current,
                Claim = 0,
                Kind = kind,
                Handlers = [],
                OpenedUnixMs = UnixMs,
            }
        );

    public void Close(CloseReason reason) => Set(Last with { Closed = reason, ClosedUnixMs = UnixMs });

    public Task<string?> AttachAsync(IncidentId incident, Attachment attachment, string? text, CancellationToken stop)
    {
        Writes.Add((incident, attachment, text ?? ""));
        var known = Book.Incidents[incident];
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
        Warrant warrant,
        CancellationToken stop
    ) => throw new NotSupportedException();

    private void Set(Incident incident) =>
        Book = Book with { Incidents = Book.Incidents.SetItem(incident.Id, incident) };
}
