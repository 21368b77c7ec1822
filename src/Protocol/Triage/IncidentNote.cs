namespace ClusterRas.Protocol;

public enum NoteKind
{
    Note,

    /// <summary>Its author became the owner of the incident.</summary>
    Take,

    /// <summary>Its author left the incident without an owner.</summary>
    Untake,

    /// <summary>Its text is the ticket of the incident's outage; empty: the ticket is removed.</summary>
    Ticket,

    /// <summary>Likewise for the due date: see <see cref="OutageNote.Due"/>.</summary>
    Due,
}

/// <summary>An operator's note on an incident, or a change of its owner.</summary>
/// <param name="Text">Untrusted. Only a change of owner may have none.</param>
public sealed record IncidentNote(LogIndex Index, NoteKind Kind, string By, string Text, long UnixMs)
{
    /// <summary>The most notes that an incident can have, changes of owner included. Removing the owner is allowed even at the
    /// limit.</summary>
    public const int CountMax = 64;

    /// <summary>The order that has added it to an outage; zero for a note on the incident itself.</summary>
    public LogIndex Order { get; init; }

    public bool ChangesOwner => Kind is NoteKind.Take or NoteKind.Untake;

    /// <summary>The incident's owner after these notes; empty if it has none.</summary>
    /// <param name="before">The owner before these notes.</param>
    public static string OwnerAfter(IEnumerable<IncidentNote> notes, string before = "") =>
        notes.LastOrDefault(static note => note.ChangesOwner) switch
        {
            null => before,
            { Kind: NoteKind.Take } taken => taken.By,
            _ => "",
        };

    /// <summary>For people, such as <c>anna: replacing the DIMM</c> or <c>anna took it</c>.</summary>
    public static string Describe(NoteKind kind, string by, string text)
    {
        var subject = kind switch
        {
            NoteKind.Take => $"{by} took it",
            NoteKind.Untake => $"{by} left it without an owner",
            NoteKind.Ticket => $"{by} {(text.Length > 0 ? "set" : "removed")} the ticket",
            NoteKind.Due => $"{by} {(text.Length > 0 ? "set" : "removed")} the due date",
            _ => by,
        };
        return text.Length > 0 ? $"{subject}: {text}" : subject;
    }

    internal static IncidentNote Of(Entry entry, EntryPayload.Noted noted) =>
        new(entry.Index, noted.Note.Kind, noted.By, noted.Note.Text, entry.UnixMs ?? 0) { Order = noted.Order };

    internal static IncidentNote Of(Entry entry, Order.Annotate order) =>
        new(entry.Index, order.Kind, order.Audit.By, order.Audit.Why, entry.UnixMs ?? order.Audit.UnixMs);
}
