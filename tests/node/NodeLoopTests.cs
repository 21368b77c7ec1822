using ClusterRas.Node.Sources.Tests;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport;

namespace ClusterRas.Node.Tests;

public sealed class NodeLoopTests
{
    [Fact]
    public async Task Panic_BehindAFlood_OvertakesAllButItsBurst()
    {
        const int Faults = FloodGate.Burst + 100;
        var start = RunRecordingTests.Start();
        var machine = new NodeMachine(start.Self, start.Topology, start.Options, start.Stored, MonotonicClock.Now);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var raised = new List<EventKind>();
        using (var loop = new NodeLoop(machine, Run, error => done.TrySetException(error), recording: null))
        {
            var faults = Enumerable
                .Range(100, Faults)
                .Select(msgid => new DeviceRecord.MemoryFault((ulong)msgid, 1, null, 0x1000, 1, false, 2));
            foreach (var record in faults.Append<DeviceRecord>(Records.Panic()))
            {
                loop.Post(new Input.Raised(Records.Here.Report(record, MonotonicClock.Now), new DeviceRef(0, 1)));
            }

            loop.Start();
            await done.Task.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
        }

        raised.IndexOf(EventKind.Panic).ShouldBe(FloodGate.Burst);

        void Run(IReadOnlyList<Effect> effects)
        {
            var diagnostics = effects.OfType<Effect.Note>().Select(note => note.Diagnostic);
            raised.AddRange(
                diagnostics.OfType<DiagnosticEvent.ReportRaised>().Select(diagnostic => diagnostic.Report.Kind)
            );
            if (raised.Count > Faults)
            {
                done.TrySetResult();
            }
        }
    }

    [Fact]
    public async Task Word_CaughtDuringTheLastStep_IsWritten()
    {
        var start = RunRecordingTests.Start();
        var machine = new NodeMachine(start.Self, start.Topology, start.Options, start.Stored, MonotonicClock.Now);
        var report = Records.Here.Report(Records.Panic(), MonotonicClock.Now);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var written = new List<StoredReport>();
        NodeLoop? loop = null;
        using (loop = new NodeLoop(machine, Run, error => stopped.TrySetException(error), recording: null))
        {
            loop.Start();
            await stopped.Task;
        }

        written.Select(kept => kept.Report.Id).ShouldBe([report.Id]);

        void Run(IReadOnlyList<Effect> effects)
        {
            written.AddRange(effects.OfType<Effect.Persist>().SelectMany(persist => persist.Write.OutboxPut));
            if (!stopped.Task.IsCompleted)
            {
                loop!.Post(new Input.Raised(report, null));
                loop.Dispose();
                stopped.SetResult();
            }
        }
    }
}
