using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Node.Telemetry;

/// <summary>Builds one trace for each incident. The witnesses and the master each emit their own spans under a common root.</summary>
/// <remarks>
/// Frames carry no trace context. Instead, every node computes the trace id and root span id from the entry that opened the incident. The
/// master's spans for an entry are emitted by the leader of that entry's term, so a later master does not repeat them. Only the node loop
/// calls this class, so it creates spans but does no I/O.
/// </remarks>
/// <param name="isRooted">False if span ids cannot be chosen (<see cref="ChosenSpanId"/>). The spans then have no parent.</param>
internal sealed class IncidentTracing(
    NodeId self,
    CurrentTopology currentTopology,
    ActivitySource source,
    bool isRooted,
    TimeProvider clock
)
{
    public const string SourceName = "ClusterRas.Incidents";

    /// <summary>How many reports, incidents and terms are remembered. In a flood, the oldest get no span.</summary>
    private const int RememberedMax = 1000;

    /// <summary>Caps how far back a span can start, because report ages come from other nodes and may be wrong.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(1);

    private readonly Recent<ReportId, DateTimeOffset> raised = new(RememberedMax);
    private readonly Recent<ReportId, DateTimeOffset> received = new(RememberedMax);
    private readonly Recent<ReportId, DateTimeOffset> letGo = new(RememberedMax);
    private readonly Recent<IncidentId, Known> incidents = new(RememberedMax);
    private readonly Recent<Term, NodeId> led = new(RememberedMax);

    public void Note(DiagnosticEvent diagnostic)
    {
        var now = clock.GetUtcNow();
        switch (diagnostic)
        {
            case DiagnosticEvent.MasterChanged changed when changed.Master == self:
                led.Add(changed.Term, self);
                break;
            case DiagnosticEvent.ReportRaised report:
                raised.Add(report.Report.Id, now);
                break;
            case DiagnosticEvent.ReportReceived report:
                received.Add(report.Report, now);
                break;
            case DiagnosticEvent.ReleaseDone done:
                letGo.Add(done.Report, now);
                break;
            case DiagnosticEvent.AnswerSent sent:
                TellAnswer(sent, now);
                break;
            case DiagnosticEvent.EntryCommitted committed:
                Note(committed.Entry, now);
                break;
            case DiagnosticEvent.IncidentClosed closed when led.TryGet(closed.Term, out _):
                if (incidents.TryGet(closed.Incident, out var ended))
                {
                    using var span = Begin("clusterras.open", closed.Incident, ended, ended.OpenedAt, now);
                    span?.SetTag("clusterras.incident.close_reason", EnumNames.ConsoleValue(closed.Reason));
                }

                break;
            default:
                break;
        }
    }

    /// <summary>The trace of an incident, with the id of its root span: the same on every node that has the entry which opened it.</summary>
    internal static ActivityContext RootOf(string cluster, Entry opened)
    {
        var payload = (EntryPayload.Opened)opened.Payload;
        var name = string.Create(
            CultureInfo.InvariantCulture,
            $"{cluster}/{opened.Index.Value}/{opened.Term.Value}/{payload.Victim.Value}/{payload.Boot.Id.Value}"
        );
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan();
        return new ActivityContext(
            ActivityTraceId.CreateFromBytes(hash[..16]),
            ActivitySpanId.CreateFromBytes(hash[16..24]),
            ActivityTraceFlags.Recorded
        );
    }

    private void Note(Entry entry, DateTimeOffset now)
    {
        var isOurs = led.TryGet(entry.Term, out _);
        switch (entry.Payload)
        {
            case EntryPayload.Opened opened:
                var id = new IncidentId(entry.Index);
                var known = new Known(
                    RootOf(currentTopology.Topology.Cluster, entry),
                    opened.Kind,
                    currentTopology.Name(opened.Victim),
                    now
                );
                incidents.Add(id, known);
                if (isOurs)
                {
                    TellRoot(id, opened, known, now);
                }

                break;
            case EntryPayload.Answered answered when isOurs:
                if (incidents.TryGet(answered.Incident, out var asked))
                {
                    foreach (var result in answered.Results)
                    {
                        using var span = Begin("clusterras.handler", answered.Incident, asked, asked.OpenedAt, now);
                        span?.SetTag("clusterras.handler.name", result.Handler);
                        span?.SetTag("clusterras.handler.outcome", EnumNames.ConsoleValue(result.Outcome));
                        Judge(span, result.Outcome == HandlerOutcome.Done);
                    }
                }

                break;
            case EntryPayload.Released released when released.Report.Witness == self:
                TellRelease(released, now);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// Emits the root span when the incident opens. It may not close for days, and trace viewers would lack the root until then.
    /// </summary>
    private void TellRoot(IncidentId id, EntryPayload.Opened opened, Known known, DateTimeOffset now)
    {
        var appendedAt =
            opened.Report is { } report && received.TryGet(report.Id, out var receivedAt) ? receivedAt : now;
        var age = TimeSpan.FromMilliseconds(Math.Clamp(opened.AgeMs, 0, (long)AgeMax.TotalMilliseconds));
        var noParent = new ActivityContext(known.Root.TraceId, default, ActivityTraceFlags.Recorded);
        using var span = Begin("clusterras.incident", id, known, noParent, appendedAt - age, now);
        if (span is not null && isRooted)
        {
            ChosenSpanId.Set(span, known.Root.SpanId);
        }
    }

    private void TellAnswer(DiagnosticEvent.AnswerSent sent, DateTimeOffset now)
    {
        if (
            sent.Incident is { } id
            && incidents.TryGet(id, out var known)
            && received.TryTake(sent.Report, out var receivedAt)
        )
        {
            using var span = Begin("clusterras.decide", id, known, receivedAt, now);
            span?.SetTag("clusterras.verdict", EnumNames.ConsoleValue(sent.Verdict));
            span?.SetTag("clusterras.witness", currentTopology.Name(sent.Report.Witness));
        }
    }

    private void TellRelease(EntryPayload.Released released, DateTimeOffset now)
    {
        if (incidents.TryGet(released.Incident, out var known) && raised.TryTake(released.Report, out var raisedAt))
        {
            var end = letGo.TryTake(released.Report, out var letGoAt) ? letGoAt : now;
            using var span = Begin("clusterras.witness", released.Incident, known, raisedAt, end);
            span?.SetTag("clusterras.verdict", EnumNames.ConsoleValue(released.Verdict));
            span?.SetTag("clusterras.release.outcome", EnumNames.ConsoleValue(released.Outcome));
            if (released.LeftMs is { } left)
            {
                span?.SetTag("clusterras.release.left_ms", left);
            }

            Judge(span, released.Outcome is ReleaseOutcome.Acked or ReleaseOutcome.NobodyWaits);
        }
    }

    private static void Judge(Activity? span, bool isGood) =>
        span?.SetStatus(isGood ? ActivityStatusCode.Ok : ActivityStatusCode.Error);

    private Activity? Begin(string name, IncidentId id, Known known, DateTimeOffset start, DateTimeOffset end)
    {
        // Without a chosen root id, naming the root would refer to a span that is never exported.
        var parent = isRooted
            ? known.Root
            : new ActivityContext(known.Root.TraceId, default, ActivityTraceFlags.Recorded);
        return Begin(name, id, known, parent, start, end);
    }

    /// <summary>Creates a span that is exported when it is disposed. Returns null if there is no listener.</summary>
    private Activity? Begin(
        string name,
        IncidentId id,
        Known known,
        ActivityContext parent,
        DateTimeOffset start,
        DateTimeOffset end
    )
    {
        var span = source.StartActivity(name, ActivityKind.Internal, parent, startTime: start);
        span?.SetEndTime((end < start ? start : end).UtcDateTime);
        span?.SetTag("clusterras.incident.id", id.Index.Value);
        span?.SetTag("clusterras.incident.kind", EnumNames.ConsoleValue(known.Kind));
        span?.SetTag("clusterras.incident.victim", known.Victim);
        return span;
    }

    private readonly record struct Known(ActivityContext Root, EventKind Kind, string Victim, DateTimeOffset OpenedAt);
}
