namespace ClusterRas.Protocol;

/// <summary>The rules for drain requests that do not depend on voters.</summary>
internal static class DrainRules
{
    /// <returns>Why it is refused; empty: appended, or so already.</returns>
    /// <param name="whyNot">Why a node that is not draining yet may not start to; null: it may.</param>
    public static MasterReply OnWish(
        EntryPayload.StopPlanned wish,
        IncidentBook appended,
        MapInForce map,
        IReplicatedLog log,
        Func<string?> whyNot
    )
    {
        if (appended.Lives.GetValueOrDefault(wish.Node)?.Current != wish.Life)
        {
            return $"{map.Name(wish.Node)} is no longer in boot {wish.Life}; try again";
        }

        var isSo = appended.Group.IsStopping(wish.Node) != wish.IsOff;
        var isAppended = appended.Audit.Find(wish) is not null;

        // A stop is appended also where an earlier one stands: somebody will switch a machine off by the answer, and only a commit shows that it stands still.
        if (isSo && (wish.IsOff || isAppended))
        {
            return "";
        }

        // Its asker says it again until his own book shows it. By now somebody else may have wished the contrary, and has been told that it is so.
        if (isAppended)
        {
            return wish.IsOff
                ? $"a later request drained {map.Name(wish.Node)} again"
                : $"a later request cancelled the drain of {map.Name(wish.Node)}";
        }

        if (!isSo && !wish.IsOff && whyNot() is { } reason)
        {
            return reason;
        }

        return log.Propose(wish) ? "" : MasterReply.Busy;
    }

    /// <summary>The committed log shows the request, and no uncommitted entry reverses it.</summary>
    public static bool IsCommitted(EntryPayload.StopPlanned wish, IncidentBook book, IReplicatedLog log) =>
        book.Group.IsStopping(wish.Node) != wish.IsOff
        && !log.Uncommitted.Any(entry =>
            entry.Payload is EntryPayload.StopPlanned other && other.Node == wish.Node && other.IsOff != wish.IsOff
        );
}
