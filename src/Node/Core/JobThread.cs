using System.Threading.Channels;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Runs the core's long computations. The thread pool serves the peer links, so it must not.</summary>
internal sealed class JobThread(Action<Input> post) : IDisposable
{
    private readonly Channel<Effect.RunJob> jobs = Channel.CreateUnbounded<Effect.RunJob>();

    public void Start() => new Thread(Run) { Name = "core jobs", IsBackground = true }.Start();

    /// <summary>Never waits.</summary>
    public void Add(Effect.RunJob job) => jobs.Writer.TryWrite(job);

    /// <summary>Does not wait for a running job, which changes nothing.</summary>
    public void Dispose() => jobs.Writer.TryComplete();

    private void Run()
    {
        while (jobs.Reader.WaitToReadAsync().AsTask().GetAwaiter().GetResult())
        {
            while (jobs.Reader.TryRead(out var job))
            {
                try
                {
                    job.Run();
                }
#pragma warning disable CA1031 // The core throws it again when it reads the result, and fails as after any broken step.
                catch (Exception)
#pragma warning restore CA1031
                { }

                post(new Input.JobDone(job.Kind));
            }
        }
    }
}
