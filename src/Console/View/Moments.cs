using ClusterRas.Protocol;

namespace ClusterRas.Console.View;

/// <summary>Records when this process saw each recent term begin.</summary>
/// <remarks>Written by the node loop and read by the console feed.</remarks>
public sealed class Moments(TimeProvider clock)
{
    public const int TermsMax = 200;

    private readonly Lock gate = new();
    private readonly LinkedList<(long Term, long UnixMs, Fabric.NodeId? Master)> terms = [];

    /// <summary>When the recording began.</summary>
    public long SinceUnixMs { get; } = clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The terms, oldest first.</summary>
    public IReadOnlyList<(long Term, long UnixMs, Fabric.NodeId? Master)> Terms
    {
        get
        {
            lock (gate)
            {
                return [.. terms];
            }
        }
    }

    /// <summary>Called on the node loop, so it must be quick.</summary>
    public void Note(DiagnosticEvent diagnostic)
    {
        if (diagnostic is DiagnosticEvent.MasterChanged changed)
        {
            NoteTerm(changed.Term.Value, changed.Master);
        }
    }

    private void NoteTerm(long term, Fabric.NodeId? master)
    {
        lock (gate)
        {
            if (terms.Last is { Value: var last } && last.Term == term && last.Master is null && master is not null)
            {
                // A term starts without a known master. Fill in its entry rather than add a second one.
                terms.RemoveLast();
                terms.AddLast((term, last.UnixMs, master));
                return;
            }

            if (master is null && terms.Last is { Value: var same } && same.Term == term)
            {
                return;
            }

            terms.AddLast((term, clock.GetUtcNow().ToUnixTimeMilliseconds(), master));
            if (terms.Count > TermsMax)
            {
                terms.RemoveFirst();
            }
        }
    }
}
