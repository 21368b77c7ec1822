namespace ClusterRas.Harness.Agents;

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

    /// <summary>It was opened by a silence, and its report came later.</summary>
    public bool WasSilentFirst { get; init; }

    /// <summary>Why its proof of death is withdrawn; null: it is not.</summary>
    public string? Withdrawal { get; init; }

    /// <summary>It has every piece of the log that its kernel sent.</summary>
    public bool HasWholeLog { get; init; }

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
            WasSilentFirst = incident.Reports is [var first, ..] && first.LogIndex != incident.Id,
            Withdrawal = incident
                .Attachments.FirstOrDefault(one => one is { Type: "fencing", Name: "withdrawn" })
                ?.Summary,
            HasWholeLog = incident.Attachments.Any(one => one is { Type: "kernel-log", State: "" }),
            HeldHandlers = incident.Held ? [.. incident.HeldHandlers] : [],
        };
}
