using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Converts an entry's payload to its protobuf message.</summary>
internal static class PayloadWriter
{
    public static V1.EntryPayload Write(EntryPayload payload)
    {
        var wire = Content(payload);
        wire.Ticket = payload is EntryPayload.Command { Ticket: { } ticket } ? CommandEntries.Write(ticket) : null;
        return wire;
    }

    private static V1.EntryPayload Content(EntryPayload payload) =>
        payload switch
        {
            EntryPayload.NoOp => new() { NoOp = new V1.NoOp() },
            EntryPayload.Bootstrapped bootstrapped => new() { Founded = Bootstrapped(bootstrapped) },
            EntryPayload.Joined joined => new()
            {
                Joined = new V1.Joined
                {
                    Node = (uint)joined.Node.Value,
                    Life = LogWriter.Write(joined.Boot),
                    DiskHigh = LogWriter.High(joined.Disk.Value),
                    DiskLow = LogWriter.Low(joined.Disk.Value),
                },
            },
            EntryPayload.Opened opened => new() { Opened = Opened(opened) },
            EntryPayload.Reported reported => new() { Reported = Reported(reported) },
            EntryPayload.Answered answered => new() { Answered = Answered(answered) },
            EntryPayload.Released released => new() { Released = Released(released) },
            EntryPayload.Batch batch => new() { Batch = new() { Parts = { batch.Parts.Select(Content) } } },
            EntryPayload.SilenceSeen seen => new() { SilenceSeen = SilenceContacts.Write(seen) },
            EntryPayload.FellSilent silent => new()
            {
                FellSilent = new V1.FellSilent
                {
                    Incident = (ulong)silent.Incident.Index.Value,
                    Life = LogWriter.Write(silent.Boot),
                },
            },
            EntryPayload.Closed closed => new()
            {
                Closed = new V1.Closed
                {
                    Incident = (ulong)closed.Incident.Index.Value,
                    Reason = (V1.CloseReason)closed.Reason,
                    Request = closed.Request,
                    By = FreeText.Clip(closed.By),
                    Why = FreeText.Clip(closed.Why),
                },
            },
            EntryPayload.HandlerDeclared declared => new()
            {
                HandlerDeclared = new V1.HandlerDeclared { Handler = LogWriter.Write(declared.Handler) },
            },
            EntryPayload.HandlerDropped dropped => new()
            {
                HandlerDropped = new V1.HandlerDropped
                {
                    Name = dropped.Name,
                    Warrant = dropped.Audit is { } by ? Write(by) : null,
                },
            },
            EntryPayload.GroupChanged changed => new() { GroupChanged = GroupChanged(changed) },
            EntryPayload.DiskLost lost => new()
            {
                DiskLost = new V1.DiskLost
                {
                    Node = (uint)lost.Node.Value,
                    OldHigh = LogWriter.High(lost.Old.Value),
                    OldLow = LogWriter.Low(lost.Old.Value),
                    NewHigh = LogWriter.High(lost.New.Value),
                    NewLow = LogWriter.Low(lost.New.Value),
                },
            },
            EntryPayload.StopPlanned stop => new()
            {
                StopPlanned = new V1.StopPlanned
                {
                    Node = (uint)stop.Node.Value,
                    Life = LogWriter.Write(stop.Boot),
                    IsOff = stop.IsOff,
                    Warrant = Write(stop.Audit),
                },
            },
            EntryPayload.HandoverAsked asked => new() { HandoverAsked = HandoverAsked(asked) },
            EntryPayload.Recovered recovered => new() { Recovered = Recovered(recovered) },
            EntryPayload.LedgerLost lost => new()
            {
                LedgerLost = new() { Warrant = lost.Audit is { } by ? Write(by) : null },
            },
            EntryPayload.LedgerLossAccepted accepted => new()
            {
                LedgerLossAccepted = new() { Warrant = Write(accepted.Audit) },
            },
            EntryPayload.TopologyChanged changed => new()
            {
                MapChanged = TopologyChanges.Write(changed, Write(changed.Audit)),
            },
            EntryPayload.Notified notified => new() { Notified = NotificationEntries.Write(notified) },
            EntryPayload.ChannelDeclared declared => new() { ChannelDeclared = NotificationEntries.Write(declared) },
            EntryPayload.Revoked revoked => new()
            {
                Revoked = new V1.Revoked
                {
                    Serials = { revoked.Serials },
                    Warrant = revoked.Audit is { } by ? Write(by) : null,
                },
            },
            EntryPayload.SessionEnded end => new() { SessionEnded = RevocationEntries.Write(end) },
            EntryPayload.Muted muted => new() { Muted = NotificationEntries.Write(muted, Write(muted.Audit)) },
            EntryPayload.FeatureLevelRaised raised => new()
            {
                FeatureLevelRaised = new V1.FeatureLevelRaised { Level = (uint)raised.Level },
            },
            EntryPayload.AgentRegistered agent => new() { AgentRegistered = AgentEntries.Write(agent) },
            EntryPayload.AgentJoinRequested join => new() { AgentJoinRequested = AgentEntries.Write(join) },
            EntryPayload.JoinRefused refused => new() { JoinRefused = JoinEntries.Write(refused) },
            EntryPayload.AgentsRemoved removed => new()
            {
                AgentsRemoved = AgentEntries.Write(removed, Write(removed.Audit)),
            },
            EntryPayload.NodesLabelled labelled => new()
            {
                NodesLabelled = AgentEntries.Write(labelled, Write(labelled.Audit)),
            },
            EntryPayload.NodesDeclared declared => new()
            {
                NodesDeclared = InventoryEntries.Write(declared, Write(declared.Audit)),
            },
            EntryPayload.ConditionChanged change => new() { ConditionChanged = ConditionEntries.Write(change) },
            EntryPayload.OrderRequested request => new()
            {
                OrderRequested = new()
                {
                    Order = OrderEntries.Write(request.Order, Write(request.Order.Audit)),
                    After = (ulong)request.After.Value,
                },
            },
            EntryPayload.Ordered ordered => new()
            {
                Ordered = new()
                {
                    Order = OrderEntries.Write(ordered.Order, Write(ordered.Order.Audit)),
                    Refusal = (V1.OrderRefusal)ordered.Refusal,
                    Quarantined = { ordered.Quarantined.Select(static node => (uint)node.Value) },
                },
            },
            EntryPayload.CommandFinished finished => new() { CommandFinished = CommandEntries.Write(finished) },
            EntryPayload.OrderDone => new() { OrderDone = new() },
            EntryPayload.Noted noted => new() { Noted = OutageEntries.Write(noted) },
            EntryPayload.SchedulerSeen seen => new() { SchedulerSeen = OutageEntries.Write(seen) },
            EntryPayload.ConditionRequested request => new() { ConditionRequested = ConditionEntries.Write(request) },
            EntryPayload.AccessChecked tested => new() { AccessChecked = AccessEntries.Write(tested) },
            EntryPayload.BootDescribed described => new() { BootDescribed = BootEntries.Write(described) },
            EntryPayload.Attached attached => new() { Attached = AttachmentEntries.Write(attached) },
            EntryPayload.HoldDecided hold => new()
            {
                HoldDecided = new V1.HoldDecided
                {
                    Incidents = { hold.Incidents.Select(static id => (ulong)id.Index.Value) },
                    Held = hold.IsHeld,
                    Warrant = hold.Audit is { } audit ? Write(audit) : null,
                },
            },
            EntryPayload.Audited audited => new()
            {
                Audited = new V1.Audited
                {
                    Action = audited.Action,
                    Node = (uint)audited.Node.Value,
                    Detail = audited.Detail,
                    MoreNodes = { audited.MoreNodes.Select(static node => (uint)node.Value) },
                    Warrant = Write(audited.Audit),
                },
            },
            EntryPayload.Unmuted unmuted => new()
            {
                Unmuted = new V1.Unmuted
                {
                    Mute = (ulong)unmuted.Mute.Value,
                    Warrant = Write(unmuted.Audit),
                    Nodes = { unmuted.Nodes.Select(static node => (uint)node.Value) },
                },
            },

            // EntryCodec writes the stored bytes of an unknown entry, and never calls this for one.
            EntryPayload.Unknown => throw new UnreachableException(payload.GetType().Name),
        };

