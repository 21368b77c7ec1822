using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Attachments;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Node;

/// <summary>The only place that turns the core's diagnostic events into log lines. It replaces node ids with names.</summary>
internal sealed class DiagnosticLog(ILogger log, CurrentTopology currentTopology)
{
    /// <summary>Must be called only on the loop's thread.</summary>
    public void Write(DiagnosticEvent diagnostic)
    {
        switch (diagnostic)
        {
            case DiagnosticEvent.LinkUp up:
                log.LinkUp(Name(up.Link.Peer), up.Link.Die.Value);
                break;
            case DiagnosticEvent.LinkDown down:
                log.LinkDown(Name(down.Link.Peer), down.Link.Die.Value, down.Loss);
                break;
            case DiagnosticEvent.LinkSuspect suspect:
                log.LinkSuspect(
                    Name(suspect.Link.Peer),
                    suspect.Link.Die.Value,
                    (long)suspect.Waited.TotalMilliseconds
                );
                break;
            case DiagnosticEvent.LinkRecovered sound:
                log.LinkSound(Name(sound.Link.Peer), sound.Link.Die.Value);
                break;
            case DiagnosticEvent.PeerRefused refused:
                log.PeerRefused(Name(refused.Link.Peer), refused.Link.Die.Value, Named(refused.Reason));
                break;
            case DiagnosticEvent.RefusedByPeer refused:
                log.RefusedByPeer(Name(refused.Link.Peer), refused.Link.Die.Value, Named(refused.Reason));
                break;
            case DiagnosticEvent.RoleChanged role:
                log.RoleChanged(role.Role, role.Term.Value);
                break;
            case DiagnosticEvent.MasterChanged master:
                log.MasterChanged(master.Master is { } node ? Name(node) : "unknown", master.Term.Value);
                break;
            case DiagnosticEvent.HandingOver handover:
                log.HandingOver(
                    handover.Reason == HandoverReason.DiskStalled ? LogLevel.Warning : LogLevel.Information,
                    Name(handover.To),
                    Explain(handover.Reason)
                );
                break;
            case DiagnosticEvent.FirstStartWaits waits:
                log.FirstStartWaits(Named(waits.Reason));
                break;
            case DiagnosticEvent.ClusterBootstrapped bootstrapped:
                log.ClusterBootstrapped(bootstrapped.Cluster);
                break;
            case DiagnosticEvent.ClusterAdopted adopted:
                log.ClusterAdopted(adopted.Cluster);
                break;
            case DiagnosticEvent.GroupChanging changing:
                log.GroupChanging(Name(changing.Change.Changed.Node), Step(changing.Change), Cause(changing.Change));
                break;
            case DiagnosticEvent.GroupChanged changed:
                log.GroupChanged(
                    string.Join(", ", changed.Change.Voters.Select(voter => Name(voter.Node))),
                    Name(changed.Change.Changed.Node),
                    Step(changed.Change),
                    Cause(changed.Change)
                );
                break;
            case DiagnosticEvent.GroupChangeWaits waits:
                log.GroupChangeWaits(Name(waits.Node), Named(waits.Reason));
                break;
            case DiagnosticEvent.DiskWentBack back:
                log.DiskWentBack(Name(back.Node), back.Known.Value, back.Reported.Value);
                break;
            case DiagnosticEvent.RecoveryLearned learned:
                log.RecoveryLearned(learned.Mark.Epoch, Name(learned.Mark.Survivor.Node));
                break;
            case DiagnosticEvent.Retired retired:
                log.Retired(Named(retired.Reason));
                break;
            case DiagnosticEvent.TopologyTaken taken:
                log.TopologyTaken(taken.Version, taken.Digest[..12], taken.NodeCount);
                break;
            case DiagnosticEvent.TopologyUnreadable unreadable:
                log.TopologyUnreadable(unreadable.Version, unreadable.Problem);
                break;
            case DiagnosticEvent.ReportRaised raised:
                log.ReportRaised(raised.Report.Kind, About(raised.Report), raised.Report.Id, Left(raised.LeftMs));
                break;
            case DiagnosticEvent.CopySwallowed copy:
                log.CopySwallowed(copy.Report);
                break;
            case DiagnosticEvent.ReportReceived received:
                log.ReportReceived(received.Report.Kind, Name(received.Witness), received.Report);
                break;
            case DiagnosticEvent.UnknownVictim unknown:
                log.UnknownVictim(unknown.Report, unknown.Address);
                break;
            case DiagnosticEvent.AnswerSent answer:
                log.AnswerSent(
                    answer.Verdict,
                    Name(answer.Report.Witness),
                    answer.Report,
                    answer.Incident?.Index.Value ?? 0
                );
                break;
            case DiagnosticEvent.ReleaseDone release:
                log.ReleaseDone(release.Outcome, release.Verdict, release.Report, Left(release.LeftMs));
                break;
            case DiagnosticEvent.WindowEnded ended:
                log.WindowEnded(ended.Report);
                break;
            case DiagnosticEvent.OutboxShed shed:
                // Errors are not rate-limited, and non-fatal events can be shed in floods, so those are only warnings.
                log.OutboxShed(shed.Report.Kind.IsOnlyNoted() ? LogLevel.Warning : LogLevel.Error, shed.Report);
                break;
            case DiagnosticEvent.StorageStalled stalled:
                log.StorageStalled(stalled.Reason);
                break;
            case DiagnosticEvent.StorageResumed:
                log.StorageResumed();
                break;
            case DiagnosticEvent.Paused paused:
                log.Paused((long)paused.For.TotalMilliseconds);
                break;
            case DiagnosticEvent.Starved starved:
                log.Starved((long)starved.For.TotalMilliseconds);
                break;
            case DiagnosticEvent.NodeSuspected suspected:
                log.NodeSuspected(
                    Name(suspected.Node),
                    (long)suspected.For.TotalMilliseconds,
                    suspected.Through.Count == 0 ? "no other node" : string.Join(", ", suspected.Through.Select(Name))
                );
                break;
            case DiagnosticEvent.SuspicionRefuted refuted:
                log.SuspicionRefuted(Name(refuted.Node), refuted.Through is { } peer ? $" through {Name(peer)}" : "");
                break;
            case DiagnosticEvent.HealthChanged health:
                log.HealthChanged(Name(health.Node), health.Health);
                break;
            case DiagnosticEvent.StoreProblem { Problem: { } problem }:
                log.EtcdUnavailable(problem);
                break;
            case DiagnosticEvent.StoreProblem:
                log.EtcdAvailable();
                break;
            case DiagnosticEvent.HandlersUnannounced unreported:
                log.HandlersUnannounced(unreported.Announced, unreported.Others);
                break;
            case DiagnosticEvent.DecisionStale stale:
                log.DecisionStale(Named(stale.What));
                break;
            case DiagnosticEvent.FrameDropped:
                break;
            case DiagnosticEvent.EntryCommitted committed:
                WriteEntry(committed.Entry);
                break;
            case DiagnosticEvent.IncidentClosed { Reason: CloseReason.Noted }:
                // Such an incident closes as it opens, and the opening is already logged.
                break;
            case DiagnosticEvent.IncidentClosed closed:
                log.IncidentClosed(closed.Incident.Index.Value, closed.Reason, closed.By);
                break;
            default:
                throw new InvalidOperationException($"no log line for {diagnostic.GetType().Name}");
        }
    }

