using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Attachments;

/// <summary>Copies texts from peers, with one call and one fsync for many texts.</summary>
/// <param name="stream">Passes on those of the texts that a peer has. Throws <see cref="RpcException"/> if the peer fails.</param>
/// <param name="write">Stores texts in one write; false: it failed.</param>
internal sealed class TextCopier(
    Func<NodeId, string[], Func<V1.ExportedText, Task>, Task> stream,
    Func<IReadOnlyList<byte[]>, Task<bool>> write
)
{
    public const int DigestsPerCall = 2048;

    internal const int BytesPerWrite = 2 << 20;

    /// <summary>Asks each peer in turn for what is still missing, and ends early if a write fails.</summary>
    /// <param name="missing">A digest is removed once its text is stored.</param>
    /// <param name="progressed">Called after each write.</param>
    public async Task CopyAsync(HashSet<string> missing, IEnumerable<NodeId> peers, Action progressed)
    {
        Dictionary<string, byte[]> batch = [];
        var (batchBytes, isWritable) = (0, true);
        foreach (var peer in peers)
        {
            try
            {
                foreach (var digests in missing.Chunk(DigestsPerCall).ToList().TakeWhile(_ => isWritable))
                {
                    await stream(peer, digests, TakeAsync);
                }
            }
            catch (RpcException)
            {
                // The next peer may have the rest.
            }

            await WriteAsync();
        }

        async Task TakeAsync(V1.ExportedText found)
        {
            if (isWritable && missing.Contains(found.Sha256) && TextStore.DigestOf(found.Text.Span) == found.Sha256)
            {
                batch[found.Sha256] = found.Text.ToByteArray();
                batchBytes += found.Text.Length;
            }

            if (batchBytes >= BytesPerWrite || batch.Count == DigestsPerCall)
            {
                await WriteAsync();
            }
        }

        async Task WriteAsync()
        {
            if (batch.Count == 0)
            {
                return;
            }

            isWritable = await write([.. batch.Values]);
            if (isWritable)
            {
                missing.ExceptWith(batch.Keys);
                progressed();
            }

            batch.Clear();
            batchBytes = 0;
        }
    }
}
