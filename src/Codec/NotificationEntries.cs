using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>What the log says about notices and mutes, as generated messages and back.</summary>
internal static class NotificationEntries
{
    private const int TopicsMax = 32;

    public static V1.Notified Write(EntryPayload.Notified notified) =>
        new()
        {
            Incident = (ulong)notified.Incident.Index.Value,
            Channel = notified.Channel,
            Moment = (V1.NoticeMoment)notified.Moment,
            Stage = (V1.NoticeStage)notified.Stage,
            Attempt = (uint)notified.Attempt,
            By = (uint)notified.By.Value,
            Process = notified.Process,
            Detail = FreeText.Clip(notified.Detail),
            NoteCount = (uint)notified.NoteCount,
        };

    public static EntryPayload.Notified Read(V1.Notified wire, ref FieldCheck check) =>
        new(
            check.Incident(wire.Incident),
            check.Name(wire.Channel, "channel"),
            check.NotificationMoment(wire.Moment),
            check.NotificationStage(wire.Stage),
            check.Count(wire.Attempt, "attempt"),
            check.Node(wire.HasBy, wire.By, "by"),
            wire.Process,
            check.Text(wire.Detail, "detail")
        )
        {
            NoteCount = check.Count(wire.NoteCount, "note count"),
        };

    public static V1.ChannelDeclared Write(EntryPayload.ChannelDeclared declared)
    {
        var wire = new V1.ChannelDeclared { Name = declared.Name };
        if (declared.Topics is { } topics)
        {
            wire.Topics = new()
            {
                Topics =
                {
                    topics.Select(static one => new V1.ChannelTopic
                    {
                        Name = one.Name,
                        Since = (ulong)one.Since.Value,
                    }),
                },
            };
        }

        return wire;
    }

    public static EntryPayload.ChannelDeclared Read(V1.ChannelDeclared wire, ref FieldCheck check)
    {
        var declared = new EntryPayload.ChannelDeclared(check.Name(wire.Name, "channel"));
        if (wire.Topics?.Topics is not { } all)
        {
            return declared;
        }

        if (all.Count > TopicsMax)
        {
            check.Refuse($"a channel has more than {TopicsMax} topics");
        }

        var topics = new List<ChannelTopic>();
        foreach (var topic in all)
        {
            topics.Add(new(check.Name(topic.Name, "topic"), check.Index(topic.Since, "since")));
        }

        return declared with
        {
            Topics = [.. topics],
        };
    }

    public static V1.Muted Write(EntryPayload.Muted muted, V1.Warrant audit)
    {
        var wire = new V1.Muted
        {
            UntilUnixMs = (ulong)Math.Max(0, muted.UntilUnixMs),
            Maintenance = muted.IsMaintenance,
            Drains = muted.Drains,
            Warrant = audit,
            MoreNodes = { muted.MoreNodes.Select(static node => (uint)node.Value) },
        };
        if (muted.Node is { } node)
        {
            wire.Node = (uint)node.Value;
        }

        foreach (var kind in muted.Kinds.AsSpan())
        {
            wire.Kinds.Add((V1.EventKind)kind);
        }

        return wire;
    }

    public static EntryPayload.Unmuted Read(V1.Unmuted wire, AuditDetails audit, ref FieldCheck check)
    {
        if (wire.Nodes.Where((node, at) => at > 0 && node <= wire.Nodes[at - 1]).Any())
        {
            check.Refuse("the nodes for which a mute ends do not ascend");
        }

        return new(check.Index(wire.Mute, "mute"), audit) { Nodes = AgentEntries.Nodes(wire.Nodes, ref check) };
    }

    public static EntryPayload.Muted Read(V1.Muted wire, AuditDetails audit, ref FieldCheck check)
    {
        if (
            wire
                .MoreNodes.Where((node, at) => !wire.HasNode || node <= (at == 0 ? wire.Node : wire.MoreNodes[at - 1]))
                .Any()
        )
        {
            check.Refuse("the nodes of a mute do not ascend");
        }

        return new(
            wire.HasNode ? check.Monitored(true, wire.Node, "node") : null,
            LogReader.Kinds(wire.Kinds, ref check),
            check.Index(wire.UntilUnixMs, "until_unix_ms").Value,
            wire.Maintenance,
            audit
        )
        {
            MoreNodes = AgentEntries.Nodes(wire.MoreNodes, ref check),
            Drains = wire.Drains,
        };
    }
}
