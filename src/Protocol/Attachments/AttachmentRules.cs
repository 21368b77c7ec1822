namespace ClusterRas.Protocol;

/// <summary>How the master decides on attachments and audit records, and how they change an incident.</summary>
public static class AttachmentRules
{
    /// <summary>Most attachments of one incident.</summary>
    public const int MaxPerIncident = 32;

    /// <summary>Most attachments of one type, so that one collector cannot crowd out the others.</summary>
    public const int MaxPerType = 12;

    /// <summary>The version that <paramref name="next"/> would replace; null: none.</summary>
    public static AttachmentRecord? Current(Incident incident, Attachment next) =>
        incident.Attachments.FirstOrDefault(record => record.Attachment.Key == next.Key);

    /// <summary>
    /// Whether the next version should replace the current one. It should not if it differs only in time and collector, or if it
    /// reports progress after another collector has seen the end.
    /// </summary>
    public static bool IsNews(Attachment current, Attachment next) =>
        current != next with { UnixMs = current.UnixMs, Collector = current.Collector }
        && !(
            current.State is AttachmentStates.Complete or AttachmentStates.Deleted
            && next.State is AttachmentStates.Incomplete or AttachmentStates.Stalled
        )
        // Each witness may have lost different packets of the kernel's log. An incomplete copy replaces only a shorter incomplete one, and
        // never a whole copy, whose State is empty.
        && !(
            next is { Source: AttachmentSources.KernelModule, State: AttachmentStates.Incomplete }
            && (current.State.Length == 0 || current.Size >= next.Size)
        );

    /// <summary>Whether the state already has this attachment or audit record, so that the request needs no entry.</summary>
    internal static bool Holds(ClusterState state, EntryPayload request) =>
        request is EntryPayload.Attached attached
            ? state.Incidents.TryGetValue(attached.Incident, out var incident)
                && Current(incident, attached.Attachment)?.Attachment == attached.Attachment
            : state.Audit.Find(request) is not null;

    /// <returns>Why the request is refused; empty: it is in the log.</returns>
    internal static MasterReply Decide(ClusterState appended, EntryPayload request, Func<EntryPayload, bool> propose)
    {
        if (Holds(appended, request))
        {
            return "";
        }

        if (request is EntryPayload.Attached attached && Refusal(appended, attached) is { } refusal)
        {
            return refusal;
        }

        return propose(request) ? "" : MasterReply.Outdated;
    }

    /// <summary>
    /// Adds or replaces an attachment. It does not check which version is replaced, because a snapshot keeps only the newest one, and
    /// that entry must apply without its predecessors.
    /// </summary>
    internal static Incident Apply(Incident incident, LogIndex index, Attachment next) =>
        incident with
        {
            Attachments =
            [
                .. incident.Attachments.Where(record => record.Attachment.Key != next.Key),
                new(index, next),
            ],
        };

    private static MasterReply? Refusal(ClusterState state, EntryPayload.Attached request)
    {
        if (!state.Incidents.TryGetValue(request.Incident, out var incident))
        {
            return $"no incident {request.Incident}";
        }

        var (current, type) = (Current(incident, request.Attachment), request.Attachment.Type);
        // Compare and swap: the collector must have seen the version that it replaces.
        if ((current?.Index ?? default) != request.Replaces)
        {
            return MasterReply.Outdated;
        }

        // A replacement takes no further room.
        if (current is not null)
        {
            return null;
        }

        if (incident.Attachments.Count >= MaxPerIncident)
        {
            return new MasterReply($"an incident holds at most {MaxPerIncident} attachments");
        }

        if (incident.Attachments.Count(record => record.Attachment.Type == type) >= MaxPerType)
        {
            return new MasterReply($"an incident holds at most {MaxPerType} attachments of type {type}");
        }

        return null;
    }
}
