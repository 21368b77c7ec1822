namespace ClusterRas.Protocol;

/// <summary>Whether the automatic actions of an incident may start.</summary>
public enum HoldState
{
    /// <summary>The actions may start.</summary>
    None = 0,

    /// <summary>Not yet: the master waits to see whether more nodes go silent.</summary>
    Pending = 1,

    /// <summary>Not until an operator releases them.</summary>
    Held = 2,
}

/// <summary>The hold on one incident's automatic actions (H6). It keeps handlers from acting on many nodes that become unresponsive
/// together.</summary>
/// <param name="LiftedAt">The entry that ended the hold; null if there was no hold, or it is still in force.</param>
public readonly record struct ActionHold(HoldState State, LogIndex? LiftedAt = null)
{
    /// <summary>The open incidents that wait for an operator, oldest first.</summary>
    public static IEnumerable<Incident> HeldIn(ClusterState state) =>
        state
            .Open.Values.SelectMany(static ids => ids)
            .Select(id => state.Incidents[id])
            .Where(static incident => incident.IsHeld)
            .OrderBy(static incident => incident.Id);

    /// <summary>Ends the hold, if any, for good: <see cref="Apply"/> ignores an incident without a hold.</summary>
    internal ActionHold Lifted(LogIndex at) => State == HoldState.None ? this : new(HoldState.None, at);

    /// <summary>Applies a hold decision, and adds its entry to those that a snapshot keeps with the incident.</summary>
    internal static Incident Apply(Incident incident, LogIndex index, bool isHeld) =>
        !incident.IsOpen || incident.Hold.State == HoldState.None
            ? incident
            : incident with
            {
                Hold = isHeld ? new(HoldState.Held) : incident.Hold.Lifted(index),
                DependsOn = [.. incident.DependsOn, index],
            };
}
