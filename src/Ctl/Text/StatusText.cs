using ClusterRas.Ctl.Asking;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>The status for people.</summary>
internal static class StatusText
{
    public static void Write(Page page, ReachedNode asked, bool withLinks)
    {
        var status = asked.Status;
        var names = new NodeNames(status);
        var cluster = status.Cluster.Length > 0 ? status.Cluster : "not bootstrapped or joined yet";
        page.Line($"cluster  {Printable.Of(cluster)}");
        WriteMaster(page, status, names);
        if (HealthReport.Blocker(status) is { } problem)
        {
            page.Line($"problem  {Printable.Of(problem.Message)}", Tone.Bad);
            page.Line($"         fix: {Printable.Of(problem.Fix)}");
        }

        page.Line($"asked    {asked.Title}: {SelfOf(status)}");
        page.Line(
            status.HasAgeMs ? $"synced   {Spans.OfMs(status.AgeMs)} ago"
                : status.Master is { HasNode: true } ? "synced   not yet: catching up with the master"
                : "synced   unknown: no contact with a master",
            status.HasAgeMs ? Tone.Plain : Tone.Uneasy
        );
        if (status.TopologyDigest.Length > 0)
        {
            WriteTopology(page, status);
        }

        WriteVersions(page, status);
        WriteFeatureLevel(page, status);
        NodesText.WriteCoverage(page, status, "coverage");
        PanicReportingText.Write(page, status, names);
        if (status.Agents is { } agents)
        {
            NodesText.Write(page, agents);
        }

        Conditions.ConditionOutput.WriteGroups(page, status.Conditions);
        MuteText.WriteActive(page, status.Mutes, (int)status.MuteCount, "muted    ");
        if (status.Etcd is not null)
        {
            page.Line("voters   none: the log is in etcd, and any node can be master");
        }

        if (status.Group is { } group)
        {
            page.Line($"voters   last change: {GroupOf(group, names)}");
        }

        if (status.OutboxCount > 0)
        {
            page.Line($"outbox   reports waiting for the master: {status.OutboxCount}", Tone.Uneasy);
        }

        foreach (var report in status.PendingReports)
        {
            var title = Printable.Of(IncidentAccount.TitleOf(report));
            page.Line($"pending  {title}, {Spans.OfMs(report.AgeMs)} ago", Tone.Uneasy);
        }

        page.Line();
        page.Table(MembersOf(status, names));
        if (status.Handlers.Count > 0)
        {
            page.Line();
            page.Table(HandlersOf(status, names));
        }

        if (withLinks)
        {
            page.Line();
            page.Table(LinksOf(status, names));
        }
    }

    // A single lost beat is ordinary, and says nothing.
    private static string LossOf(LinkView link) =>
        link.LossPermille < LossShownPermille
            ? ""
            : $"{(link.Reason.Length > 0 ? "; " : "")}{link.LossPermille / 10} % of heartbeats are lost";

    /// <summary>Green, yellow or red.</summary>
    public static Tone ToneOf(Health health) =>
        health switch
        {
            Health.Up => Tone.Good,
            Health.Degraded => Tone.Uneasy,
            Health.AgentDown or Health.Unheard => Tone.Bad,
            _ => Tone.Quiet,
        };

    private static void WriteMaster(Page page, Status status, NodeNames names)
    {
        if (names.Of(status.Master) is { } master)
        {
            page.Line($"master   {Printable.Of(master)}, term {status.Master.Term}");
        }
        else
        {
            page.Line($"master   none, term {status.Master?.Term ?? 0}", Tone.Bad);
        }
    }

    private static void WriteTopology(Page page, Status status)
    {
        var digest = Printable.Of(status.TopologyDigest);
        var others = status.Members.Where(member =>
            member.HasMapVersion
            && member.HasNode
            && member.Node != status.Node
            && member.MapVersion != status.MapVersion
        );
        var lag = string.Join(
            ", ",
            others
                .GroupBy(member => member.MapVersion)
                .Select(same =>
                    $"{string.Join(", ", same.Select(member => Printable.Of(member.NodeName)))} with version {same.Key}"
                )
        );
        var file = status.MapFile switch
        {
            MapFile.Outdated => "; this node's topology file is outdated",
            MapFile.Unknown => "; this node's topology file was never applied",
            MapFile.Removed => "; from its local file: this node was removed from the topology",
            MapFile.Leaving => "; this node was removed from the topology but is still a voter",
            _ => "",
        };
        page.Line(
            $"topology version {status.MapVersion}, {digest[..Math.Min(12, digest.Length)]}{file}{(lag.Length > 0 ? $"; {lag}" : "")}",
            lag.Length > 0 ? Tone.Uneasy : Tone.Plain
        );
    }

    /// <summary>Nothing is said where all that are heard run the same.</summary>
    private static void WriteVersions(Page page, Status status)
    {
        var others = status
            .Members.Where(member =>
                member.HasVersion
                && member.Node != status.Node
                && member.Health is Health.Up or Health.Degraded
                && member.Version != status.Version
            )
            .GroupBy(member => member.Version)
            .Select(same =>
                $"{string.Join(", ", same.Select(member => Printable.Of(member.NodeName)))} with {Printable.Of(same.Key)}"
            )
            .ToList();
        if (others.Count > 0)
        {
            page.Line(
                $"rasd     {string.Join(", ", others)}; {Printable.Of(status.NodeName)} (this node) with {Printable.Of(status.Version)}",
                Tone.Uneasy
            );
        }
    }

