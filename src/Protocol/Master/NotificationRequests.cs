namespace ClusterRas.Protocol;

/// <summary>Decides requests about notifications: declaring a channel, muting, and recording who sends a notification.</summary>
internal sealed class NotificationRequests(IReplicatedLog raft, StateVersions states, IMasterHost host)
{
    private ClusterState Appended => states.Appended;

    /// <summary>Call before opening an incident: a channel covers only incidents that follow its declaration in the log.</summary>
    /// <remarks>A log that refuses the declaration also refuses the incident.</remarks>
    public void DeclarePendingChannels()
    {
        foreach (var channel in host.PendingChannels().ToArray())
        {
            DeclareChannel(channel);
        }
    }

    private void DeclareChannel(EntryPayload.ChannelDeclared channel)
    {
        if (!Appended.NotificationRules.Holds(channel))
        {
            raft.Propose(channel);
        }
    }

    /// <summary>Decides a request. If two nodes ask to send the same notification, the first in the log gets it.</summary>
    /// <remarks>An empty reply does not mean that an entry was appended. The sender repeats the request until it is committed.</remarks>
    public MasterReply Decide(EntryPayload proposal)
    {
        switch (proposal)
        {
            case EntryPayload.Notified notified:
                if (!Appended.Incidents.TryGetValue(notified.Incident, out var incident))
                {
                    return $"no incident {notified.Incident}";
                }

                if (incident.Notifications.Any(notification => notification.IsOf(notified)))
                {
                    return "";
                }

                if (incident.WhyNot(notified) is { Length: > 0 } why)
                {
                    return why;
                }

                if (raft.AwaitsSuccessor && incident.Kind.IsOnlyNoted())
                {
                    // During a handover, defer this like the non-fatal report that it is about. The sender repeats the request.
                    return "";
                }

                // The result of a delivery must be recorded eventually, so never refuse it. The sender repeats it until it is committed.
                var refusal = Take(notified);
                return notified.Stage is NotificationStage.Sent or NotificationStage.Failed ? "" : refusal;
            case EntryPayload.ChannelDeclared declared:
                // Never refuse it. If its node becomes master, DeclarePendingChannels must still find the request pending there.
                DeclareChannel(declared);
                return "";
            case EntryPayload.Muted muted:
                return MuteRules.Decide(Appended, muted, Take);
            case EntryPayload.Unmuted unmuted:
                // A mute's id is its log index. MuteRules would take one beyond the end of the log for a mute that has already ended.
                return unmuted.Mute.CompareTo(raft.LastIndex) > 0
                    ? $"no mute {unmuted.Mute}"
                    : MuteRules.Decide(Appended, unmuted, Take);
            default:
                throw new System.Diagnostics.UnreachableException(proposal.GetType().Name);
        }
    }

    private MasterReply Take(EntryPayload proposal) => raft.Propose(proposal) ? "" : MasterReply.Busy;
}
