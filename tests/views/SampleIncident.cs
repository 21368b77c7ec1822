using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>An incident of n02, built from log entries that are one second apart.</summary>
internal sealed class SampleIncident
{
    /// <summary>2026-11-20 12:00:00 UTC.</summary>
    public const long StartUnixMs = 1_795_176_000_000;

    private static readonly HandlerDeclaration Fence = Handler("fence", EventKind.Silent, EventKind.Panic);
    private static readonly HandlerDeclaration Mail = Handler("mail", EventKind.Panic, EventKind.PowerOff);

    /// <summary>Every event kind and close reason, a drill, a held incident and conditions.</summary>
    private static readonly Dictionary<string, Action<SampleIncident>> Scripts = new()
    {
        ["panic-rebooted"] = one => one.PanicWithEvidence(),
        ["panic-contradicted"] = one =>
            one.Report(EventKind.Panic, ReportOrigin.Said, new EventDetail.Text("a test"))
                .Ack(ReleaseOutcome.Late)
                .Close(CloseReason.Contradicted),
        ["panic-escalated"] = one =>
            one.Open(Opening(EventKind.Silent, null))
                .Log(new EntryPayload.Reported(one.Id, Report(3, EventKind.Panic, ReportOrigin.CrashKernel), 40, null))
                .Attach(new(AttachmentTypes.CrashKernel, AttachmentSources.FenceKdump, one.Now, "Crash kernel runs")),
        ["panic-drill"] = one => one.Report(EventKind.Panic, ReportOrigin.Drill).Ack().Close(CloseReason.Contradicted),
        ["reboot-open"] = one =>
            one.Report(EventKind.KernelReboot, ReportOrigin.Logind, new EventDetail.Text("systemd: reboot")).Ack(),
        ["reboot-cancelled"] = one =>
            one.Report(EventKind.KernelReboot, ReportOrigin.Logind)
                .Ack(ReleaseOutcome.Overtaken)
                .Close(CloseReason.Cancelled),
        ["poweroff-rebooted"] = one =>
            one.Report(EventKind.PowerOff)
                .Log(new EntryPayload.Answered(one.Id, Verdict.Handled, 0, [new("mail", HandlerOutcome.Done, 0, "")]))
                .Ack(verdict: Verdict.Handled)
                .Rejoin(),
        ["oom"] = one =>
            one.Report(EventKind.OutOfMemory, ReportOrigin.Device, new EventDetail.OutOfMemory([0, 1], true, 500, 2))
                .Ack(ReleaseOutcome.NoSuchMessage),
        ["memory"] = one =>
            one.Report(EventKind.MemoryFault, ReportOrigin.KernelLog, new EventDetail.MemoryFault(0x1f000, 1, true, 3))
                .Ack(ReleaseOutcome.NobodyWaits),
        ["link"] = one =>
            one.Report(EventKind.LinkChange, ReportOrigin.Device, new EventDetail.LinkChange(4, new(9), false)),
        ["silent-heard-again"] = one => one.Silence().Close(CloseReason.HeardAgain),
        ["silent-operator"] = one => one.Silence().Close(CloseReason.Operator, "ada"),
        ["silent-held"] = one =>
            one.Open(Opening(EventKind.Silent, null) with { AwaitsHoldDecision = true })
                .Log(new EntryPayload.HoldDecided([one.Id], IsHeld: true, null)),
        ["silent-found-at-boot"] = one =>
            one.Rejoin().Open(Opening(EventKind.Silent, null) with { IsFoundAtBoot = true, Handlers = [] }),
        ["scheduler"] = one =>
            one.Open(Opening(EventKind.Scheduler, null) with { Handlers = [] })
                .Log(
                    new EntryPayload.SchedulerSeen(
                        Victim,
                        one.Id,
                        new(SchedulerHold.Foreign, "down", OutageWait.Person, "Node unexpectedly rebooted")
                    )
                ),
        ["condition"] = one => one.Set(DiskError),
        ["quarantine"] = one => one.Set(Condition.OfQuarantine("3 failures in 24 h")),
    };

    private readonly Known known = new(3);
    private long last;

    public SampleIncident(string name)
    {
        Log(new EntryPayload.Joined(Victim, Known.BootOf(2), new(2)));
        Log(new EntryPayload.BootDescribed(Victim, Known.BootOf(2).Id, new("6.1.0-18", 512, "R650", "1.9"), 60_000));
        Scripts[name](this);
        Status = known.Status();
    }

    public static IEnumerable<string> Names => Scripts.Keys;

    public NodeStatus Status { get; }

    public Incident Incident => Status.State.Incidents[Id];

    public StatusView Api => new(Status.Nodes.NameOf, "1.0");

