namespace ClusterRas.Protocol;

/// <summary>An operator's note on an incident, or a change of its owner.</summary>
/// <param name="Kind"><see cref="OrderKind.Note"/>, <see cref="OrderKind.Take"/> or <see cref="OrderKind.Untake"/>.</param>
/// <param name="Text">Untrusted. Only a change of owner may have none.</param>
public sealed record IncidentNote(LogIndex Index, OrderKind Kind, string By, string Text, long UnixMs)
{
    /// <summary>The most notes that an incident can have, changes of owner included. Removing the owner is allowed even at the
    /// limit.</summary>
    public const int CountMax = 64;

    /// <summary>The incident's owner after these notes; empty if it has none.</summary>
    /// <param name="before">The owner before these notes.</param>
    public static string OwnerAfter(IEnumerable<IncidentNote> notes, string before = "") =>
        notes.LastOrDefault(static note => note.Kind != OrderKind.Note) switch
        {
            null => before,
            { Kind: OrderKind.Take } taken => taken.By,
            _ => "",
        };

    /// <summary>For people, such as <c>anna: replacing the DIMM</c> or <c>anna took it</c>.</summary>
    public static string Describe(OrderKind kind, string by, string text)
    {
        var subject = kind switch
        {
            OrderKind.Take => $"{by} took it",
            OrderKind.Untake => $"{by} left it without an owner",
            _ => by,
        };
        return text.Length > 0 ? $"{subject}: {text}" : subject;
    }

    internal static IncidentNote Of(Entry entry, Order order) =>
        new(entry.Index, order.Kind, order.Audit.By, order.Audit.Why, entry.UnixMs ?? order.Audit.UnixMs);
}
