using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources;

/// <summary>Asks this node's subscribers about the panics, or reboots, of other members.</summary>
/// <remarks>
/// The master starts a handler on one node only. Under sysSentry every witness alerts its subscribers, and any of them may be the one
/// that acks. So a witness asks as soon as it hears the victim, with or without a quorum. After the commit it sends the master the
/// ack as the handler's result.
/// </remarks>
internal sealed class RemoteAlarmHandler(
    EventKind kind,
    Witness self,
    CurrentTopology currentTopology,
    AlarmHub hub,
    StatusFeed feed,
    Action<Input> post
) : IHandler
{
    private const int RememberedMax = 256;

    // For events that this node's driver has not numbered: far above its counter, and still a positive signed number.
    private const ulong MsgidBase = 1UL << 48;

    private readonly Lock gate = new();
    private readonly List<FailureAlarm> alarms = [];

    public HandlerDeclaration Declaration { get; } =
        AlarmHandlers.Declare(kind == EventKind.Panic ? XalarmHandlers.Panic : XalarmHandlers.Reboot, kind);

    public bool HasSubscriber => hub.Peers.Exists(peer => peer.Acks(Id) ?? peer.IsSettled);

    public bool HasRegisteredSubscriber => hub.Peers.Exists(peer => peer.IsRegistered && peer.Acks(Id) == true);

    private AlarmId Id => kind == EventKind.Panic ? AlarmId.Panic : AlarmId.KernelReboot;

    /// <summary>The record that a kernel's report was made of, as far as an alarm shows it.</summary>
    public static DeviceRecord RecordOf(EventReport report) =>
        RecordOf(report.Kind, report.Id.High, report.VictimCna, report.VictimEid);

    /// <summary>Whether a registered subscriber on some node has had it declared.</summary>
    public async Task<bool> IsRequiredAsync(CancellationToken stop) =>
        (await feed.ReadAsync().WaitAsync(stop)).State.Handlers.GetValueOrDefault(Declaration.Name).Handler
            is { Required: true };

    public async Task<HandlerResult> RunAsync(HandlerCall call, CancellationToken stop)
    {
        if (call.Report is { IsDrill: true } || call.Victim == self.Node)
        {
            return new(
                call.Handler,
                HandlerOutcome.Done,
                0,
                "subscribers are not sent drills or their own node's failure"
            );
        }

        if (call.Victim.IsAgent)
        {
            return new HandlerResult(
                Declaration.Name,
                HandlerOutcome.Done,
                0,
                "subscribers are not sent the failures of agents"
            );
        }

        var request = AskAsync(call);

        // Absent makes the master try another node, so it must come early if a registered subscriber may be there.
        var isRequired = await IsRequiredAsync(stop);
        var patience = isRequired ? AlarmHandlers.ShortPatience : AlarmHandlers.Patience(call);
        var (outcome, result, message) = await hub.WaitAsync(request, Id, patience, stop)
            ?? AlarmHandlers.NoAck with
            {
                Outcome = isRequired ? HandlerOutcome.Absent : HandlerOutcome.Done,
            };
        return new(call.Handler, outcome, result, message);
    }

    /// <summary>Called with each copy of a report that this node has read, before any commit; never blocks.</summary>
    public void Hear(Report report)
    {
        var eventReport = report.Event;
        var left = report.WindowEnds - MonotonicClock.Now ?? AlarmHandlers.WindowOf(eventReport);
        if (IsOwn(eventReport.Id) && left > TimeSpan.Zero && FailureOf(eventReport, report.RaisedAt) is { } failure)
        {
            lock (gate)
            {
                var alarm = alarms.FindLast(known => IsAbout(known, failure)) ?? Add(failure, RecordOf(eventReport));
                _ = alarm.AskAsync(left, HasSubscriber);
            }
        }
    }

    /// <summary>Follows the committed log, on the core's thread.</summary>
    public void Note(DiagnosticEvent diagnostic)
    {
        switch ((diagnostic as DiagnosticEvent.EntryCommitted)?.Entry)
        {
            case { Payload: EntryPayload.Opened { Report: { } report } } entry when IsOwn(report.Id):
                OnCommitted(new IncidentId(entry.Index), report);
                break;
            case { Payload: EntryPayload.Reported reported } when IsOwn(reported.Report.Id):
                OnCommitted(reported.Incident, reported.Report);
                break;
            case { Payload: EntryPayload.Answered answered }:
                End(answered.Incident);
                break;
            case { Payload: EntryPayload.Released { Outcome: ReleaseOutcome.Acked } released }
                when IsOwn(released.Report):
                End(released.Incident);
                break;
            default:
                break;
        }
    }

    private static DeviceRecord RecordOf(EventKind kind, ulong msgid, Cna? cna, Eid? eid) =>
        kind == EventKind.Panic
            ? new DeviceRecord.Panic(msgid, 0, null, cna ?? new Cna(uint.MaxValue), eid ?? Eid.None)
            : new DeviceRecord.KernelReboot(msgid, 0, null, cna ?? new Cna(uint.MaxValue), eid ?? Eid.None);

    private bool IsOwn(ReportId id) =>
        id.Kind == kind && id.Origin == ReportOrigin.Device && id.Witness == self.Node && id.Boot == self.Boot;

    private MemberFailure? FailureOf(EventReport report, Instant at) =>
        NeighbourRelay.VictimOf(report, currentTopology.Nodes) is { } victim
            ? new MemberFailure(victim, report.BootCounter, at)
            : null;

    // A guess, for want of an incident. If the master opens another one, the subscribers are asked again.
    private bool IsAbout(FailureAlarm alarm, MemberFailure failure)
    {
        var isOpen =
            alarm.Incident is not { } id || currentTopology.State.Incidents.GetValueOrDefault(id) is { IsOpen: true };
        return alarm.Failure.IsCloseTo(failure) || (isOpen && alarm.Failure.IsOfSameBoot(failure));
    }

    private Task<AlarmOutcome> AskAsync(HandlerCall call)
    {
        var incident = currentTopology.State.Incidents.GetValueOrDefault(call.Incident);
        var victim = currentTopology.Topology.FindNode(call.Victim);
        var failure = new MemberFailure(
            call.Victim,
            incident?.Boot.Counter ?? call.Report?.BootCounter ?? 0,
            incident?.OccurredAt ?? MonotonicClock.Now
        );
        var record = RecordOf(
            kind,
            MsgidBase + (ulong)call.Incident.Index.Value,
            call.Report?.VictimCna ?? victim?.Cna,
            call.Report?.VictimEid ?? victim?.Dies[0].Eid
        );
        lock (gate)
        {
            var alarm = Assign(call.Incident, failure) ?? Add(failure, record, call.Incident);
            return alarm.AskAsync(AlarmHandlers.WindowOf(call.Report), HasSubscriber);
        }
    }

    private void OnCommitted(IncidentId incident, EventReport report)
    {
        var raisedAt = report.Id.Low == 0 ? MonotonicClock.Now : new Instant((long)report.Id.Low);
        if (FailureOf(report, raisedAt) is not { } failure)
        {
            return;
        }

        var left = AlarmHandlers.WindowOf(report) - (MonotonicClock.Now - raisedAt).Duration();
        lock (gate)
        {
            // The log is replayed after a restart, so only an open window makes this news.
            var alarm = Assign(incident, failure);
            if (left > TimeSpan.Zero && (alarm is not null || report.Id.Low != 0))
            {
                alarm ??= Add(failure, RecordOf(report), incident);
                _ = alarm.AskAsync(left, HasSubscriber);
                _ = alarm.ForwardAckAsync(left, ack =>
                    post(
                        new Input.HandlerAnswered(incident, new(Declaration.Name, ack.Outcome, ack.Result, ack.Message))
                    )
                );
            }
        }
    }

    /// <summary>Finds the incident's alarm, which may have been sent before the commit.</summary>
    private FailureAlarm? Assign(IncidentId incident, MemberFailure failure)
    {
        var alarm = alarms.FindLast(known => known.Incident is null && IsAbout(known, failure))
            ?? alarms.FindLast(known => known.Incident == incident);
        alarm?.Incident = incident;
        return alarm;
    }

    private FailureAlarm Add(MemberFailure failure, DeviceRecord record, IncidentId? incident = null)
    {
        if (alarms.Count >= RememberedMax)
        {
            alarms[0].End();
            alarms.RemoveAt(0);
        }

        alarms.Add(new FailureAlarm(failure, record, hub) { Incident = incident });
        return alarms[^1];
    }

    private void End(IncidentId incident)
    {
        lock (gate)
        {
            alarms.FindAll(alarm => alarm.Incident == incident).ForEach(alarm => alarm.End());
        }
    }
}
