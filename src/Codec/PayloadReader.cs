using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Decodes an entry's payload. It never throws: invalid input is reported through the <see cref="FieldCheck"/>.</summary>
internal static class PayloadReader
{
    /// <summary>A payload of an unknown type is kept as bytes. A known type is refused unless its encoding is canonical.</summary>
    public static EntryPayload Read(ReadOnlySpan<byte> bytes, ref FieldCheck check) =>
        Read(bytes, ref check, out _, out _);

    /// <summary>Also reads the entry's time and skipped indexes. For an unknown type, those stay inside its bytes.</summary>
    public static Entry ReadEntry(LogIndex index, Term term, ReadOnlySpan<byte> bytes, ref FieldCheck check)
    {
        var payload = Read(bytes, ref check, out var unixMs, out var skipped);
        if (skipped != 0 && (skipped < 0 || skipped >= index.Value))
        {
            check.Refuse($"entry {index} skips {(ulong)skipped} indexes");
        }

        return new(index, term, payload) { UnixMs = unixMs, Skipped = skipped };
    }

    private static EntryPayload Read(ReadOnlySpan<byte> bytes, ref FieldCheck check, out long? unixMs, out long skipped)
    {
        (unixMs, skipped) = (null, 0);
        if (bytes.IsEmpty)
        {
            check.Refuse("payload is empty");
            return new EntryPayload.NoOp();
        }

        if (!ProtoBytes.TryParse(V1.EntryPayload.Parser, bytes, out var wire, out var reason))
        {
            check.Refuse(reason);
            return new EntryPayload.NoOp();
        }

        var payload = Known(wire, ref check);
        if (payload is null)
        {
            return new EntryPayload.Unknown(EquatableArray.Create(bytes));
        }

        if (payload is EntryPayload.Command command && wire.Ticket is { } ticket)
        {
            payload = command with { Ticket = CommandEntries.Read(ticket, ref check) };
        }

        if (wire.UnixMs > CodecLimits.UnixMsMax)
        {
            check.Refuse($"unix_ms is {wire.UnixMs}");
        }
        else if (wire.UnixMs > 0)
        {
            unixMs = (long)wire.UnixMs;
        }

        skipped = (long)wire.Skipped;

        // The hash chain covers these bytes, and a node that passes the entry on encodes it again, so both encodings must be identical.
        if (check.Refusal is null && !EntryCodec.EncodeDated(payload, unixMs, skipped).AsSpan().SequenceEqual(bytes))
        {
            check.Refuse($"{wire.PayloadCase} has unknown fields or a non-canonical encoding");
        }

        return payload;
    }

