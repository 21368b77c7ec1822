using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>What the core knows, in the words of the public services.</summary>
/// <param name="describeTransport">Which wire carries a link, and why no better one; null: there is one wire only.</param>
public sealed class StatusView(
    Func<NodeId, string> nameOf,
    string version,
    Func<LinkId, string>? describeTransport = null
)
{
    /// <summary>The name of a node, also if only an earlier map had it; its number where none has.</summary>
    public string Name(NodeId node) => nameOf(node);

    /// <summary>Everything but the incidents.</summary>
    public V1.Status Of(NodeStatus status)
    {
        var mutes = new MuteMessages(status);
        var view = new V1.Status
        {
            Node = (uint)status.Node.Value,
            NodeName = Name(status.Node),
            Cluster = status.Cluster.IsNone ? "" : status.Cluster.Value.ToString("x32", CultureInfo.InvariantCulture),
            Life = Of(status.Boot),
            Role = (V1.Role)((int)status.Role + 1),
            Master = new V1.MasterView { Term = (ulong)status.Term.Value },
            CommitIndex = (ulong)status.CommitIndex.Value,
            Storage = status.StorageStalled is null ? V1.StorageCondition.Sound : V1.StorageCondition.Stalled,
            StorageReason = status.StorageStalled ?? "",
            TopologyDigest = status.TopologyStatus.Topology.Digest.ToString(),
            MapVersion = (ulong)status.TopologyStatus.Version,
            MapFile = (V1.MapFile)((int)status.File + 1),
            Version = version,
            OutboxCount = (uint)status.Outbox,
            PendingReports = { status.PendingReports.Select(Pending) },
            OutReason = status.Out ?? "",
            FirstStartWaits = status.FirstStartWaits ?? "",
            Etcd = status.Store is { } store ? new V1.EtcdView { Problem = store.Problem ?? "" } : null,
            Health = new V1.HealthView { Problems = { HealthViewBuilder.Of(status).Select(Problem) } },
            Agents = NodeMessages.Agents(status),
            Coverage = Coverage.Of(status),
            Conditions = { ConditionMessages.Groups(status) },
            Mutes = { mutes.Listed },
            MuteCount = (uint)mutes.Count,
            OutOfService = (uint)OutageSummary.Of(status).All.Count,
            FeatureLevel = new V1.FeatureLevelView
            {
                Level = (uint)status.State.FeatureLevel,
                Supported = (uint)status.Features.Supported,
                HeldBackByNodeNames = { status.Features.HeldBackBy(status.State.FeatureLevel).Select(Name) },
            },
        };
        if (status.Master is { } master)
        {
            view.Master.Node = (uint)master.Value;
        }

        if (status.Store is null && status.State.Group is { Newest: { } newest, Change: { } change })
        {
            view.Group = new V1.GroupView
            {
                LogIndex = (ulong)newest.Index.Value,
                Cause = (V1.GroupCause)change.Cause,
                Node = (uint)change.Changed.Node.Value,
                NodeName = Name(change.Changed.Node),
                Seated = change.IsAddition,
            };
            if (change.Incident is { } incident)
            {
                view.Group.Incident = (ulong)incident.Index.Value;
            }
        }

        if (status.CopyAge is { } age)
        {
            view.AgeMs = Ms(age);
        }

        view.Members.AddRange(status.TopologyStatus.Topology.Nodes.Select(node => Member(status, node)));
        view.Links.AddRange(status.Links.Select(Link));
        view.Handlers.AddRange(status.State.Handlers.Values.Select(known => Handler(status, known.Handler)));
        return view;
    }

    /// <summary>One incident with all that is stored of it.</summary>
    public V1.Incident Of(Incident incident, KnownIssues issues)
    {
        var view = new V1.Incident
        {
            Id = (ulong)incident.Id.Index.Value,
            Victim = (uint)incident.Victim.Value,
            VictimNodeName = Name(incident.Victim),
            Life = Of(incident.Boot),
            Claim = (uint)incident.SurvivedIncidents,
            Kind = (V1.EventKind)incident.Kind,
            State = incident.IsOpen ? V1.IncidentState.Open : V1.IncidentState.Closed,
            CloseReason = (V1.CloseReason)(incident.Closed ?? 0),
            ClosedBy = incident.ClosedBy,
            Message = incident.Message,
            ClosedIndex = (ulong)(incident.ClosedAt?.Value ?? 0),
            Verdict = (V1.Verdict)incident.Verdict,
            Result = incident.Result,
            OpenedTerm = (ulong)incident.OpenedIn.Value,
            Silent = incident.FellSilent,
            FoundAtBoot = incident.IsFoundAtBoot,
            Held = incident.IsHeld,
            HeldHandlers = { incident.HeldHandlers.Select(handler => handler.Name) },
            Drill = incident.IsDrill,
            Answered = incident.IsAnswered,
            Condition = incident.Condition is { } set ? Codec.ConditionEntries.Write(set.Condition) : null,
            ReportCount = (uint)incident.Reports.Count,
            ReleaseCount = (uint)incident.Releases.Count,
            AckedCount = (uint)incident.Releases.Count(release => release.Outcome == ReleaseOutcome.Acked),
        };
        if (incident.Condition is { } condition)
        {
            view.ConditionActive = condition.IsActive;
        }

        if (incident.OpenedUnixMs is { } opened)
        {
            view.OpenedUnixMs = (ulong)opened;
        }

        if (incident.ClosedUnixMs is { } closed)
        {
            view.ClosedUnixMs = (ulong)closed;
        }

        view.Reports.AddRange(incident.Reports.Select(Report));
        view.Handlers.AddRange(incident.Called.Select(handler => handler.Name));
        view.HandlerResults.AddRange(
            incident.Results.Select(result => new V1.HandlerResult
            {
                Handler = result.Handler,
                Outcome = (V1.HandlerOutcome)result.Outcome,
                Result = result.Result,
                Message = result.Message,
            })
        );
        view.Releases.AddRange(incident.Releases.Select(Release));
        view.Notices.AddRange(
            incident
                .Notifications.GroupBy(notification => (notification.Channel, notification.Moment))
                .Select(group => group.Last())
                .Select(notification => new V1.NoticeView
                {
                    Channel = notification.Channel,
                    Moment = (V1.NoticeMoment)notification.Moment,
                    Stage = (V1.NoticeStage)notification.Stage,
                    Attempt = (uint)notification.Attempt,
                    ByNodeName = Name(notification.By),
                    Detail = notification.Detail,
                })
        );
        view.Silence = incident.Silence is { } silence ? Silence(silence) : null;
        EvidenceView.Write(incident, view);
        TriageView.Write(incident, issues, view);
        return view;
    }

    private static V1.ProblemView Problem(HealthProblem problem) =>
        new()
        {
            Code = problem.Code,
            Critical = problem.Level == HealthLevel.Critical,
            NodeName = problem.Node ?? "",
            Message = problem.Message,
            Fix = problem.Fix,
        };

    private V1.PendingReport Pending(PendingReport report) =>
        new()
        {
            VictimNodeName = report.Victim is { } victim ? Name(victim) : "",
            Kind = (V1.EventKind)report.Kind,
            Drill = report.IsDrill,
            AgeMs = Ms(report.Age),
        };

    private V1.SilenceView Silence(SilenceRecord silence)
    {
        var view = new V1.SilenceView { LogIndex = (ulong)silence.Index.Value };
        view.AskedNodeNames.AddRange(silence.Asked.Select(Name));
        foreach (var contact in silence.Contacts)
        {
            var one = new V1.SightView
            {
                By = (uint)contact.By.Value,
                ByNodeName = Name(contact.By),
                Die = (uint)contact.Die.Value,
                Refused = contact.Refused,
            };
            if (contact.AgoMs is { } agoMs)
            {
                one.AgoMs = (ulong)agoMs;
            }

            view.Sights.Add(one);
        }

        return view;
    }

    private V1.MemberView Member(NodeStatus status, TopologyNode node)
    {
        var reporting = PanicReportingViewBuilder.Of(status, node.Id);
        var member = new V1.MemberView
        {
            Node = (uint)node.Id.Value,
            NodeName = node.Name,
            Health = (V1.Health)((int)status.Health[status.TopologyStatus.Topology.Nodes.IndexOf(node)] + 1),
            Voter = status.Voters.Any(voter => voter.Node == node.Id),
            DataReplaced = status.VotersWithReplacedData.Contains(node.Id),
            Draining = status.State.Group.IsStopping(node.Id),
            PanicReporting = new V1.PanicReportingView
            {
                State = (V1.PanicReportingState)status.PanicReporting.Of(node.Id),
                Capture = (V1.CaptureMethod)status.PanicReporting.CaptureOf(node.Id).Method,
                Reason = reporting.Reason,
                Fix = reporting.Fix,
            },
        };
        if (status.PanicReporting.SelfTestUnixMs.TryGetValue(node.Id, out var selfTestUnixMs))
        {
            member.SelfTestUnixMs = (ulong)selfTestUnixMs;
        }

        if (node.Id == status.Node)
        {
            member.MapVersion = (ulong)status.TopologyStatus.Version;
            member.Version = version;
        }

        foreach (var heard in status.TopologyStatus.Peers)
        {
            if (heard.Node == node.Id)
            {
                member.MapVersion = (ulong)heard.Version;
            }
        }

        if (status.Features.Nodes.FirstOrDefault(support => support.Node == node.Id).Level is { } level)
        {
            member.SupportedFeatureLevel = (uint)level;
        }

        foreach (var program in status.Programs)
        {
            if (program.Node == node.Id)
            {
                member.Version = program.Version;
            }
        }

        if (status.State.NodeBoots.TryGetValue(node.Id, out var boots))
        {
            member.Life = Of(boots.Current);
        }

        member.State = (V1.NodeState)status.StateOf(node.Id);
        if (status.State.OpenFatal(node.Id) is { } open)
        {
            member.OpenIncident = (ulong)open.Id.Index.Value;
        }

        foreach (var link in status.Links.Where(link => link.Link.Peer == node.Id))
        {
            var rail = new V1.RailView { Die = (uint)link.Link.Die.Value, Refused = link.IsRefused };
            if (link.HeardAgo is { } ago)
            {
                rail.HeardAgoMs = Ms(ago);
            }

            member.Rails.Add(rail);
        }

        return member;
    }

    private V1.LinkView Link(LinkStatus link)
    {
        var view = new V1.LinkView
        {
            Peer = (uint)link.Link.Peer.Value,
            Die = (uint)link.Link.Die.Value,
            Transport = (V1.TransportKind)((int)link.Link.Transport + 1),
            Condition = link.Refusal.Length > 0 ? V1.LinkCondition.Refused : (V1.LinkCondition)((int)link.State + 1),
            Reason = link.Refusal,
            LossPermille = (uint)link.LossPermille,
            Wire = describeTransport?.Invoke(link.Link) ?? "",
        };
        if (link.RoundTrip is { } trip)
        {
            view.RttUs = (ulong)trip.TotalMicroseconds;
        }

        if (link.Jitter is { } jitter)
        {
            view.JitterUs = (ulong)jitter.TotalMicroseconds;
        }

        return view;
    }

    private static V1.HandlerView Handler(NodeStatus status, HandlerDeclaration handler)
    {
        var view = new V1.HandlerView { Declaration = Declaration(handler) };
        if (status.HandlersHere.Contains(handler.Name))
        {
            view.ConnectedAtNodes.Add((uint)status.Node.Value);
        }

        return view;
    }

    private static V1.HandlerDeclaration Declaration(HandlerDeclaration handler)
    {
        var view = new V1.HandlerDeclaration
        {
            Name = handler.Name,
            DeadlineMs = Ms(handler.Deadline),
            Required = handler.Required,
            Idempotent = handler.Idempotent,
            NeedsSilence = handler.NeedsSilence,
        };
        view.Kinds.AddRange(handler.Kinds.Select(kind => (V1.EventKind)kind));
        return view;
    }

    private V1.ReportView Report(Protocol.RecordedReport recorded)
    {
        var report = recorded.Report;
        var view = new V1.ReportView
        {
            Witness = (uint)report.Id.Witness.Value,
            WitnessNodeName = Name(report.Id.Witness),
            Kind = (V1.EventKind)report.Kind,
            Door = (V1.ReportDoor)report.Id.Origin,
            AgeMs = (ulong)recorded.AgeMs,
            LogIndex = (ulong)recorded.Index.Value,
        };
        if (recorded.LeftMs is { } left)
        {
            view.LeftMs = (ulong)left;
        }

        if (report.WindowMs is { } window)
        {
            view.WindowMs = (ulong)window;
        }

        DetailView.Write(report.Detail, view);
        return view;
    }

    private V1.ReleaseView Release(ReleaseRecord release)
    {
        var view = new V1.ReleaseView
        {
            Witness = (uint)release.Report.Witness.Value,
            WitnessNodeName = Name(release.Report.Witness),
            Kind = (V1.EventKind)release.Report.Kind,
            Verdict = (V1.Verdict)release.Verdict,
            Outcome = (V1.ReleaseOutcome)release.Outcome,
            LogIndex = (ulong)release.Index.Value,
        };
        if (release.LeftMs is { } left)
        {
            view.LeftMs = (ulong)left;
        }

        return view;
    }

    public static V1.LifeView Of(BootIdentity boot) =>
        new()
        {
            Boot = boot.Id == default ? "" : boot.Id.Value.ToString("x32", CultureInfo.InvariantCulture),
            Tag = (uint)boot.Counter,
        };

    private static ulong Ms(TimeSpan span) => (ulong)Math.Max(0, span.TotalMilliseconds);
}
