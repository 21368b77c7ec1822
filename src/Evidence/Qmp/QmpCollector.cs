using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Qmp;

/// <summary>Follows the QEMU monitor of one node, through restarts of either side.</summary>
public sealed class QmpCollector(NodeId node, string path, IEvidenceSink sink, PendingEvidence pending)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(5);

    private BootId? endedBoot;

    /// <summary>Called with the run state after each connect, and when it changes.</summary>
    public required Action<string> StateChanged { get; init; }

    /// <summary>Called with each event's summary, whether or not it finds an incident.</summary>
    public required Action<string> EventSeen { get; init; }

    /// <summary>Called when the reason why the monitor cannot be followed changes.</summary>
    public required Action<string> Unavailable { get; init; }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var last = "";
        while (true)
        {
            try
            {
                using var connection = new QmpConnection();
                await connection.OpenAsync(path, stop);
                while (true)
                {
                    var message = await connection.NextAsync(stop);
                    ReportChange(StateChanged, message.RunState);
                    await CollectAsync(message, stop);
                    await Task.Delay(Pace, stop);
                }
            }
            catch (Exception error) when (error is IOException or SocketException or InvalidDataException)
            {
                ReportChange(
                    Unavailable,
                    error is SocketException && !Path.Exists(path) ? "no such socket" : error.Message
                );
            }

            await Task.Delay(Retry, stop);
        }

        void ReportChange(Action<string> report, string text)
        {
            if (text.Length > 0 && text != last)
            {
                report(last = text);
            }
        }
    }

    private async Task CollectAsync(QmpMessage message, CancellationToken stop)
    {
        if (message.Evidence is not { } evidence)
        {
            return;
        }

        var status = await sink.ViewAsync(stop);
        if (message.RunState.Length == 0)
        {
            EventSeen(evidence.Summary);
        }
        else if (status.Master is null)
        {
            // The ledger may still show an earlier boot. The state is asked for again shortly.
            return;
        }

        var boot = status.State.NodeBoots.GetValueOrDefault(node)?.Current.Id;
        if (boot == endedBoot && evidence.Cause.Length > 0)
        {
            // The next kernel failed before it joined. That belongs on the timeline, but is not this incident's cause.
            evidence = evidence with
            {
                Name = $"{evidence.Name}-later",
                Summary = $"{evidence.Summary} in a later boot",
                Cause = "",
            };
        }

        endedBoot = message.EndsBoot ? boot : endedBoot;
        pending.Add(status, node, evidence with { Location = path });
    }
}
