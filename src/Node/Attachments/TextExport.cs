using ClusterRas.Evidence.Store;
using ClusterRas.Protocol;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Attachments;

/// <summary>Streams attachment texts for a backup. Those of peers pass through without being stored, so it needs no disk space.</summary>
internal sealed class TextExport(AttachmentTexts texts, KeptTexts kept, StatusFeed feed)
{
    public async Task WriteAsync(
        V1.ExportTextsRequest request,
        IServerStreamWriter<V1.ExportedText> client,
        CancellationToken stop
    )
    {
        if (request.Sha256.Count > 0)
        {
            await WriteLocalAsync([.. request.Sha256], client, stop);
            return;
        }

        var status = await feed.ReadAsync().WaitAsync(stop);
        var wanted = await kept.ListAllAsync(status, stop);
        await WriteLocalAsync(wanted, client, stop);
        foreach (var peer in status.TopologyStatus.Topology.Nodes.Select(static node => node.Id).Except([status.Node]))
        {
            if (status.HealthOf(peer) is NodeHealth.Up or NodeHealth.Degraded)
            {
                await RelayAsync(peer, wanted, client, stop);
            }
        }

        foreach (var digest in wanted)
        {
            await client.WriteAsync(new() { Sha256 = digest }, stop);
        }
    }

    /// <summary>Removes what it has written from <paramref name="wanted"/>.</summary>
    private async Task WriteLocalAsync(
        HashSet<string> wanted,
        IServerStreamWriter<V1.ExportedText> client,
        CancellationToken stop
    )
    {
        foreach (var digest in wanted.ToList())
        {
            if (await texts.ReadLocalAsync(digest, stop) is { } text)
            {
                var found = new V1.ExportedText { Sha256 = digest, Text = UnsafeByteOperations.UnsafeWrap(text) };
                await client.WriteAsync(found, stop);
                wanted.Remove(digest);
            }
        }
    }

    private async Task RelayAsync(
        Fabric.NodeId peer,
        HashSet<string> wanted,
        IServerStreamWriter<V1.ExportedText> client,
        CancellationToken stop
    )
    {
        try
        {
            foreach (var digests in wanted.Chunk(TextCopier.DigestsPerCall).ToList())
            {
                await texts.StreamAsync(peer, digests, ForwardAsync, stop);
            }
        }
        catch (RpcException)
        {
            // The next peer may have them.
        }

        Task ForwardAsync(V1.ExportedText found) =>
            TextStore.DigestOf(found.Text.Span) == found.Sha256 && wanted.Remove(found.Sha256)
                ? client.WriteAsync(found, stop)
                : Task.CompletedTask;
    }
}
