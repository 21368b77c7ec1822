using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using ClusterRas.Codec;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Store;
using ClusterRas.Local.Attachments;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Agent;

/// <summary>Gives an agent's collectors the node's own incidents, and uploads what they find.</summary>
internal sealed class AgentEvidenceSink(AgentOptions options, CurrentSession session, ServerClient servers, ILogger log)
    : ILocalEvidenceSink
{
    // Collectors repeat themselves, and each call costs a server a TLS handshake.
    private readonly ConcurrentDictionary<(HistoryId, IncidentId, Attachment), bool> attached = [];

    public async Task<ClusterView> ViewAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var history = await servers.CallAsync(
                    static (client, call) => client.GetHistoryAsync(new(), call),
                    stop
                );
                return AgentHistoryView.Of(history, session.Value!, options.Name);
            }
            catch (RpcException)
            {
                // The node was removed, and has a history again when it has joined again.
                await PauseAsync(stop);
            }
        }
    }

    /// <summary>Starts with the history that came with the join, which shows that this boot is registered, and then polls.</summary>
    public async IAsyncEnumerable<ClusterView> WatchViewAsync([EnumeratorCancellation] CancellationToken stop)
    {
        if (await session.WaitAsync(stop) is { Reply.History: { } history } joined)
        {
            yield return AgentHistoryView.Of(history, joined, options.Name);
        }

        while (true)
        {
            yield return await ViewAsync(stop);
            await PauseAsync(stop);
        }
    }

    public async Task<string?> AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    )
    {
        var key = (session.HistoryId, incident, attachment with { UnixMs = 0 });
        if (text is null && attached.ContainsKey(key))
        {
            return null;
        }

        var request = new V1.AgentAttachRequest
        {
            Incident = (ulong)incident.Index.Value,
            Attachment = AttachmentEntries.Write(AttachmentBounds.Fit(attachment)),
            Text = Encoding.UTF8.GetString(AttachmentBounds.Tail(text ?? "")),
        };
        try
        {
            await servers.CallAsync((client, call) => client.AttachAsync(request, call), stop);
            attached[key] = true;
            return null;
        }
        catch (RpcException refusal)
        {
            log.AttachmentRefused(attachment.Type, attachment.Source, incident, refusal.Status.Detail);
            return refusal.Status.Detail;
        }
    }

    private static Task PauseAsync(CancellationToken stop) =>
        Task.Delay(TimeSpan.FromMilliseconds(RetryDelay.Ms(0, 30_000, 30_000)), stop);
}