    private void WriteEntry(Entry entry)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Joined joined:
                log.NodeJoined(Name(joined.Node), joined.Boot.Id, joined.Boot.Counter, entry.Index.Value);
                break;
            case EntryPayload.AgentRegistered agent:
                log.AgentRegistered(agent.Name, string.Join(", ", agent.Addresses), agent.Token, entry.Index.Value);
                break;
            case EntryPayload.AgentsRemoved removed:
                log.AgentsRemoved(removed.Audit.By, AuditNodes.Of(removed, Name), removed.Audit.Why, entry.Index.Value);
                break;
            case EntryPayload.NodesDeclared added:
                log.NodesDeclared(added.Audit.By, AuditNodes.Of(added, Name), added.Audit.Why, entry.Index.Value);
                break;
            case EntryPayload.Ordered { IsChange: true, Order: Order.Annotate note }:
                log.Triaged(note.Audit.By, TriageView.Sentence(note), entry.Index.Value);
                break;
            case EntryPayload.Ordered { IsChange: true, Order: Order.ChangeIssue issue }:
                log.Triaged(issue.Audit.By, TriageView.Sentence(issue), entry.Index.Value);
                break;
            case EntryPayload.Ordered { IsChange: true, Order: Order.Label order }:
                log.NodesLabelled(
                    order.Audit.By,
                    AuditNodes.Of(entry.Payload, Name),
                    AuditNodes.ActionOf(order).Detail,
                    order.Audit.Why,
                    entry.Index.Value
                );
                break;
            case EntryPayload.NodesLabelled { Order.Value: 0 } labelled:
                log.NodesLabelled(
                    labelled.Audit.By,
                    AuditNodes.Of(labelled, Name),
                    AuditNodes.Labels(labelled),
                    labelled.Audit.Why,
                    entry.Index.Value
                );
                break;
            case EntryPayload.Opened opened:
                log.IncidentOpened(entry.Index.Value, opened.Kind, Name(opened.Victim), entry.Term.Value);
                break;
            case EntryPayload.Answered answered:
                log.IncidentAnswered(answered.Incident.Index.Value, answered.Verdict, answered.Result);
                break;
            case EntryPayload.Released released:
                log.IncidentReleased(
                    released.Incident.Index.Value,
                    released.Outcome,
                    Name(released.Report.Witness),
                    Left(released.LeftMs)
                );
                break;
            case EntryPayload.Bootstrapped { Audit: { } audit } bootstrapped:
                log.BootstrappedWithout(audit.By, string.Join(", ", bootstrapped.Missing().Select(Name)), audit.Why);
                break;
            case EntryPayload.Recovered recovered:
                log.Recovered(
                    recovered.Epoch,
                    recovered.Audit.By,
                    Name(recovered.Survivor.Node),
                    string.Join(", ", recovered.Lost.Select(voter => Name(voter.Node))),
                    recovered.Audit.Why,
                    entry.Index.Value
                );
                break;
            case EntryPayload.HandoverAsked asked:
                log.TransferAsked(
                    asked.Audit.By,
                    asked.To is { } to ? Name(to) : "another voter",
                    asked.Audit.Why,
                    entry.Index.Value
                );
                break;
            case EntryPayload.StopPlanned stop:
                log.DrainAsked(
                    stop.Audit.By,
                    Name(stop.Node),
                    stop.IsOff ? "return to service" : "be drained",
                    stop.Audit.Why,
                    entry.Index.Value
                );
                break;
            case EntryPayload.Notified { Stage: NotificationStage.Started }:
                // Only the outcome of a notification is logged.
                break;
            case EntryPayload.Notified { Stage: NotificationStage.Failed or NotificationStage.Unknown } lost:
                log.NotificationFailed(
                    lost.Incident.Index.Value,
                    lost.Moment,
                    lost.Channel,
                    lost.Stage,
                    lost.Attempt,
                    Name(lost.By),
                    lost.Detail
                );
                break;
            case EntryPayload.Notified announced:
                log.NotificationRecorded(
                    announced.Incident.Index.Value,
                    announced.Moment,
                    announced.Channel,
                    announced.Stage,
                    announced.Attempt,
                    Name(announced.By),
                    announced.Detail
                );
                break;
            case EntryPayload.ChannelDeclared { Topics: null } declared:
                log.ChannelDeclared(declared.Name, entry.Index.Value);
                break;
            case EntryPayload.Muted muted:
                log.MuteAsked(
                    muted.Audit.By,
                    muted.Node is null ? "all nodes" : AuditNodes.Of(muted, Name),
                    DateTimeOffset.FromUnixTimeMilliseconds(muted.UntilUnixMs),
                    muted.Audit.Why,
                    entry.Index.Value
                );
                break;
            case EntryPayload.Attached { Attachment: var added } attached
                when attached.Replaces == default || added.State != AttachmentStates.Incomplete:
                log.AttachmentAdded(attached.Incident, added.Type, added.Source, added.Summary);
                break;
            case EntryPayload.Audited audited:
                log.ActionAudited(
                    audited.Audit.By,
                    audited.Action,
                    audited.Detail,
                    AuditNodes.Of(audited, Name),
                    entry.Index.Value
                );
                break;
            case EntryPayload.Ordered { IsChange: true, Order: not Order.Remove } ordered:
                var (action, detail) = AuditNodes.ActionOf(ordered.Order);
                log.ActionAudited(
                    ordered.Order.Audit.By,
                    action,
                    detail,
                    ordered.Order is Order.Revoke ? "all servers" : AuditNodes.Of(ordered, Name),
                    entry.Index.Value
                );
                break;
            case EntryPayload.FeatureLevelRaised raised:
                log.FeatureLevelRaised(raised.Level, entry.Index.Value);
                break;
            case EntryPayload.HoldDecided { IsHeld: true } hold:
                log.ActionsHeld(string.Join(", ", hold.Incidents), entry.Index.Value);
                break;
            case EntryPayload.HoldDecided { Audit: { } audit } release:
                log.ActionsReleased(audit.By, string.Join(", ", release.Incidents), audit.Why, entry.Index.Value);
                break;
            case EntryPayload.Unmuted unmuted:
                var ended = unmuted.Nodes.Count == 0 ? "all its nodes" : AuditNodes.Of(unmuted, Name);
                log.UnmuteAsked(unmuted.Audit.By, unmuted.Mute.Value, ended, unmuted.Audit.Why, entry.Index.Value);
                break;
            default:
                break;
        }
    }

    private static string Left(long? ofTheWindowMs) =>
        ofTheWindowMs is { } ms ? $"{ms} ms of the window are left" : "no ack is awaited";

    private static string Step(EntryPayload.GroupChanged change) => change.IsAddition ? "added" : "removed";

    private static string Cause(EntryPayload.GroupChanged change) =>
        change.Cause switch
        {
            GroupCause.Seated => "caught up with the log",
            GroupCause.Died => "node failed",
            GroupCause.DiskLost => "data directory lost or rolled back",
            GroupCause.Stopped => "requested by an operator",
            GroupCause.NonVoter => "diskless or configured not to vote",
            GroupCause.Undone => "previous change reverted",
            _ => change.Cause.ToString(),
        };

    private static string Explain(HandoverReason reason) =>
        reason switch
        {
            HandoverReason.Requested => "a transfer was requested",
            HandoverReason.GoingDown => "this node is reported to be going down",
            HandoverReason.LeavingVoters => "this node has to leave the voters",
            HandoverReason.DiskStalled => "this node's disk has stalled",
            HandoverReason.CutOff => "this node is cut off from most of the others",
            _ => reason.ToString(),
        };

    private string Name(NodeId node) => currentTopology.Name(node);

    private string Named(string reason) => LogNodeNames.InText(reason, currentTopology.Name);

    private string About(EventReport report)
    {
        if (report.VictimNode is { } node)
        {
            return Name(node);
        }

        if (report.VictimEid is { } eid)
        {
            return currentTopology.Topology.FindDie(eid) is { } die ? die.Node.Name : eid.ToString();
        }

        return report.VictimCna is { } cna
            ? currentTopology.Topology.FindNode(cna)?.Name ?? $"CNA {cna}"
            : "an unknown node";
    }
}
