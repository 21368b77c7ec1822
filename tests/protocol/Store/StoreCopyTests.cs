using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class StoreCopyTests
{
    [Fact]
    public void FewLargeWrites_AreABacklog_UntilTheyAreOnDisk()
    {
        var options = new ProtocolOptions();
        var links = new LinkTable(new NodeId(0), new MiniCluster(3).Topology, options, new Prng(1), Instant.Zero)
        {
            SayHello = static _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        var step = new StepContext(links);
        var copy = new StoreCopy(new MiniDisk(new DiskId(1)).State, options, step);

        var written = 0;
        for (; !copy.IsBacklogged; written += 128)
        {
            step.Begin(Instant.Zero, []);
            var indexes = Enumerable.Range(written + 1, 128);
            copy.Append([.. indexes.Select(index => new Entry(new(index), new Term(1), new EntryPayload.NoOp()))]);
            step.End();
        }

        written.ShouldBe(16 * options.UnpersistedMax);
        copy.OnPersisted(step.Latest);
        copy.IsBacklogged.ShouldBeFalse();
    }
}
