using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults;

/// <summary>Limits so small that a life of seconds fills the tables behind them (S12).</summary>
/// <remarks>Smaller than an operator may set them: what the protocol promises with a full table hangs on none being large.</remarks>
/// <param name="OutboxMax">Words that a node keeps until they have ended.</param>
/// <param name="ClosedIncidentsMax">Closed incidents that a snapshot retains.</param>
/// <param name="EntriesPerAppendMax">Entries of one message.</param>
/// <param name="UnpersistedMax">Entries that wait for the disk.</param>
internal sealed record TableLimits(int OutboxMax, int ClosedIncidentsMax, int EntriesPerAppendMax, int UnpersistedMax)
{
    /// <summary>All else is as in the product.</summary>
    public static TableLimits OfBatches(int entriesMax)
    {
        var usual = new ProtocolOptions();
        return new(usual.OutboxMax, usual.ClosedIncidentsMax, entriesMax, usual.UnpersistedMax);
    }

    public ProtocolOptions Apply(ProtocolOptions options) =>
        options with
        {
            OutboxMax = OutboxMax,
            ClosedIncidentsMax = ClosedIncidentsMax,
            EntriesPerAppendMax = EntriesPerAppendMax,
            UnpersistedMax = UnpersistedMax,
        };

    public override string ToString() =>
        $"{OutboxMax} words in an outbox, {ClosedIncidentsMax} closed incidents, {EntriesPerAppendMax} entries at once, {UnpersistedMax} unwritten";
}
