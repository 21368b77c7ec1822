using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: what is overdue waits a millisecond once, and not anew with each input.</summary>
/// <remarks>The harm needs a thousand inputs a second for longer than an election timeout, which no life has.</remarks>
internal sealed class DueTimers : IOracle
{
    // A deadline may happen to lie just there, but not step after step.
    private const int PutOffMax = 3;
    private static readonly TimeSpan Soonest = TimeSpan.FromMilliseconds(1);

    private readonly (Instant Wake, int PutOff)[] nodes = new (Instant, int)[Fabric.Limits.NodeCountMax];

    public string Name => "S12";

    public Topic Sees => Topic.Taken;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is not Sighting.Took took)
        {
            return null;
        }

        ref var node = ref nodes[took.Node.Value];
        var isPutOff = took.NextWake > node.Wake && took.Input is not Input.Woke && took.NextWake == took.Now + Soonest;
        node = (took.NextWake, isPutOff ? node.PutOff + 1 : 0);
        return node.PutOff > PutOffMax
            ? $"{took.Node} puts its timers off with each of {node.PutOff} inputs in a row"
            : null;
    }
}
