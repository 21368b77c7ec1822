using ClusterRas.Node.Sources.Tests;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Tests;

public sealed class NodeLoopTests
{
    [Fact]
    public async Task Word_CaughtDuringTheLastStep_IsWritten()
    {
        var start = RunRecordingTests.Start();
        var machine = new NodeMachine(start.Self, start.Topology, start.Options, start.Stored, MonotonicClock.Now);
        var word = Records.Here.Report(Records.Panic(), MonotonicClock.Now);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var written = new List<StoredReport>();
        NodeLoop? loop = null;
        using (loop = new NodeLoop(machine, Run, error => stopped.TrySetException(error), recording: null))
        {
            loop.Start();
            await stopped.Task;
        }

        written.Select(kept => kept.Report.Id).ShouldBe([word.Id]);

        void Run(IReadOnlyList<Effect> effects)
        {
            written.AddRange(effects.OfType<Effect.Persist>().SelectMany(persist => persist.Write.OutboxPut));
            if (!stopped.Task.IsCompleted)
            {
                loop!.Post(new Input.Raised(word, null));
                loop.Dispose();
                stopped.SetResult();
            }
        }
    }
}
