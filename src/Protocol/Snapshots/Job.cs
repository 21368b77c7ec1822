using System.Runtime.CompilerServices;

namespace ClusterRas.Protocol;

/// <summary>The computations that take too long for a step. At most one of each kind runs at a time.</summary>
public enum JobKind
{
    /// <summary>Builds a snapshot of this node's log.</summary>
    BuildSnapshot = 1,

    /// <summary>Replays a snapshot that another node has built.</summary>
    ReplaySnapshot = 2,
}

/// <summary>A pure function of immutable values, which the caller of the core evaluates on another thread.</summary>
/// <remarks>The result is the same wherever it is computed. A recording of the core's inputs therefore notes only when the job was done,
/// and its replay computes the result again.</remarks>
internal sealed class Job<T>
{
    // Not Lazy<T>, which would make the trimmer keep a default constructor of every T.
    private readonly Lazy<StrongBox<T>> result;

    public Job(JobKind kind, StepContext step, Func<T> compute)
    {
        result = new(() => new StrongBox<T>(compute()));
        step.Emit(new Effect.RunJob(kind, () => _ = result.Value));
    }

    /// <summary>Read after <see cref="Input.JobDone"/>. Runs the job if nobody has, and throws what it threw.</summary>
    public T Result => result.Value.Value!;
}