    private static EntryPayload? Known(V1.EntryPayload wire, ref FieldCheck check) =>
        wire.PayloadCase switch
        {
            V1.EntryPayload.PayloadOneofCase.NoOp => new EntryPayload.NoOp(),
            V1.EntryPayload.PayloadOneofCase.Founded => Bootstrapped(wire.Founded, ref check) with
            {
                StartsEmpty = wire.Founded.StartsEmpty,
            },
            V1.EntryPayload.PayloadOneofCase.Joined => new EntryPayload.Joined(
                check.Monitored(wire.Joined.HasNode, wire.Joined.Node, "node"),
                LogReader.Boot(wire.Joined.Life, ref check),
                LogReader.Disk(wire.Joined.DiskHigh, wire.Joined.DiskLow)
            ),
            V1.EntryPayload.PayloadOneofCase.Opened => Opened(wire.Opened, ref check),
            V1.EntryPayload.PayloadOneofCase.Reported => new EntryPayload.Reported(
                check.Incident(wire.Reported.Incident),
                LogReader.Report(wire.Reported.Words, ref check),
                check.DurationMs(wire.Reported.AgeMs, "age"),
                check.DurationMs(wire.Reported.HasLeftMs, wire.Reported.LeftMs, "left")
            ),
            V1.EntryPayload.PayloadOneofCase.Answered => new EntryPayload.Answered(
                check.Incident(wire.Answered.Incident),
                check.Verdict(wire.Answered.Verdict),
                wire.Answered.Result,
                LogReader.Results(wire.Answered.Results, ref check)
            ),
            V1.EntryPayload.PayloadOneofCase.Released => new EntryPayload.Released(
                check.Incident(wire.Released.Incident),
                LogReader.Id(wire.Released.Report, ref check),
                check.Verdict(wire.Released.Verdict),
                check.Outcome(wire.Released.Outcome),
                check.DurationMs(wire.Released.HasLeftMs, wire.Released.LeftMs, "left")
            ),
            V1.EntryPayload.PayloadOneofCase.FellSilent => new EntryPayload.FellSilent(
                check.Incident(wire.FellSilent.Incident),
                LogReader.Boot(wire.FellSilent.Life, ref check)
            ),
            V1.EntryPayload.PayloadOneofCase.SilenceSeen => SilenceContacts.Read(wire.SilenceSeen, ref check),
            V1.EntryPayload.PayloadOneofCase.Batch => Batch(wire.Batch, ref check),
            V1.EntryPayload.PayloadOneofCase.Closed => new EntryPayload.Closed(
                check.Incident(wire.Closed.Incident),
                check.CloseReason(wire.Closed.Reason),
                check.Text(wire.Closed.By, "by")
            )
            {
                Why = check.Text(wire.Closed.Why, "why"),
                Request = wire.Closed.Request,
            },
            V1.EntryPayload.PayloadOneofCase.HandlerDeclared => new EntryPayload.HandlerDeclared(
                LogReader.Handler(wire.HandlerDeclared.Handler, ref check)
            ),
            V1.EntryPayload.PayloadOneofCase.HandlerDropped => new EntryPayload.HandlerDropped(
                check.Name(wire.HandlerDropped.Name, "handler")
            )
            {
                Audit = wire.HandlerDropped.Warrant is null ? null : Audit(wire.HandlerDropped.Warrant, ref check),
            },
            V1.EntryPayload.PayloadOneofCase.GroupChanged => GroupChanged(wire.GroupChanged, ref check),
            V1.EntryPayload.PayloadOneofCase.DiskLost => new EntryPayload.DiskLost(
                check.Node(wire.DiskLost.HasNode, wire.DiskLost.Node, "node"),
                LogReader.Disk(wire.DiskLost.OldHigh, wire.DiskLost.OldLow),
                LogReader.Disk(wire.DiskLost.NewHigh, wire.DiskLost.NewLow)
            ),
            V1.EntryPayload.PayloadOneofCase.StopPlanned => new EntryPayload.StopPlanned(
                check.Node(wire.StopPlanned.HasNode, wire.StopPlanned.Node, "node"),
                LogReader.Boot(wire.StopPlanned.Life, ref check),
                wire.StopPlanned.IsOff,
                Audit(wire.StopPlanned.Warrant, ref check)
            ),
            V1.EntryPayload.PayloadOneofCase.HandoverAsked => new EntryPayload.HandoverAsked(
                wire.HandoverAsked.HasTo ? check.Node(true, wire.HandoverAsked.To, "to") : null,
                Audit(wire.HandoverAsked.Warrant, ref check)
            ),
            V1.EntryPayload.PayloadOneofCase.Recovered => new EntryPayload.Recovered(
                check.Epoch(wire.Recovered.Epoch),
                check.Term(wire.Recovered.BaseTerm),
                LogReader.Voter(wire.Recovered.Survivor, "survivor", ref check),
                LogReader.Voters(wire.Recovered.Lost, ref check),
                Audit(wire.Recovered.Warrant, ref check)
            )
            {
                IsRestore = wire.Recovered.IsRestore,
            },
            V1.EntryPayload.PayloadOneofCase.LedgerLost => new EntryPayload.LedgerLost(
                wire.LedgerLost.Warrant is null ? null : Audit(wire.LedgerLost.Warrant, ref check)
            ),
            V1.EntryPayload.PayloadOneofCase.LedgerLossAccepted => new EntryPayload.LedgerLossAccepted(
                Audit(wire.LedgerLossAccepted.Warrant, ref check)
            ),
            V1.EntryPayload.PayloadOneofCase.MapChanged => TopologyChanges.Read(
                wire.MapChanged,
                Audit(wire.MapChanged.Warrant, ref check),
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.Notified => NotificationEntries.Read(wire.Notified, ref check),
            V1.EntryPayload.PayloadOneofCase.ChannelDeclared => NotificationEntries.Read(
                wire.ChannelDeclared,
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.Muted => NotificationEntries.Read(
                wire.Muted,
                Audit(wire.Muted.Warrant, ref check),
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.FeatureLevelRaised => FeatureLevelFields.Read(
                wire.FeatureLevelRaised,
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.ConditionChanged => ConditionEntries.Read(
                wire.ConditionChanged,
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.OrderRequested => new EntryPayload.OrderRequested(
                Order(wire.OrderRequested.Order, ref check),
                check.Index(wire.OrderRequested.After, "after")
            ),
            V1.EntryPayload.PayloadOneofCase.Ordered => new EntryPayload.Ordered(
                Order(wire.Ordered.Order, ref check),
                OrderEntries.Read(wire.Ordered.Refusal, ref check)
            )
            {
                Quarantined = AgentEntries.Nodes(wire.Ordered.Quarantined, ref check),
            },
            V1.EntryPayload.PayloadOneofCase.CommandFinished => CommandEntries.Read(wire.CommandFinished, ref check),
            V1.EntryPayload.PayloadOneofCase.OrderDone => new EntryPayload.OrderDone(),
            V1.EntryPayload.PayloadOneofCase.Noted => OutageEntries.Read(wire.Noted, ref check),
            V1.EntryPayload.PayloadOneofCase.SchedulerSeen => OutageEntries.Read(wire.SchedulerSeen, ref check),
            V1.EntryPayload.PayloadOneofCase.ConditionRequested => ConditionEntries.Read(
                wire.ConditionRequested,
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.JoinRefused => JoinEntries.Read(wire.JoinRefused, ref check),
            V1.EntryPayload.PayloadOneofCase.AccessChecked => AccessEntries.Read(wire.AccessChecked, ref check),
            V1.EntryPayload.PayloadOneofCase.BootDescribed => BootEntries.Read(wire.BootDescribed, ref check),
            V1.EntryPayload.PayloadOneofCase.AgentRegistered => AgentEntries.Read(wire.AgentRegistered, ref check),
            V1.EntryPayload.PayloadOneofCase.AgentJoinRequested => AgentEntries.Read(
                wire.AgentJoinRequested,
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.AgentsRemoved => AgentEntries.Read(
                wire.AgentsRemoved,
                Audit(wire.AgentsRemoved.Warrant, ref check),
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.NodesLabelled => AgentEntries.Read(
                wire.NodesLabelled,
                Audit(wire.NodesLabelled.Warrant, ref check),
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.NodesDeclared => InventoryEntries.Read(
                wire.NodesDeclared,
                Audit(wire.NodesDeclared.Warrant, ref check),
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.Attached => AttachmentEntries.Read(wire.Attached, ref check),
            V1.EntryPayload.PayloadOneofCase.HoldDecided => HoldDecided(wire.HoldDecided, ref check),
            V1.EntryPayload.PayloadOneofCase.Audited => new EntryPayload.Audited(
                check.Text(wire.Audited.Action, "action"),
                check.Monitored(true, wire.Audited.Node, "node"),
                check.Text(wire.Audited.Detail, "detail"),
                Audit(wire.Audited.Warrant, ref check)
            )
            {
                MoreNodes = AgentEntries.Nodes(wire.Audited.MoreNodes, ref check),
            },
            V1.EntryPayload.PayloadOneofCase.Revoked => RevocationEntries.Read(
                wire.Revoked,
                wire.Revoked.Warrant is null ? null : Audit(wire.Revoked.Warrant, ref check),
                ref check
            ),
            V1.EntryPayload.PayloadOneofCase.SessionEnded => RevocationEntries.Read(wire.SessionEnded, ref check),
            V1.EntryPayload.PayloadOneofCase.Unmuted => NotificationEntries.Read(
                wire.Unmuted,
                Audit(wire.Unmuted.Warrant, ref check),
                ref check
            ),
            _ => null,
        };

    private static AuditDetails Audit(V1.Warrant? wire, ref FieldCheck check)
    {
        if (wire is null)
        {
            check.Refuse("warrant is not set");
            return new AuditDetails("", "", 0);
        }

        return new AuditDetails(
            check.Text(wire.By, "by"),
            check.Text(wire.Why, "why"),
            check.Index(wire.UnixMs, "unix_ms").Value
        );
    }

    private static EntryPayload.Bootstrapped Bootstrapped(V1.Founded wire, ref FieldCheck check) =>
        new(
            LogReader.Cluster(wire.ClusterHigh, wire.ClusterLow),
            LogReader.Voters(wire.Voters, ref check),
            wire.Warrant is null ? null : Audit(wire.Warrant, ref check)
        );

    private static EntryPayload.GroupChanged GroupChanged(V1.GroupChanged wire, ref FieldCheck check) =>
        new(
            LogReader.Voters(wire.Voters, ref check),
            LogReader.Voter(wire.Changed, "changed voter", ref check),
            check.GroupCause(wire.Cause),
            wire.Incident == 0 ? null : check.Incident(wire.Incident)
        );

    private static EntryPayload.Batch Batch(V1.EntryBatch wire, ref FieldCheck check)
    {
        if (wire.Parts.Count is 0 or > EntryPayload.Batch.PartsMax)
        {
            check.Refuse($"a batch has {wire.Parts.Count} parts");
            return new([]);
        }

        List<EntryPayload> parts = [];
        HashSet<IncidentId> incidents = [];
        foreach (var one in wire.Parts)
        {
            if (
                Known(one, ref check) is not { } part
                || EntryPayload.Batch.IncidentOf(part) is not { } incident
                || !incidents.Add(incident)
            )
            {
                check.Refuse($"part {parts.Count + 1} of a batch is of a wrong type or repeats an incident");
                break;
            }

            parts.Add(part);
        }

        return new([.. parts]);
    }

    private static EntryPayload.Opened Opened(V1.Opened wire, ref FieldCheck check) =>
        new(
            check.Monitored(wire.HasVictim, wire.Victim, "victim"),
            LogReader.Boot(wire.Life, ref check),
            check.Count(wire.Claim, "claim"),
            check.Kind(wire.Kind),
            LogReader.OptionalReport(wire.Words, ref check),
            check.DurationMs(wire.AgeMs, "age"),
            check.DurationMs(wire.HasLeftMs, wire.LeftMs, "left"),
            LogReader.Handlers(wire.Handlers, ref check)
        )
        {
            IsFoundAtBoot = wire.FoundAtBoot,
            AwaitsHoldDecision = wire.AwaitsHoldDecision,
            Condition = ConditionEntries.Optional(wire.Condition, ref check),
            Order = check.Index(wire.Order, "order"),
            IsLegacyOrder = ConditionEntries.IsLegacyOrder(wire),
        };

    private static Order Order(V1.Order? wire, ref FieldCheck check) =>
        OrderEntries.Read(wire, Audit(wire?.Warrant, ref check), ref check);

    private static EntryPayload.HoldDecided HoldDecided(V1.HoldDecided wire, ref FieldCheck check)
    {
        var incidents = new List<IncidentId>();
        if (check.Fits(wire.Incidents.Count, EntryPayload.HoldDecided.IncidentsMax, "incidents"))
        {
            foreach (var id in wire.Incidents)
            {
                incidents.Add(check.Incident(id));
            }
        }

        return new([.. incidents], wire.Held, wire.Warrant is null ? null : Audit(wire.Warrant, ref check));
    }
}
