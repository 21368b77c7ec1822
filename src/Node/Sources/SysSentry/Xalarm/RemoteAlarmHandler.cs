using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources;

/// <summary>Asks this node's subscribers about committed panics, or reboots, of other nodes.</summary>
/// <remarks>
/// The master starts a handler on one node only. Under sysSentry every witness alerts its subscribers, and any of them may be the one
/// that acks. So witnesses also ask unbidden, and send the master their ack as the handler's result.
/// </remarks>
internal sealed class RemoteAlarmHandler(
    EventKind kind,
    Witness self,
    CurrentMap map,
    AlarmHub hub,
    StatusFeed feed,
    Action<Input> post
) : IHandler
{
    private const int RememberedMax = 256;

    // For events that this node's driver has not numbered: far above its counter, and still a positive signed number.
    private const ulong MsgidBase = 1UL << 48;

    private readonly Lock gate = new();
    private readonly OrderedDictionary<IncidentId, (Task<AlarmOutcome> Outcome, CancellationTokenSource End)> asked =
    [];

    public HandlerDeclaration Declaration { get; } =
        AlarmHandlers.Declare(kind == EventKind.Panic ? XalarmHandlers.Panic : XalarmHandlers.Reboot, kind);

    public bool HasSubscriber => hub.Peers.Exists(peer => peer.Acks(Id) ?? peer.IsSettled);

    public bool HasRegisteredSubscriber => hub.Peers.Exists(peer => peer.IsRegistered && peer.Acks(Id) == true);

    private AlarmId Id => kind == EventKind.Panic ? AlarmId.Panic : AlarmId.KernelReboot;

    /// <summary>Whether a registered subscriber on some node has had it declared.</summary>
    public async Task<bool> IsRequiredAsync(CancellationToken stop) =>
        (await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false))
            .Book.Handlers.GetValueOrDefault(Declaration.Name)
            .Handler
            is { Required: true };

    public async Task<HandlerResult> RunAsync(HandlerCall call, CancellationToken stop)
    {
        if (call.Words is { IsDrill: true } || call.Victim == self.Node)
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

        var victim = map.Topology.FindNode(call.Victim);
        var request = AskAsync(
            call.Incident,
            MsgidBase + (ulong)call.Incident.Index.Value,
            call.Words?.VictimCna ?? victim?.Cna,
            call.Words?.VictimEid ?? victim?.Dies[0].Eid,
            AlarmHandlers.WindowOf(call.Words)
        );

        // Absent makes the master try another node, so it must come early if a registered subscriber may be there.
        var isRequired = await IsRequiredAsync(stop).ConfigureAwait(false);
        var patience = isRequired ? AlarmHandlers.ShortPatience : AlarmHandlers.Patience(call);
        var (outcome, result, message) =
            await hub.WaitAsync(request, Id, patience, stop).ConfigureAwait(false)
            ?? AlarmHandlers.NoAck with
            {
                Outcome = isRequired ? HandlerOutcome.Absent : HandlerOutcome.Done,
            };
        return new(call.Handler, outcome, result, message);
    }

    /// <summary>Follows the committed log, on the core's thread.</summary>
    public void Note(Fact fact)
    {
        switch ((fact as Fact.EntryCommitted)?.Entry)
        {
            case { Payload: EntryPayload.Opened { Words: { } report } } entry when IsOwn(report.Id):
                _ = WitnessAsync(new IncidentId(entry.Index), report);
                break;
            case { Payload: EntryPayload.Reported reported } when IsOwn(reported.Words.Id):
                _ = WitnessAsync(reported.Incident, reported.Words);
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

    private bool IsOwn(ReportId id) =>
        id.Kind == kind && id.Door == ReportDoor.Device && id.Witness == self.Node && id.Boot == self.Boot;

    private async Task WitnessAsync(IncidentId incident, Words report)
    {
        // The log is replayed after a restart, so only an open window makes this news.
        var age = MonotonicClock.Now - new Instant((long)report.Id.Low);
        var left = AlarmHandlers.WindowOf(report) - age.Duration();
        if (
            left > TimeSpan.Zero
            && await AskAsync(incident, report.Id.High, report.VictimCna, report.VictimEid, left)
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding)
                is { Outcome: HandlerOutcome.Done } ack
        )
        {
            post(new Input.HandlerAnswered(incident, new(Declaration.Name, ack.Outcome, ack.Result, ack.Message)));
        }
    }

    /// <summary>One request per incident, however many rails and masters bring it.</summary>
    private Task<AlarmOutcome> AskAsync(IncidentId incident, ulong msgid, Cna? cna, Eid? eid, TimeSpan window)
    {
        lock (gate)
        {
            if (
                asked.TryGetValue(incident, out var known)
                && !(
                    known.Outcome is { IsCompletedSuccessfully: true, Result.Outcome: HandlerOutcome.Absent }
                    && HasSubscriber
                )
            )
            {
                return known.Outcome;
            }

            if (asked.Count >= RememberedMax)
            {
                asked.RemoveAt(0);
            }

            DeviceRecord record =
                kind == EventKind.Panic
                    ? new DeviceRecord.Panic(msgid, 0, null, cna ?? new Cna(uint.MaxValue), eid ?? Eid.None)
                    : new DeviceRecord.KernelReboot(msgid, 0, null, cna ?? new Cna(uint.MaxValue), eid ?? Eid.None);
            var end = new CancellationTokenSource(window);
            var outcome = hub.AskAsync(record, end.Token);
            asked[incident] = (outcome, end);
            return outcome;
        }
    }

    private void End(IncidentId incident)
    {
        lock (gate)
        {
            _ = asked.GetValueOrDefault(incident).End?.CancelAsync();
        }
    }
}
