using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides what an order's notes change in the nodes' outages, and appends them.</summary>
internal static class OutageNoteRules
{
    public static EntryPayload.Ordered Decide(OutageFinder finder, Order.AnnotateOutages order)
    {
        var outages = order.Nodes.Select(finder.Of).OfType<Outage>().ToList();
        if (outages.Count == 0)
        {
            return new(order, OrderRefusal.InService);
        }

        var changesOwner = order.Notes.Any(static note => note.Kind is NoteKind.Take or NoteKind.Untake);
        var taken = outages.FindAll(one =>
            changesOwner && !order.IsForced && one.Owner.Length > 0 && one.Owner != order.Audit.By
        );
        if (taken is [var first, ..])
        {
            return new(
                Of(taken.Where(one => one.Owner == first.Owner)) with
                {
                    Owner = first.Owner,
                },
                OrderRefusal.Taken
            );
        }

        return outages.FindAll(one => IsFull(one, order)) is [_, ..] full
            ? new(Of(full), OrderRefusal.TooManyNotes)
            : new(Of(outages.Where(one => Changes(one, order).Any())), OrderRefusal.None);

        Order.AnnotateOutages Of(IEnumerable<Outage> some) =>
            order with
            {
                Nodes = [.. some.Select(static one => one.Node)],
            };
    }

    /// <summary>The order's notes that the outage does not have yet.</summary>
    public static IEnumerable<OutageNote> Changes(Outage outage, Order order) =>
        order.Notes.Where(note =>
            note.Kind switch
            {
                // This also lets the author of a quarantine keep the outage after its release.
                NoteKind.Take => IncidentNote.OwnerAfter(outage.Notes) != order.Audit.By,
                NoteKind.Untake => outage.Owner.Length > 0,
                NoteKind.Ticket => outage.Ticket != note.Text,
                NoteKind.Due => (outage.DueNote?.Text ?? "") != note.Text,
                _ => true,
            }
        );

    /// <summary>Texts stop at the limit of an incident. The fields get as much room again, so that a full record can still be corrected.</summary>
    public static bool IsFull(Outage outage, Order order) =>
        Changes(outage, order)
            .Any(note =>
                note.Kind != NoteKind.Untake
                && outage.Incidents[0].Notes.Count >= IncidentNote.CountMax * (note.Kind == NoteKind.Note ? 1 : 2)
            );

    /// <param name="index">That of the order's entry. An earlier master may have appended some of its notes.</param>
    /// <returns>False: the log has refused an entry.</returns>
    public static bool TryAppend(OutageFinder finder, NodeId node, Order order, LogIndex index, IReplicatedLog log) =>
        order.Notes.Count == 0
        || finder.Of(node) is not { } outage
        || Changes(outage, order)
            .Where(note => !outage.Notes.Any(known => known.Order == index && known.Kind == note.Kind))
            .All(note => log.Propose(new EntryPayload.Noted(outage.Id, note, order.Audit.By, index)));
}
