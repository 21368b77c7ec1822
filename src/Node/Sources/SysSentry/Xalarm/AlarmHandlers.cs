using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources;

/// <summary>Declares and connects the xalarm handlers as subscribers come and go.</summary>
internal sealed class AlarmHandlers(AlarmHub hub, HandlerRoster roster, ClusterClient cluster, ILogger log)
{
    /// <summary>The wait for a client that may only listen, where a long one would do harm.</summary>
    public static readonly TimeSpan ShortPatience = TimeSpan.FromSeconds(2);

    public static readonly AlarmOutcome NoAck = new(HandlerOutcome.Done, 0, "no ack from the unregistered clients");

    private static readonly TimeSpan CommitMargin = TimeSpan.FromSeconds(3);

    /// <summary>Subscribers get the event's whole window, and already cope with the kernel's repeats.</summary>
    public static HandlerDeclaration Declare(string name, params EventKind[] kinds) =>
        new(
            name,
            new([.. kinds]),
            TimeSpan.FromMilliseconds(Limits.WindowMsMax),
            Required: true,
            Idempotent: true,
            NeedsSilence: false
        );

    public static TimeSpan WindowOf(EventReport? report) =>
        TimeSpan.FromMilliseconds(report?.WindowMs ?? BlockingTimeouts.MsDefault);

    /// <summary>The call's time, less a margin to commit its result before the ack is due.</summary>
    public static TimeSpan Patience(HandlerCall call)
    {
        var time = call.Deadline < WindowOf(call.Report) ? call.Deadline : WindowOf(call.Report);
        return time - (time / 4 < CommitMargin ? time / 4 : CommitMargin);
    }

    public async Task RunAsync(LocalAlarmHandler local, IEnumerable<RemoteAlarmHandler> remote, CancellationToken stop)
    {
        // Connected even without subscribers, because an absent handler would veto a power-off.
        using var presence = roster.Add(local);
        await Loops.AllAsync([DeclareLocalAsync(local, stop), .. remote.Select(handler => OfferAsync(handler, stop))]);
    }

    private async Task DeclareLocalAsync(LocalAlarmHandler handler, CancellationToken stop)
    {
        while (true)
        {
            await UntilAsync(() => !hub.Peers.IsEmpty, stop);
            await DeclareAsync(handler.Declaration, stop);
            await UntilAsync(() => hub.Peers.IsEmpty, stop);
        }
    }

    /// <summary>Only a registration makes the handler required for good; see <see cref="XalarmHandlers"/>.</summary>
    private async Task OfferAsync(RemoteAlarmHandler handler, CancellationToken stop)
    {
        while (true)
        {
            await UntilAsync(() => handler.HasSubscriber, stop);
            using var presence = roster.Add(handler);
            if (!handler.HasRegisteredSubscriber)
            {
                var isRequired = await handler.IsRequiredAsync(stop);
                await DeclareAsync(handler.Declaration with { Required = isRequired }, stop);
                await UntilAsync(() => !handler.HasSubscriber || handler.HasRegisteredSubscriber, stop);
            }

            if (handler.HasRegisteredSubscriber)
            {
                await DeclareAsync(handler.Declaration, stop);
                await UntilAsync(() => !handler.HasSubscriber, stop);
            }
        }
    }

    private async Task DeclareAsync(HandlerDeclaration declaration, CancellationToken stop)
    {
        await cluster.DeclareAsync(declaration, log, stop);
        SentryLog.Handler(log, declaration.Name);
    }

    private async Task UntilAsync(Func<bool> condition, CancellationToken stop)
    {
        for (var changed = hub.Changed; !condition(); changed = hub.Changed)
        {
            await changed.WaitAsync(stop);
        }
    }
}
