using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What there is to say about an incident, out of the ledger.</summary>
/// <param name="now">By the wall clock.</param>
internal sealed class NotificationText(NodeStatus status, DateTimeOffset now)
{
    private const int LostShown = 5;

    private readonly QuietOutages outages = new(status, now.ToUnixTimeMilliseconds());

    // Built once for all members of a group.
    private readonly RepeatSuspects repeats = new(status.State);
    private readonly Lazy<Dictionary<string, (int Times, int Nodes)>> recurrences = new(() =>
        status
            .State.Incidents.Values.Where(static incident => incident is { Attachments.Count: > 0, IsDrill: false })
            .GroupBy(static incident => Diagnosis.Of(incident).Signature)
            .ToDictionary(
                static same => same.Key,
                static same => (CrashGroup.OnePerCrash(same).Count, same.DistinctBy(static one => one.Victim).Count())
            )
    );

    public Notification Of(Incident incident, NotificationChannel channel, NotificationMoment moment)
    {
        var reports = incident.Reports;
        var notification = new Notification
        {
            Channel = channel.Name,
            Moment = moment,
            Cluster = status.TopologyStatus.Topology.Cluster,
            ClusterId = status.Cluster,
            Incident = incident.Id,
            Node = NameOf(status, incident.Victim),
            Kind = incident.Kind,
            IsDrill = incident.IsDrill,
            IsSilent = incident.FellSilent,
            IsFoundAtBoot = incident.IsFoundAtBoot,
            Witnesses =
            [
                .. reports.Select(report => report.Report.Id.Witness).Distinct().Select(node => NameOf(status, node)),
            ],
            VictimMessage = incident.Message,
            At = incident.OpenedUnixMs is { } opened
                ? DateTimeOffset.FromUnixTimeMilliseconds(opened)
                : now - (status.At - incident.OccurredAt),
            Ended = incident.IsOngoing ? null : incident.Closed,
            Condition = incident.Condition?.Condition,
            Master = NameOf(status, status.Node),
            Details = DetailsOf(incident),
            Shutdown = Shutdowns.KindOf(incident),
            FollowsEnd = incident.FindNotification(channel.Name, NotificationMoment.Closed) is not null,
            ConsoleUrl = channel.Policy.ConsoleUrl,
            IsLowered = outages.Lowers(incident, channel, moment),
            IsOutageUpdate = outages.IsUpdate(incident),
            IsInMaintenance = outages.IsCrashInMaintenance(incident),
            Ticket = outages.OutageOf(incident)?.Ticket ?? "",
            NoteCount = SentContent.NoteCountOf(incident, channel.Name, moment),
            AfterLoss = SentContent.LossBefore(incident, channel.Name, moment, status.State.LostHistory),
        };
        return channel.Policy.SendsKernelLog ? notification : notification.WithoutKernelLog();
    }

    private CrashDetails DetailsOf(Incident incident)
    {
        var diagnosis = Diagnosis.Of(incident);
        var (times, nodes) =
            diagnosis.Signature.Length > 0 ? recurrences.Value.GetValueOrDefault(diagnosis.Signature) : default;
        var trace = incident
            .Attachments.Select(static record => record.Attachment)
            .Where(one => one.Type == AttachmentTypes.StackTrace && one.Signature == diagnosis.Signature)
            .MaxBy(one => one.Source == diagnosis.CauseSource);
        var dump = CrashDetails.DumpOf(incident);
        var lost = Casualties.Of(incident);
        return new CrashDetails
        {
            Cause = diagnosis.Cause,
            IsUnauthenticated = diagnosis.IsUnauthenticated,
            IsUnauthenticatedPanic = incident.IsUnauthenticatedPanic(),
            Signature = diagnosis.Signature,
            TraceDigest = trace?.Sha256 ?? "",
            Kernel = status.State.Boots.Of(incident)?.Details.Kernel ?? "",
            KnownIssue = status.State.KnownIssues.NoteOf(incident),
            KnownIssueLink = status.State.KnownIssues.Of(incident)?.Details.Link ?? "",
            IsRegression = status.State.KnownIssues.IsRegression(incident),
            Owner = outages.OutageOf(incident)?.Owner ?? incident.Owner,
            Notes = [.. incident.Notes.Select(static note => IncidentNote.Describe(note.Kind, note.By, note.Text))],
            Occurrences = times,
            OccurrenceNodes = nodes,
            DumpPath = dump?.Location ?? "",
            DumpState = dump?.State ?? "",
            DumpNode = dump is null ? "" : NameOf(status, dump.Collector),
            Running = RunningTask.Of(incident)?.Text(lost) ?? "",
            RepeatSuspect = repeats.Of(incident)?.Text ?? "",
            Lost = lost?.Text(LostShown) ?? "",
        };
    }

    private static string NameOf(NodeStatus status, Fabric.NodeId node) => status.Nodes.NameOf(node);
}