    private static void WriteFeatureLevel(Page page, Status status)
    {
        if (status.FeatureLevel is not { } features)
        {
            return;
        }

        var holders = string.Join(
            "; ",
            features
                .HeldBackByNodeNames.GroupBy(Why)
                .Select(same => $"{Printable.Of(string.Join(", ", same))} ({same.Key})")
        );
        var held = holders.Length > 0 ? $"; level {features.Supported} is held back by {holders}" : "";
        page.Line($"features level {features.Level}{held}", held.Length > 0 ? Tone.Uneasy : Tone.Plain);

        string Why(string node) =>
            status.Members.FirstOrDefault(member => member.NodeName == node) switch
            {
                null => "removed, but still a voter",
                { HasSupportedFeatureLevel: true } => "upgrade rasd",
                _ => "not connected",
            };
    }

    private static string GroupOf(GroupView group, NodeNames names)
    {
        var step = group.Seated ? "added" : "removed";
        var why = group.Cause == GroupCause.Seated ? "" : $", {EnumNames.Text(group.Cause)}";
        var incident = group.HasIncident ? $", incident {group.Incident}" : "";
        return $"{Printable.Of(names.Of(group.Node, group.NodeName))} {step}{why}{incident} (entry {group.LogIndex})";
    }

    private static string SelfOf(Status status)
    {
        var boot = status.Life is { Tag: > 0 } known ? $", boot {known.Tag}" : "";
        var storage = EnumNames.Text(status.Storage);
        var role = EnumNames.Text(status.Role);
        var version = Printable.Of(status.Version);
        return $"{role}{boot}, commit index {status.CommitIndex}, storage {storage}, rasd {version}";
    }

    private static Sheet MembersOf(Status status, NodeNames names)
    {
        var sheet = new Sheet("NODE", "HEALTH", "HEARD AGO", "LIFE", "VOTER", "INCIDENT");
        foreach (var member in status.Members)
        {
            sheet.Add(
                Printable.Of(names.Of(member.Node, member.NodeName)),
                member.State == Wire.V1.NodeState.Off
                    ? new Cell(EnumNames.Text(member.State), Tone.Quiet)
                    : new Cell(EnumNames.Text(member.Health), ToneOf(member.Health)),
                string.Join(", ", member.Rails.Select(RailOf)),
                member.Life is { Tag: > 0 } boot ? $"{boot.Tag}" : "",
                VoterOf(member),
                member.HasOpenIncident ? new Cell($"{member.OpenIncident}", Tone.Bad) : ""
            );
        }

        return sheet;
    }

    private static Cell VoterOf(MemberView member) =>
        (member.Voter, member.Draining) switch
        {
            (true, true) => new Cell("draining", Tone.Uneasy),
            (false, true) => "drained",
            (true, false) => "yes",
            _ => "",
        };

    private static string RailOf(RailView rail)
    {
        var heard = rail.HasHeardAgoMs ? Spans.OfMs(rail.HeardAgoMs) : "never";
        return $"rail {rail.Die}: {heard}{(rail.Refused ? " refused" : "")}";
    }

    private static Sheet HandlersOf(Status status, NodeNames names)
    {
        var sheet = new Sheet("HANDLER", "KINDS", "DEADLINE", "REQUIRED", "CONNECTED HERE");
        foreach (var handler in status.Handlers)
        {
            var declaration = handler.Declaration ?? new HandlerDeclaration();
            sheet.Add(
                Printable.Of(declaration.Name),
                string.Join(", ", declaration.Kinds.Select(EnumNames.Keyword)),
                Spans.OfMs(declaration.DeadlineMs),
                declaration.Required ? "yes" : "",
                handler.ConnectedAtNodes.Count > 0 ? "yes" : ""
            );
        }

        return sheet;
    }

    private const uint LossShownPermille = 100;

    private static Sheet LinksOf(Status status, NodeNames names)
    {
        var sheet = new Sheet("PEER", "RAIL", "TRANSPORT", "LINK", "ROUND TRIP", "REASON");
        foreach (var link in status.Links)
        {
            sheet.Add(
                Printable.Of(names.Of(link.Peer)),
                $"{link.Die}",
                link.Wire.Length > 0 ? Printable.Of(link.Wire) : EnumNames.Text(link.Transport),
                new Cell(EnumNames.Text(link.Condition), ToneOf(link.Condition)),
                link.HasRttUs ? Spans.OfUs(link.RttUs) : "",
                Printable.Of(link.Reason) + LossOf(link)
            );
        }

        return sheet;
    }

    /// <summary>Green, yellow or red.</summary>
    public static Tone ToneOf(LinkCondition condition) =>
        condition switch
        {
            LinkCondition.Up => Tone.Good,
            LinkCondition.Opening or LinkCondition.Suspect => Tone.Uneasy,
            LinkCondition.Down or LinkCondition.Refused => Tone.Bad,
            _ => Tone.Quiet,
        };
}
