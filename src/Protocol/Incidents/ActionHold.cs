namespace ClusterRas.Protocol;

/// <summary>Whether the automatic actions of an incident may start.</summary>
public enum HoldState
{
    /// <summary>They may.</summary>
    None = 0,

    /// <summary>Not yet: the master waits to see whether more nodes go silent.</summary>
    Pending = 1,

    /// <summary>Not until an operator releases them.</summary>
    Held = 2,
}

/// <summary>What the log says about the hold on one incident's automatic actions.</summary>
/// <param name="LiftedAt">The entry that ended the hold; null: there was none, or it stands.</param>
public readonly record struct ActionHold(HoldState State, LogIndex? LiftedAt = null)
{
    /// <summary>The open incidents that wait for an operator, oldest first.</summary>
    public static IEnumerable<Incident> HeldIn(ClusterState state) =>
        state
            .Open.Values.SelectMany(static ids => ids)
            .Select(id => state.Incidents[id])
            .Where(static incident => incident.IsHeld)
            .OrderBy(static incident => incident.Id);

    /// <summary>A hold that has been lifted never returns.</summary>
    internal ActionHold Lifted(LogIndex at) => State == HoldState.None ? this : new(HoldState.None, at);

    /// <summary>A snapshot keeps the entry for as long as it keeps the incident.</summary>
    internal static Incident Apply(Incident incident, LogIndex index, bool isHeld) =>
        !incident.IsOpen || incident.Hold.State == HoldState.None
            ? incident
            : incident with
            {
                Hold = isHeld ? new(HoldState.Held) : incident.Hold.Lifted(index),
                DependsOn = [.. incident.DependsOn, index],
            };
}
