namespace ClusterRas.Transport;

/// <summary>A queue's counters since it was created.</summary>
/// <param name="Waiting">Frames queued now.</param>
/// <param name="BeatsReplaced">Beats replaced by a later one, because the link is slower than their interval.</param>
/// <param name="BulkShed">Bulk frames dropped for events or for newer bulk data.</param>
/// <param name="CopiesShed">Frames dropped because a later one duplicates them.</param>
/// <param name="Refused">Frames that found no room.</param>
public readonly record struct LinkQueueCounts(
    int Waiting,
    long BeatsReplaced,
    long BulkShed,
    long CopiesShed,
    long Refused
);
