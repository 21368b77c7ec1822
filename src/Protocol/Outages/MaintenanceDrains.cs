using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Runs on the master. It gives the nodes of a maintenance window with <see cref="EntryPayload.Muted.Drains"/> a hold for as
/// long as the window covers them.</summary>
internal sealed class MaintenanceDrains(
    StateVersions states,
    ActiveTopology activeTopology,
    ConditionController conditions,
    Func<long?> nowUnixMs
)
{
    private const string SubjectPrefix = "maintenance ";

    private long reviewAtUnixMs;

    private ClusterState State => states.Appended;

    public static bool IsHold(Condition condition) =>
        condition.Type == Condition.Quarantine && condition.Subject.StartsWith(SubjectPrefix, StringComparison.Ordinal);

    public void OnCommitted(Entry entry)
    {
        if (entry.Payload is EntryPayload.NoOp or EntryPayload.Muted { Drains: true } or EntryPayload.Unmuted)
        {
            reviewAtUnixMs = 0;
        }
    }

    public void Review()
    {
        if (nowUnixMs() is not { } now || now < reviewAtUnixMs || conditions.IsBusy)
        {
            return;
        }

        // New holds come first, so that a window that is extended leaves no gap.
        var windows = State.NotificationRules.Active(now).Where(static one => one.Mute.Drains).ToList();
        var isDone =
            windows.TrueForAll(window => NodesOf(window.Mute).All(node => TryHold(window.Index, window.Mute, node)))
            && State
                .Conditions.Active.Where(hold => IsHold(hold.Condition) && !Lasts(hold, now))
                .All(hold => !conditions.IsBusy && conditions.Clear(hold, ""));
        if (isDone)
        {
            reviewAtUnixMs = windows.Min(static window => (long?)window.Mute.UntilUnixMs) ?? long.MaxValue;
        }
    }

    private IEnumerable<NodeId> NodesOf(EntryPayload.Muted window) =>
        window.Node is null
            ? activeTopology.Topology.Nodes.Select(static node => node.Id).Concat(State.Agents.Active.Keys)
            : window.AllNodes.Where(node => OrderRules.IsListed(State, activeTopology.Topology, node));

    private bool Lasts(ConditionRecord hold, long now) =>
        State.NotificationRules.Mutes.GetValueOrDefault(hold.Order) is { } window
        && window.UntilUnixMs > now
        && window.Includes(hold.Node);

    // A hold that an operator has released early is not set again.
    private bool TryHold(LogIndex index, EntryPayload.Muted window, NodeId node)
    {
        if (State.Conditions.HistoryOf(node).Any(hold => hold.Order == index))
        {
            return true;
        }

        var reason = $"by {window.Audit.By}: maintenance{(window.Audit.Why.Length > 0 ? $", {window.Audit.Why}" : "")}";
        System.Text.Unicode.Utf8.FromUtf16(reason, new byte[Condition.MaxTextBytes], out var length, out _);
        var hold = Condition.OfQuarantine(reason[..length]) with { Subject = $"{SubjectPrefix}{index.Value}" };
        return !conditions.IsBusy && conditions.Set(node, hold, index);
    }
}
