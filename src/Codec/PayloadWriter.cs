using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>What an entry says, as a generated message.</summary>
internal static class PayloadWriter
{
    public static V1.EntryPayload Write(EntryPayload payload) =>
        payload switch
        {
            EntryPayload.NoOp => new() { NoOp = new V1.NoOp() },
            EntryPayload.Founded founded => new() { Founded = Founded(founded) },
            EntryPayload.Joined joined => new()
            {
                Joined = new V1.Joined
                {
                    Node = (uint)joined.Node.Value,
                    Life = LogWriter.Write(joined.Life),
                    DiskHigh = LogWriter.High(joined.Disk.Value),
                    DiskLow = LogWriter.Low(joined.Disk.Value),
                },
            },
            EntryPayload.Opened opened => new() { Opened = Opened(opened) },
            EntryPayload.Reported reported => new() { Reported = Reported(reported) },
            EntryPayload.Answered answered => new() { Answered = Answered(answered) },
            EntryPayload.Released released => new() { Released = Released(released) },
            EntryPayload.SilenceSeen seen => new() { SilenceSeen = SilenceSights.Write(seen) },
            EntryPayload.FellSilent silent => new()
            {
                FellSilent = new V1.FellSilent
                {
                    Incident = (ulong)silent.Incident.Index.Value,
                    Life = LogWriter.Write(silent.Life),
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
                    Warrant = dropped.Warrant is { } by ? Write(by) : null,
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
                    Life = LogWriter.Write(stop.Life),
                    IsOff = stop.IsOff,
                    Warrant = Write(stop.Warrant),
                },
            },
            EntryPayload.HandoverAsked asked => new() { HandoverAsked = HandoverAsked(asked) },
            EntryPayload.Recovered recovered => new() { Recovered = Recovered(recovered) },
            EntryPayload.LedgerLost lost => new()
            {
                LedgerLost = new() { Warrant = lost.Warrant is { } by ? Write(by) : null },
            },
            EntryPayload.LedgerLossAccepted accepted => new()
            {
                LedgerLossAccepted = new() { Warrant = Write(accepted.Warrant) },
            },
            EntryPayload.MapChanged changed => new() { MapChanged = MapChanges.Write(changed, Write(changed.Warrant)) },
            EntryPayload.Notified notified => new() { Notified = NoticeEntries.Write(notified) },
            EntryPayload.ChannelDeclared declared => new() { ChannelDeclared = NoticeEntries.Write(declared) },
            EntryPayload.Revoked revoked => new()
            {
                Revoked = new V1.Revoked
                {
                    Serials = { revoked.Serials },
                    Warrant = revoked.Warrant is { } by ? Write(by) : null,
                },
            },
            EntryPayload.SessionEnded end => new() { SessionEnded = RevocationEntries.Write(end) },
            EntryPayload.Muted muted => new() { Muted = NoticeEntries.Write(muted, Write(muted.Warrant)) },
            EntryPayload.FeatureLevelRaised raised => new()
            {
                FeatureLevelRaised = new V1.FeatureLevelRaised { Level = (uint)raised.Level },
            },
            EntryPayload.AgentRegistered agent => new() { AgentRegistered = AgentEntries.Write(agent) },
            EntryPayload.AgentJoinRequested join => new() { AgentJoinRequested = AgentEntries.Write(join) },
            EntryPayload.JoinRefused refused => new() { JoinRefused = JoinEntries.Write(refused) },
            EntryPayload.AgentsRemoved removed => new()
            {
                AgentsRemoved = AgentEntries.Write(removed, Write(removed.Warrant)),
            },
            EntryPayload.NodesLabelled labelled => new()
            {
                NodesLabelled = AgentEntries.Write(labelled, Write(labelled.Warrant)),
            },
            EntryPayload.NodesDeclared declared => new()
            {
                NodesDeclared = InventoryEntries.Write(declared, Write(declared.Warrant)),
            },
            EntryPayload.ConditionChanged change => new() { ConditionChanged = ConditionEntries.Write(change) },
            EntryPayload.OrderRequested request => new()
            {
                OrderRequested = new()
                {
                    Order = OrderEntries.Write(request.Order, Write(request.Order.Warrant)),
                    After = (ulong)request.After.Value,
                },
            },
            EntryPayload.Ordered ordered => new()
            {
                Ordered = new()
                {
                    Order = OrderEntries.Write(ordered.Order, Write(ordered.Order.Warrant)),
                    Refusal = (V1.OrderRefusal)ordered.Refusal,
                    Quarantined = { ordered.Quarantined.Select(static node => (uint)node.Value) },
                },
            },
            EntryPayload.OrderDone => new() { OrderDone = new() },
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
                    Warrant = hold.Warrant is { } warrant ? Write(warrant) : null,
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
                    Warrant = Write(audited.Warrant),
                },
            },
            EntryPayload.Unmuted unmuted => new()
            {
                Unmuted = new V1.Unmuted
                {
                    Mute = (ulong)unmuted.Mute.Value,
                    Warrant = Write(unmuted.Warrant),
                    Nodes = { unmuted.Nodes.Select(static node => (uint)node.Value) },
                },
            },
            _ => throw new UnreachableException(payload.GetType().Name),
        };

    private static V1.HandoverAsked HandoverAsked(EntryPayload.HandoverAsked asked)
    {
        var wire = new V1.HandoverAsked { Warrant = Write(asked.Warrant) };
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
            Warrant = Write(recovered.Warrant),
            IsRestore = recovered.IsRestore,
        };
        foreach (var voter in recovered.Lost.AsSpan())
        {
            wire.Lost.Add(LogWriter.Write(voter));
        }

        return wire;
    }

    private static V1.Warrant Write(Warrant warrant) =>
        new()
        {
            By = FreeText.Clip(warrant.By),
            Why = FreeText.Clip(warrant.Why),
            UnixMs = (ulong)Math.Max(0, warrant.UnixMs),
        };

    private static V1.Founded Founded(EntryPayload.Founded founded)
    {
        var wire = new V1.Founded
        {
            ClusterHigh = LogWriter.High(founded.Cluster.Value),
            ClusterLow = LogWriter.Low(founded.Cluster.Value),
            Warrant = founded.Warrant is { } warrant ? Write(warrant) : null,
            StartsEmpty = founded.StartsEmpty,
        };
        foreach (var voter in founded.Voters.AsSpan())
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
            Life = LogWriter.Write(opened.Life),
            Claim = (uint)opened.Claim,
            Kind = (V1.EventKind)opened.Kind,
            Words = opened.Words is { } words ? LogWriter.Write(words) : null,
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
            Words = LogWriter.Write(reported.Words),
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
