using System.Threading.Channels;
using ClusterRas.Evidence.Store;
using ClusterRas.Node.Attachments;

namespace ClusterRas.Node.Tests;

public sealed class TextBatcherTests
{
    private readonly Channel<(int Count, TaskCompletionSource<bool> Result)> writes = Channel.CreateUnbounded<(
        int,
        TaskCompletionSource<bool>
    )>();
    private readonly TextBatcher batcher;

    public TextBatcherTests() =>
        batcher = new(texts =>
        {
            var result = new TaskCompletionSource<bool>();
            writes.Writer.TryWrite((texts.Count, result));
            return result.Task;
        });

    [Fact]
    public async Task TextsThatComeDuringAWrite_ShareTheNext_UpToTwoMebibytes()
    {
        var all = Task.WhenAll([.. Enumerable.Range(0, 11).Select(_ => WriteAsync(new byte[256 << 10]))]);

        foreach (var expected in new[] { 1, 8, 2 })
        {
            var (count, result) = await writes.Reader.ReadAsync(TestContext.Current.CancellationToken);
            count.ShouldBe(expected);
            result.SetResult(true);
        }

        (await all).ShouldAllBe(isWritten => isWritten);
    }

    [Fact]
    public async Task FailedWrite_FailsThoseThatWait_ButNotLaterOnes()
    {
        var failed = Task.WhenAll(WriteAsync([1]), WriteAsync([2]));
        (await writes.Reader.ReadAsync(TestContext.Current.CancellationToken)).Result.SetResult(false);
        (await failed).ShouldBe([false, false]);

        var later = WriteAsync([3]);
        (await writes.Reader.ReadAsync(TestContext.Current.CancellationToken)).Result.SetResult(true);
        (await later).ShouldBeTrue();
    }

    private Task<bool> WriteAsync(byte[] text) => batcher.WriteAsync(TextBundle.Plain(text));
}
