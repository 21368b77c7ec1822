using System.Collections.Concurrent;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Attachments;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Attachments;

/// <summary>The text store of the cluster: this node's directory and those of its peers.</summary>
internal sealed class AttachmentTexts(
    NodeOptions options,
    CurrentTopology currentTopology,
    StatusFeed feed,
    KeptTexts kept,
    PeerChannels peers,
    EvidenceCounters counters,
    ProblemBoard board,
    ILoggerFactory logs
)
{
    /// <summary>In the data directory.</summary>
    public const string Directory = "attachments";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StreamTimeout = TimeSpan.FromSeconds(10);

    private readonly TextStore store = new(
        Path.Combine(options.DataFolder, Directory),
        unreadable: logs.CreateLogger("evidence").AttachmentsUnreadable
    );
    private readonly ILogger log = logs.CreateLogger("evidence");

    // One disk operation at a time: a slow disk must not occupy the threads that carry acks.
    private readonly TaskFactory disk = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);

    // This node's is for its disk.
    private readonly ConcurrentDictionary<NodeId, TextBatcher> batchers = [];

    private volatile int textsToCopy;
    private volatile Exception? storeError;

    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        if (store.Unreadable is { } reason)
        {
            yield return HealthProblem.Warning(
                "attachments_unreadable",
                status.OwnName(),
                $"{status.OwnName()} cannot read attachment texts in {reason}",
                "check the disk and the file's permissions; if the file is lost, delete it, and its texts are copied from other servers"
            );
        }

        if (storeError is { } error)
        {
            yield return DiskSpaceRegistration.StoreFailed(status.OwnName(), "attachment texts", error.Message);
        }
        else if (textsToCopy is > 0 and var count)
        {
            yield return HealthViewBuilder.CatchingUp(status, $"attachment texts ({count} left)");
        }
    }

    /// <summary>Once the ledger has caught up after the start, tells health what the first repair will have to copy.</summary>
    public async Task CountMissingAsync(CancellationToken stop)
    {
        var status = await feed.ReadInSyncAsync(stop);
        var (retained, _) = await kept.ListAsync(status, stop);
        textsToCopy = (await MissingAsync(status, retained, stop)).Count;
        board.NoteStarted();
    }

    public Task<byte[]?> ReadLocalAsync(string digest, CancellationToken stop) =>
        disk.StartNew(() => store.Read(digest), stop).WaitAsync(stop);

    public Task<bool> WriteLocalAsync(TextBundle bundle, CancellationToken stop) =>
        WriteToAsync(options.Node.Id, bundle, stop);

    /// <summary>Stores texts in one write.</summary>
    public Task<bool> WriteLocalAsync(IReadOnlyList<TextBundle> bundles, CancellationToken stop) =>
        TryAsync(() => store.WriteBundles([.. bundles.SelectMany(InClusterFormat)]), stop);

    /// <summary>Stores texts here and on two peers, as far as they accept them; false: on no node.</summary>
    /// <remarks>The first text picks the peers. If the second belongs on others, their next repair copies it.</remarks>
    public async Task<bool> WriteAsync(NodeStatus status, TextBundle bundle, CancellationToken stop)
    {
        var nodes = Peers(status, bundle.Texts[0].Digest)
            .Take(TextPlacement.Copies - 1)
            .Append(options.Node.Id)
            .ToList();
        foreach (var part in InClusterFormat(bundle))
        {
            if (!(await Task.WhenAll(nodes.Select(node => WriteToAsync(node, part, stop)))).Contains(true))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Null: expired, or on no reachable node.</summary>
    public async Task<byte[]?> ReadAsync(string digest, CancellationToken stop)
    {
        if (await ReadLocalAsync(digest, stop) is { } text)
        {
            return text;
        }

        var status = await feed.ReadAsync().WaitAsync(stop);
        return await kept.ContainsAsync(status, digest, stop) ? await FetchAsync(status, digest, stop) : null;
    }

    /// <summary>Passes on those of the texts that a peer has itself. Their content is not checked.</summary>
    /// <exception cref="RpcException">The peer cannot be reached, or has broken off.</exception>
    public Task StreamAsync(NodeId peer, string[] digests, Func<V1.ExportedText, Task> take, CancellationToken stop)
    {
        var request = new V1.ExportTextsRequest { Sha256 = { digests } };
        return peers.StreamAsync(
            peer,
            (channel, call) => new V1.Attachments.AttachmentsClient(channel).ExportTexts(request, call),
            take,
            StreamTimeout,
            stop
        );
    }

    /// <summary>Deletes expired texts, and copies those that this node should hold.</summary>
    /// <param name="pause">Awaited before each call to a peer.</param>
    /// <returns>True: it has copied some. Another repair may then find more, since the archive may be catching up too.</returns>
    public async Task<bool> RepairAsync(Func<CancellationToken, Task> pause, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (status.CopyAge is null || !status.IsBootRegistered)
        {
            return false;
        }

        var earlierError = storeError;
        var (retained, isComplete) = await kept.ListAsync(status, stop);
        if (isComplete)
        {
            await TryAsync(() => store.Expire(retained, DateTime.UtcNow), stop);
        }

        var missing = await MissingAsync(status, retained, stop);
        var wanted = missing.Count;
        if (wanted > 0)
        {
            // The master is asked last, because acks wait for it.
            var sources = Peers(status, missing.First()).OrderBy(peer => peer == status.Master);
            var copier = new TextCopier(PauseAndStreamAsync, texts =>
                WriteLocalAsync([.. texts.Select(text => TextBundle.Plain(text))], stop)
            );
            await copier.CopyAsync(missing, sources, () => textsToCopy = missing.Count);
        }

        if (missing.Count > 0)
        {
            counters.Add("attachments", "fetch_failed", missing.Count);
        }

        // Without progress the rest is on no reachable server, and there is nothing to wait for.
        var hasCopied = missing.Count < wanted;
        textsToCopy = hasCopied ? missing.Count : 0;
        Interlocked.CompareExchange(ref storeError, null, earlierError);
        return hasCopied;

        async Task PauseAndStreamAsync(NodeId peer, string[] digests, Func<V1.ExportedText, Task> take)
        {
            await pause(stop);
            await StreamAsync(peer, digests, take, stop);
        }
    }

    private static IEnumerable<NodeId> Peers(NodeStatus status, string digest) =>
        TextPlacement.Ring(status, digest).Where(node => node != status.Node);

    /// <summary>The texts that this node should hold, and does not.</summary>
    private Task<HashSet<string>> MissingAsync(NodeStatus status, HashSet<string> retained, CancellationToken stop)
    {
        var ours = retained.Where(digest =>
            TextPlacement.Ring(status, digest).Take(TextPlacement.Copies).Contains(status.Node)
        );
        return disk.StartNew(() => ours.Where(digest => !store.Has(digest)).ToHashSet(), stop).WaitAsync(stop);
    }

    private TextBundle[] InClusterFormat(TextBundle bundle) => bundle.AtLevel(currentTopology.State.FeatureLevel);

    private Task<bool> WriteToAsync(NodeId node, TextBundle bundle, CancellationToken stop)
    {
        return batchers.GetOrAdd(node, _ => new(WriteBatchAsync)).WriteAsync(bundle).WaitAsync(stop);

        Task<bool> WriteBatchAsync(IReadOnlyList<TextBundle> texts) =>
            node == options.Node.Id ? WriteLocalAsync(texts, default) : PushAsync(node, texts, default);
    }

    private async Task<bool> PushAsync(NodeId peer, IReadOnlyList<TextBundle> texts, CancellationToken stop)
    {
        var request = texts.Any(static text => text.IsCompressed)
            ? new V1.StoreTextsRequest { Pack = UnsafeByteOperations.UnsafeWrap(TextPack.Build(texts)) }
            : new() { Texts = { texts.Select(static text => UnsafeByteOperations.UnsafeWrap(text.Content)) } };
        try
        {
            await peers.CallAsync(peer, Send, CallTimeout, stop);
            return true;
        }
        catch (RpcException)
        {
            counters.Add("attachments", "copy_failed", texts.Count);
            return false;
        }

        AsyncUnaryCall<V1.StoreTextReply> Send(ChannelBase channel, CallOptions call) =>
            new V1.Attachments.AttachmentsClient(channel).StoreTextsAsync(request, call);
    }

    private async Task<byte[]?> FetchAsync(NodeStatus status, string digest, CancellationToken stop)
    {
        var request = new V1.GetTextRequest { Sha256 = digest, LocalOnly = true };
        foreach (var peer in Peers(status, digest))
        {
            try
            {
                var reply = await peers.CallAsync(
                    peer,
                    (channel, call) => new V1.Attachments.AttachmentsClient(channel).GetTextAsync(request, call),
                    CallTimeout,
                    stop
                );
                if (TextStore.DigestOf(reply.Text.Span) == digest)
                {
                    await WriteLocalAsync(TextBundle.Plain(reply.Text.Memory), stop);
                    return reply.Text.ToByteArray();
                }
            }
            catch (RpcException)
            {
                // The next peer may have it.
            }
        }

        counters.Add("attachments", "fetch_failed");
        return null;
    }

    private async Task<bool> TryAsync(Action change, CancellationToken stop)
    {
        try
        {
            await disk.StartNew(change, stop).WaitAsync(stop);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            storeError = error;
            counters.Add("attachments", "store_failed");
            log.AttachmentStoreFailed(error.Message);
            return false;
        }
    }
}
