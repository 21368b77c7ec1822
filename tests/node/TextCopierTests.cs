using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using ClusterRas.Node.Attachments;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests;

public sealed class TextCopierTests
{
    private readonly List<NodeId> calls = [];
    private readonly List<IReadOnlyList<byte[]>> writes = [];
    private Dictionary<string, byte[]> texts = [];
    private bool isDiskFull;

    [Fact]
    public async Task ManyTexts_AreAllCopied_InAFewCallsAndWrites()
    {
        var missing = await CopyAsync(count: 5000, bytes: 8, (_, digest) => texts[digest]);

        missing.ShouldBeEmpty();
        calls.ShouldBe([new(1), new(1), new(1)]);
        writes.Select(static batch => batch.Count).ShouldBe([2048, 2048, 904]);
    }

    [Fact]
    public async Task LargeTexts_AreWrittenBeforeTheyPileUp()
    {
        await CopyAsync(count: 20, bytes: TextCopier.BytesPerWrite / 8, (_, digest) => texts[digest]);

        writes.Select(static batch => batch.Count).ShouldBe([8, 8, 4]);
    }

    [Fact]
    public async Task PeerThatBreaksOff_LeavesOnlyTheRestToTheNext()
    {
        var sent = 0;

        var missing = await CopyAsync(count: 10, bytes: 8, (peer, digest) =>
            peer.Value == 1 && ++sent > 3 ? throw new RpcException(new(StatusCode.Unavailable, "")) : texts[digest]
        );

        missing.ShouldBeEmpty();
        writes.Select(static batch => batch.Count).ShouldBe([3, 7]);
    }

    [Fact]
    public async Task DamagedText_IsTakenFromTheNextPeer_AndALostOneBlocksNoOther()
    {
        var missing = await CopyAsync(count: 10, bytes: 8, (peer, digest) => (peer.Value, texts[digest][0]) switch
            {
                (_, 0) => null,
                (1, 1) => [.. "damaged"u8],
                _ => texts[digest],
            });

        texts[missing.ShouldHaveSingleItem()][0].ShouldBe((byte)0);
        writes.Select(static batch => batch.Count).ShouldBe([8, 1]);
    }

    [Fact]
    public async Task FailedWrite_EndsTheCopy()
    {
        isDiskFull = true;

        var missing = await CopyAsync(count: 5000, bytes: 8, (_, digest) => texts[digest]);

        (missing.Count, calls.Count, writes.Count).ShouldBe((5000, 1, 1));
    }

    /// <param name="read">What a peer has under a digest.</param>
    /// <returns>What is still missing.</returns>
    private async Task<HashSet<string>> CopyAsync(int count, int bytes, Func<NodeId, string, byte[]?> read)
    {
        texts = Enumerable.Range(0, count).Select(Text).ToDictionary(static text => TextStore.DigestOf(text));
        var missing = texts.Keys.ToHashSet();
        await new TextCopier(StreamAsync, WriteAsync).CopyAsync(missing, [new(1), new(2)], static () => { });
        return missing;

        byte[] Text(int number) => [(byte)number, (byte)(number >> 8), .. new byte[bytes - 2]];

        async Task StreamAsync(NodeId peer, string[] digests, Func<V1.ExportedText, Task> take)
        {
            calls.Add(peer);
            foreach (var digest in digests)
            {
                if (read(peer, digest) is { } text)
                {
                    await take(new() { Sha256 = digest, Text = ByteString.CopyFrom(text) });
                }
            }
        }

        Task<bool> WriteAsync(IReadOnlyList<byte[]> batch)
        {
            writes.Add(batch);
            return Task.FromResult(!isDiskFull);
        }
    }
}