    private static V1.HandoverAsked HandoverAsked(EntryPayload.HandoverAsked asked)
    {
        var wire = new V1.HandoverAsked { Warrant = Write(asked.Audit) };
        if (asked.To is { } to)
        {
            wire.To = (uint)to.Value;
        }

        return wire;
    }

    private static V1.Recovered Recovered(EntryPayload.Recovered recovered)
    {
        var wire = new V1.Recovered
        {
            Epoch = (ulong)recovered.Epoch,
            BaseTerm = (ulong)recovered.BaseTerm.Value,
            Survivor = LogWriter.Write(recovered.Survivor),
            Warrant = Write(recovered.Audit),
            IsRestore = recovered.IsRestore,
        };
        foreach (var voter in recovered.Lost.AsSpan())
        {
            wire.Lost.Add(LogWriter.Write(voter));
        }

        return wire;
    }

    private static V1.Warrant Write(AuditDetails audit) =>
        new()
        {
            By = FreeText.Clip(audit.By),
            Why = FreeText.Clip(audit.Why),
            UnixMs = (ulong)Math.Max(0, audit.UnixMs),
        };

    private static V1.Founded Bootstrapped(EntryPayload.Bootstrapped bootstrapped)
    {
        var wire = new V1.Founded
        {
            ClusterHigh = LogWriter.High(bootstrapped.Cluster.Value),
            ClusterLow = LogWriter.Low(bootstrapped.Cluster.Value),
            Warrant = bootstrapped.Audit is { } audit ? Write(audit) : null,
            StartsEmpty = bootstrapped.StartsEmpty,
        };
        foreach (var voter in bootstrapped.Voters.AsSpan())
        {
            wire.Voters.Add(LogWriter.Write(voter));
        }

        return wire;
    }

