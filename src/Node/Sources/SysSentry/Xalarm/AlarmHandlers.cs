using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources;

/// <summary>Declares and connects the xalarm handlers as subscribers come and go.</summary>
internal sealed class AlarmHandlers(
    AlarmHub hub,
    HandlerRoster roster,
    WishDesk requests,
    CoreGateway core,
    ILogger log
)
{
    private static readonly TimeSpan RetryEvery = TimeSpan.FromSeconds(1);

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

    public static TimeSpan WindowOf(Words? report) =>
        TimeSpan.FromMilliseconds(report?.WindowMs ?? BlockingTimeouts.MsDefault);

    public async Task RunAsync(LocalAlarmHandler local, IEnumerable<RemoteAlarmHandler> remote, CancellationToken stop)
    {
        // Connected even without subscribers, because an absent handler would veto a power-off.
        using var presence = roster.Add(local);
        await Task.WhenAll([
                OfferAsync(local, () => !hub.Peers.IsEmpty, stop),
                .. remote.Select(handler => OfferAsync(handler, () => handler.HasSubscriber, stop)),
            ])
            .ConfigureAwait(false);
    }

    private async Task OfferAsync(IHandler handler, Func<bool> isWanted, CancellationToken stop)
    {
        while (true)
        {
            await UntilAsync(isWanted, stop).ConfigureAwait(false);
            using var presence = roster.Add(handler);
            while (!await TryDeclareAsync(handler.Declaration, stop).ConfigureAwait(false))
            {
                await Task.Delay(RetryEvery, stop).ConfigureAwait(false);
            }

            SentryLog.Handler(log, handler.Declaration.Name);
            await UntilAsync(() => !isWanted(), stop).ConfigureAwait(false);
        }
    }

    private async Task UntilAsync(Func<bool> condition, CancellationToken stop)
    {
        for (var changed = hub.Changed; !condition(); changed = hub.Changed)
        {
            await changed.WaitAsync(stop).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryDeclareAsync(HandlerDeclaration declaration, CancellationToken stop)
    {
        try
        {
            var refusal = await requests
                .AskAsync(new EntryPayload.HandlerDeclared(declaration), core.Post, stop)
                .ConfigureAwait(false);
            if (refusal.Length > 0)
            {
                log.HandlerRefused(declaration.Name, refusal);
            }

            return refusal.Length == 0;
        }
        catch (CoreRestartedException)
        {
            return false;
        }
    }
}