    /// <summary>The reply of GetIncident.</summary>
    public V1.Incident Message
    {
        get
        {
            var message = Api.Of(Incident, Status.State.KnownIssues);
            EvidenceView.WriteContext(Status, IncidentContext.Of(Status.State, Incident), message, Api);
            return V1.Incident.Parser.ParseFrom(Google.Protobuf.MessageExtensions.ToByteArray(message));
        }
    }

    /// <summary>The reply of /api/v1/incidents/ID.</summary>
    public JsonNode Page => JsonNode.Parse(IncidentJson.Of(Message, new(Api.Of(Status))).ToJson())!;

    private static NodeId Victim => Known.Node(2);

    private static Condition DiskError =>
        new("disk", "sda", ConditionSeverity.Warning, "I/O error", ConditionClearing.QuietTime);

    private IncidentId Id { get; set; }

    private long Now => StartUnixMs + (last * 1000);

    private static HandlerDeclaration Handler(string name, params EventKind[] kinds) =>
        new(name, [.. kinds], TimeSpan.FromSeconds(10), Required: true, Idempotent: false, NeedsSilence: false);

    private static EventReport Report(int witness, EventKind kind, ReportOrigin origin, EventDetail? detail = null)
    {
        var report = Known.Report(witness, 2, kind, detail: detail);
        return report with { Id = report.Id with { Origin = origin } };
    }

    private void PanicWithEvidence()
    {
        Set(DiskError);
        Report(EventKind.Panic, ReportOrigin.KernelModule, new EventDetail.Text("Fatal exception"));
        Log(new EntryPayload.Reported(Id, Report(1, EventKind.Panic, ReportOrigin.KernelModule), 200, 33_800));
        HandlerResult[] results =
        [
            new("fence", HandlerOutcome.Done, 0, "powered off"),
            new("mail", HandlerOutcome.TimedOut, 0, ""),
        ];
        Log(new EntryPayload.Answered(Id, Verdict.Failed, 3, [.. results]));
        Ack(verdict: Verdict.Failed);
        Attach(
            new(AttachmentTypes.StackTrace, AttachmentSources.Netconsole, Now, "Stack trace, 12 lines")
            {
                Cause = "NULL pointer dereference in f",
                Signature = "00112233aabbccdd",
                Note = "vendor case 7",
                IsUnauthenticated = true,
            }
        );
        Silence();
        foreach (var stage in new[] { NotificationStage.Started, NotificationStage.Sent })
        {
            Log(
                new EntryPayload.Notified(
                    Id,
                    "pager",
                    NotificationMoment.Opened,
                    stage,
                    1,
                    Known.Node(1),
                    7,
                    "HTTP 200"
                )
            );
        }

        Rejoin();
        Attach(
            new(AttachmentTypes.Dump, AttachmentSources.Kdump, Now + 500, "vmcore saved")
            {
                State = AttachmentStates.Complete,
                Location = "/var/crash/vmcore",
                Size = 4096,
                Collector = Victim,
            }
        );
    }

    private SampleIncident Log(EntryPayload entry)
    {
        last = known.Log(entry);
        known.Times[last] = Now;
        return this;
    }

    private static EntryPayload.Opened Opening(EventKind kind, EventReport? report) =>
        new(Victim, Known.BootOf(2), 0, kind, report, 120, report is null ? null : 34_000, [Fence, Mail]);

    private SampleIncident Open(EntryPayload.Opened entry)
    {
        Id = new(new(Log(entry).last));
        return this;
    }

    private SampleIncident Report(
        EventKind kind,
        ReportOrigin origin = ReportOrigin.Device,
        EventDetail? detail = null
    ) => Open(Opening(kind, Report(3, kind, origin, detail)));

    private SampleIncident Set(Condition condition) =>
        Open(Opening(EventKind.Condition, null) with { Condition = condition with { Boot = Known.BootOf(2).Id } });

    private SampleIncident Silence()
    {
        _ =
            Id == default
                ? Open(Opening(EventKind.Silent, null))
                : Log(new EntryPayload.FellSilent(Id, Known.BootOf(2)));
        LastContact[] contacts = [new(Known.Node(1), new(0), 1100, false), new(Known.Node(3), new(1), null, true)];
        return Log(new EntryPayload.SilenceSeen(Id, [Known.Node(3)], [.. contacts]));
    }

    private SampleIncident Ack(ReleaseOutcome outcome = ReleaseOutcome.Acked, Verdict verdict = Verdict.Recorded)
    {
        var report = known.Status().State.Incidents[Id].Reports[0].Report.Id;
        return Log(new EntryPayload.Released(Id, report, verdict, outcome, 33_500));
    }

    private SampleIncident Attach(Attachment attachment) => Log(new EntryPayload.Attached(Id, attachment, default));

    private SampleIncident Rejoin() => Log(new EntryPayload.Joined(Victim, Known.BootOf(2, bootCounter: 2), new(2)));

    private SampleIncident Close(CloseReason reason, string by = "") => Log(new EntryPayload.Closed(Id, reason, by));
}
