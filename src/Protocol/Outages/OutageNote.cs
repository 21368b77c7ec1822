using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What an order adds to a node's outage.</summary>
/// <param name="Text">For a ticket or a due date, empty removes it.</param>
public readonly record struct OutageNote(NoteKind Kind, string Text)
{
    /// <summary>The most notes of one order: a text, a ticket and a due date.</summary>
    public const int PerOrderMax = 3;

    public const int TicketLengthMax = 200;

    public bool IsValid =>
        Kind switch
        {
            NoteKind.Due => Text.Length == 0 || UtcText.Parse(Text) is not null,
            NoteKind.Ticket => Text.Length <= TicketLengthMax,
            _ => Enum.IsDefined(Kind) && Text.Length <= FreeText.LengthMax,
        };

    /// <param name="unixMs">Null removes the due date.</param>
    public static OutageNote Due(long? unixMs) => new(NoteKind.Due, unixMs is { } time ? UtcText.Of(time) : "");
}
