namespace ClusterRas.Simulator.Store;

/// <summary>What goes wrong between a node and the external store.</summary>
internal enum StoreTrouble
{
    /// <summary>Nothing gets through. Some requests arrive when it is over, long after they have timed out.</summary>
    Unreachable,

    /// <summary>Requests, answers and watch events are late, some of them beyond the timeout.</summary>
    Slow,

    /// <summary>Requests are applied, and half of the answers are lost.</summary>
    LostAnswers,

    /// <summary>History is compacted all the time: a read or a watch that falls behind fails.</summary>
    Compaction,
}
