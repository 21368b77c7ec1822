namespace ClusterRas.Protocol;

/// <summary>An upper bound on an entry's encoded size, for batching. The core cannot encode entries, so the codec's tests check the
/// bound.</summary>
public static class EntrySize
{
    /// <summary>The limit for all entries of one message: a link's 4 MiB, less room for the message's other fields.</summary>
    public const int BatchBytesMax = (4 * 1024 * 1024) - 4096;

    // The allowance that every entry gets for its fields of bounded size, such as numbers, ids, two free texts, or a few bytes for each
    // member. A batch with the maximum number of such plain entries still fits in a message.
    private const int PlainBytes = 4000;

    // The allowance for one list item: a name or digest, and a few numbers.
    private const int ItemBytes = 128;
    private const int NumberBytes = 10;
    private const int CharacterBytes = 3;

    /// <summary>The entries are no larger than 32 plain ones, so a new leader can send them on every rail without delaying other
    /// traffic.</summary>
    public static bool AreSmall(EquatableArray<Entry> entries) =>
        entries.Sum(static entry => (long)BytesAtMost(entry.Payload)) <= 32 * PlainBytes;

    public static int BytesAtMost(EntryPayload payload) =>
        PlainBytes
        + payload switch
        {
            EntryPayload.Opened opened => BytesOf(opened.Report?.Detail) + (opened.Handlers.Count * ItemBytes),
            EntryPayload.Reported reported => BytesOf(reported.Report.Detail),
            EntryPayload.Answered answered => answered.Results.Sum(static result =>
                ItemBytes + (result.Message.Length * CharacterBytes)
            ),
            EntryPayload.TopologyChanged change => (change.Text.Length * CharacterBytes)
                + ((change.Ancestors.Count + change.Former.Count) * ItemBytes),
            EntryPayload.Bootstrapped bootstrapped => bootstrapped.Voters.Count * ItemBytes,
            EntryPayload.Recovered recovered => recovered.Lost.Count * ItemBytes,
            EntryPayload.Audited audited => ((audited.Action.Length + audited.Detail.Length) * CharacterBytes)
                + (audited.MoreNodes.Count * NumberBytes),
            EntryPayload.Attached attached => BytesOf(attached.Attachment),
            EntryPayload.JoinRefused refused => refused.Refusal.Reason.Length * CharacterBytes,
            EntryPayload.HoldDecided hold => hold.Incidents.Count * NumberBytes,
            EntryPayload.Batch batch => batch.Parts.Sum(BytesAtMost),
            EntryPayload.Muted muted => muted.MoreNodes.Count * NumberBytes,
            EntryPayload.Unmuted unmuted => unmuted.Nodes.Count * NumberBytes,
            EntryPayload.AgentsRemoved removed => removed.Nodes.Count * NumberBytes,
            EntryPayload.NodesLabelled labelled => (labelled.Nodes.Count * NumberBytes)
                + (labelled.Labels.Count * 2 * ItemBytes),
            EntryPayload.NodesDeclared declared => declared.Nodes.Sum(static node => node.BytesAtMost),
            EntryPayload.Ordered ordered => BytesOf(ordered.Order) + (ordered.Quarantined.Count * NumberBytes),
            EntryPayload.OrderRequested request => BytesOf(request.Order),
            EntryPayload.SchedulerSeen { State: var seen } => (
                seen.State.Length + seen.Detail.Length + seen.Command.Length
            ) * CharacterBytes,
            EntryPayload.Unknown unknown => unknown.Bytes.Count,

            // These always fit in PlainBytes.
            EntryPayload.NoOp
            or EntryPayload.Joined
            or EntryPayload.Released
            or EntryPayload.FellSilent
            or EntryPayload.SilenceSeen
            or EntryPayload.Closed
            or EntryPayload.GroupChanged
            or EntryPayload.DiskLost
            or EntryPayload.StopPlanned
            or EntryPayload.HandoverAsked
            or EntryPayload.LedgerLost
            or EntryPayload.LedgerLossAccepted
            or EntryPayload.HandlerDeclared
            or EntryPayload.HandlerDropped
            or EntryPayload.ChannelDeclared
            or EntryPayload.Notified
            or EntryPayload.FeatureLevelRaised
            or EntryPayload.Revoked
            or EntryPayload.SessionEnded
            or EntryPayload.BootDescribed
            or EntryPayload.AccessChecked
            or EntryPayload.AgentRegistered
            or EntryPayload.AgentJoinRequested
            or EntryPayload.ConditionChanged
            or EntryPayload.ConditionRequested
            or EntryPayload.CommandFinished
            or EntryPayload.Noted
            or EntryPayload.OrderDone => 0,
        };

    private static int BytesOf(Order order) =>
        (order.Nodes.Count * NumberBytes)
        + order.Notes.Sum(static note => ItemBytes + (note.Text.Length * CharacterBytes))
        + order switch
        {
            Order.Quarantine quarantine => quarantine.Reason.Length * CharacterBytes,
            Order.Clear clear => (clear.Type.Length + clear.Subject.Length) * CharacterBytes,
            Order.Label label => ((2 * label.Added.Count) + label.RemovedKeys.Count) * ItemBytes,
            Order.Approve approve => (approve.Obstacle.Length * CharacterBytes)
                + approve.Joins.Sum(static join =>
                    ItemBytes + ((join.Name.Length + join.Source.Length) * CharacterBytes)
                ),
            Order.Revoke revoke => revoke.Subject.Length * CharacterBytes,
            Order.Annotate note => note.Owner.Length * CharacterBytes,
            Order.AnnotateOutages notes => notes.Owner.Length * CharacterBytes,
            Order.ChangeIssue { Issue: var issue } change => ItemBytes
                + (((issue?.Note.Length ?? 0) + (issue?.Link.Length ?? 0)) * CharacterBytes)
                + (change.Transitions.Count * NumberBytes),
            Order.Release or Order.Remove => 0,
        };

    private static int BytesOf(Attachment attachment) =>
        (attachment.Task is { } task ? (task.Command.Length + task.Cgroup.Length) * CharacterBytes : 0)
        + BytesOf(attachment.Casualties)
        + BytesOf(attachment.OnNode);

    private static int BytesOf(Casualties? jobs) => jobs is null ? 0 : jobs.Listed.Sum(BytesOf) + BytesOf(jobs.Running);

    private static int BytesOf(Workload? one) =>
        one is null
            ? 0
            : ItemBytes
                + (2 * NumberBytes)
                + (
                    (one.Id.Length + one.Name.Length + one.Owner.Length + one.Title.Length + one.CgroupId.Length)
                    * CharacterBytes
                );

    private static int BytesOf(EventDetail? detail) =>
        detail switch
        {
            EventDetail.OutOfMemory memory => memory.NumaNodes.Count * NumberBytes,
            EventDetail.Text text => text.Value.Length * CharacterBytes,
            EventDetail.Unknown unknown => unknown.Bytes.Count,
            _ => 0,
        };
}
