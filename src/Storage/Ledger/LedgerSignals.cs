using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>The ledger's callbacks. They run on its thread, or on a timer's for a hang, and must neither block nor throw.</summary>
/// <param name="Persisted">
/// This write and all before it are on disk, in the database or the journal. The end of a stall may repeat a ticket.
/// A large snapshot of entries that the stored log has may follow later: see <see cref="LedgerCompactor"/>.
/// </param>
/// <param name="Stalled">
/// The disk refuses writes, which stay queued in order and are retried. Called once for each reason. The next <paramref name="Persisted"/>
/// ends the stall.
/// </param>
/// <param name="Failed">
/// The state of the disk is unknown or an invariant is broken, so the process must exit (B7). No callback follows it.
/// </param>
public sealed record LedgerSignals(Action<Ticket> Persisted, Action<string> Stalled, Action<string> Failed);