    private static V1.GroupChanged GroupChanged(EntryPayload.GroupChanged changed)
    {
        var wire = new V1.GroupChanged
        {
            Changed = LogWriter.Write(changed.Changed),
            Cause = (V1.GroupCause)changed.Cause,
            Incident = (ulong)(changed.Incident?.Index.Value ?? 0),
        };
        foreach (var voter in changed.Voters.AsSpan())
        {
            wire.Voters.Add(LogWriter.Write(voter));
        }

        return wire;
    }

    private static V1.Opened Opened(EntryPayload.Opened opened)
    {
        var wire = new V1.Opened
        {
            Victim = (uint)opened.Victim.Value,
            Life = LogWriter.Write(opened.Boot),
            Claim = (uint)opened.SurvivedIncidents,
            Kind = (V1.EventKind)opened.Kind,
            Words = opened.Report is { } report ? LogWriter.Write(report) : null,
            AgeMs = LogWriter.Duration(opened.AgeMs),
            FoundAtBoot = opened.IsFoundAtBoot,
            AwaitsHoldDecision = opened.AwaitsHoldDecision,
            Condition = ConditionEntries.Write(opened.Condition),
            Order = (ulong)opened.Order.Value,
        };
        if (opened.LeftMs is { } leftMs)
        {
            wire.LeftMs = LogWriter.Duration(leftMs);
        }

        foreach (var handler in opened.Handlers.AsSpan())
        {
            wire.Handlers.Add(LogWriter.Write(handler));
        }

        return wire;
    }

    private static V1.Reported Reported(EntryPayload.Reported reported)
    {
        var wire = new V1.Reported
        {
            Incident = (ulong)reported.Incident.Index.Value,
            Words = LogWriter.Write(reported.Report),
            AgeMs = LogWriter.Duration(reported.AgeMs),
        };
        if (reported.LeftMs is { } leftMs)
        {
            wire.LeftMs = LogWriter.Duration(leftMs);
        }

        return wire;
    }

    private static V1.Answered Answered(EntryPayload.Answered answered)
    {
        var wire = new V1.Answered
        {
            Incident = (ulong)answered.Incident.Index.Value,
            Verdict = (V1.Verdict)answered.Verdict,
            Result = answered.Result,
        };
        foreach (var result in answered.Results.AsSpan())
        {
            wire.Results.Add(LogWriter.Write(result));
        }

        return wire;
    }

    private static V1.Released Released(EntryPayload.Released released)
    {
        var wire = new V1.Released
        {
            Incident = (ulong)released.Incident.Index.Value,
            Report = LogWriter.Write(released.Report),
            Verdict = (V1.Verdict)released.Verdict,
            Outcome = (V1.ReleaseOutcome)released.Outcome,
        };
        if (released.LeftMs is { } leftMs)
        {
            wire.LeftMs = LogWriter.Duration(leftMs);
        }

        return wire;
    }
}
