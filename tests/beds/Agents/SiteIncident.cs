namespace ClusterRas.Beds.Agents;

/// <summary>An agent's incident, for programs that do not reference the API's types.</summary>
/// <param name="Kind">As in the API, such as Panic or Silent.</param>
/// <param name="CloseReason">As in the API, such as Rebooted or HeardAgain; null: it is open.</param>
public sealed record SiteIncident(long Id, string Victim, int Node, string Kind, string? CloseReason)
{
    /// <summary>A kernel's receipt is recorded.</summary>
    public bool IsAcked { get; init; }

    /// <summary>Of its stack trace; empty: it has none.</summary>
    public string Signature { get; init; } = "";

    public string Cause { get; init; } = "";

    public IReadOnlyList<string> HeldHandlers { get; init; } = [];

    public override string ToString() => $"incident {Id} ({Kind} of {Victim}, {CloseReason ?? "open"})";

    internal static SiteIncident Of(Wire.V1.Incident incident) =>
        new(
            (long)incident.Id,
            incident.VictimNodeName,
            (int)incident.Victim,
            $"{incident.Kind}",
            incident.State == Wire.V1.IncidentState.Open ? null : $"{incident.CloseReason}"
        )
        {
            IsAcked = incident.AckedCount > 0,
            Signature = incident.Signature,
            Cause = incident.Cause,
            HeldHandlers = incident.Held ? [.. incident.HeldHandlers] : [],
        };
}
