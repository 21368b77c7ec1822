namespace ClusterRas.Harness.Benchmarks;

/// <summary>A way to say events to one node.</summary>
public interface IEventInjector : IDisposable
{
    /// <summary>Which way, for people.</summary>
    string Name { get; }

    /// <summary>Says one event and waits for its answer.</summary>
    /// <exception cref="FixtureFailedException">Its window has ended without one.</exception>
    Task<Sample> SayAsync(CancellationToken stop);
}
