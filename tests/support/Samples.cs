using ClusterRas.Protocol;

namespace ClusterRas.Tests;

/// <summary>At least one of everything that can be said, with few fields left at their defaults.</summary>
public static class Samples
{
    public static readonly Instant Now = new(5_000_000_000_000);

    public static readonly BootIdentity Boot = new(
        new BootId(new UInt128(0x1111_2222_3333_4444, 0x5555_6666_7777_8888)),
        17
    );
    public static readonly DiskId Disk = new(new UInt128(0xd15c_0000_0000_0001, 0xd15c_0000_0000_0002));
    public static readonly ClusterId Cluster = new(new UInt128(0xc105_0000_0000_0001, 0xc105_0000_0000_0002));
    public static readonly IncidentId Incident = new(new LogIndex(4711));

    public static readonly ReportId DeviceId = ReportId.ForDevice(
        new NodeId(0),
        Boot.Id,
        EventKind.Panic,
        19,
        4_999_000_000_000
    );

    public static readonly ReportId InjectedId = ReportId.ForNonce(
        new NodeId(31),
        Boot.Id,
        ReportOrigin.Drill,
        EventKind.KernelReboot,
        new UInt128(ulong.MaxValue, ulong.MaxValue - 1)
    );

    public static readonly EventDetail[] Details =
    [
        new EventDetail.OutOfMemory([0, 1, 7], true, 3000, -2),
        new EventDetail.OutOfMemory([], false, 0, 0),
        new EventDetail.MemoryFault(0xffff_8000_1234_5000, 3, true, -1),
        new EventDetail.LinkChange(5, new Cna(0x123456), true),
        new EventDetail.Text("Größe 💥"),
        new EventDetail.Text(""),
        new EventDetail.Unknown([0xa2, 0x06, 0x03, 1, 2, 3]),
        new EventDetail.Unknown([]),
    ];

    public static readonly EventReport DeviceReport = new(
        DeviceId,
        new Eid(0xfd00_0000_0000_0000, 0x0000_0000_0000_0107),
        new Cna(0),
        null,
        default,
        17,
        Waiter.StockRemote,
        35_017,
        null
    );

    public static readonly EventReport InjectedReport = new(
        InjectedId,
        null,
        null,
        new NodeId(0),
        Boot.Id,
        0,
        Waiter.Nobody,
        null,
        new EventDetail.Text("by hand")
    );

    public static readonly HandlerDeclaration Handler = new(
        "fence-it",
        [EventKind.Silent, EventKind.Panic],
        TimeSpan.FromMilliseconds(2500),
        true,
        true,
        true
    );

    public static readonly HandlerResult Result = new("fence-it", HandlerOutcome.TimedOut, ulong.MaxValue, "too slow");

    public static readonly Report Report = new(
        DeviceReport,
        Now - TimeSpan.FromMilliseconds(1234),
        Now + TimeSpan.FromMilliseconds(33_783)
    );

    public static readonly Report ReportWithoutWindow = new(InjectedReport, Now, null);

    public static readonly EntryPayload[] Payloads =
    [
        new EntryPayload.NoOp(),
        new EntryPayload.Bootstrapped(Cluster, [new Voter(new NodeId(0), Disk), new Voter(new NodeId(4), Disk)]),
        new EntryPayload.Bootstrapped(
            Cluster,
            [new Voter(new NodeId(0), Disk), new Voter(new NodeId(4), default)],
            new AuditDetails("anna", "no power supply", 1_700_000_000_000)
        ),
        new EntryPayload.Joined(new NodeId(3), Boot, Disk),
        new EntryPayload.Opened(
            new NodeId(7),
            Boot,
            2,
            EventKind.Panic,
            DeviceReport,
            12,
            34_000,
            [Handler, Handler with { Name = "x", Kinds = [], Required = false }]
        ),
        new EntryPayload.Opened(new NodeId(0), default, 0, EventKind.Silent, null, 0, null, []),
        .. Details.Select(detail => new EntryPayload.Reported(
            Incident,
            InjectedReport with
            {
                Detail = detail,
            },
            long.MaxValue >> 24,
            0
        )),
        new EntryPayload.Answered(Incident, Verdict.Handled, 9, [Result]),
        new EntryPayload.Released(Incident, InjectedId, Verdict.Failed, ReleaseOutcome.Late, null),
        new EntryPayload.Released(Incident, DeviceId, Verdict.Recorded, ReleaseOutcome.Acked, 0),
        new EntryPayload.FellSilent(Incident, Boot),
        new EntryPayload.SilenceSeen(
            Incident,
            [new NodeId(0), new NodeId(31)],
            [
                new LastContact(new NodeId(0), new Die(0), 1060, false),
                new LastContact(new NodeId(0), new Die(1), 0, false),
                new LastContact(new NodeId(31), new Die(1), null, true),
            ]
        ),
        new EntryPayload.SilenceSeen(Incident, [], []),
        new EntryPayload.Batch([
            new EntryPayload.Released(Incident, DeviceId, Verdict.Recorded, ReleaseOutcome.Acked, 0),
            new EntryPayload.FellSilent(new(new(2)), Boot),
            new EntryPayload.SilenceSeen(new(new(3)), [], []),
        ]),
        new EntryPayload.Closed(Incident, CloseReason.Operator, "anna"),
        new EntryPayload.HandlerDeclared(Handler),
        new EntryPayload.HandlerDropped("fence-it"),
        new EntryPayload.HandlerDropped("fence-it") { Audit = new("anna", "retired", 5) },
        new EntryPayload.ChannelDeclared("pager"),
        new EntryPayload.ChannelDeclared("pager") { Topics = [] },
        new EntryPayload.ChannelDeclared("pager") { Topics = [new("end", new LogIndex(7)), new("panic", default)] },
        new EntryPayload.Revoked(["4abc", new string('f', 64)]),
        new EntryPayload.Revoked(["4abc"]) { Audit = new("rasd@n1", "listed in ca.crl", 5) },
        new EntryPayload.SessionEnded("0a1b", "anna", 9, 5) { Number = 3 },
        new EntryPayload.Ordered(new Order.Revoke(false, "bob", new("anna", "left", 5)) { Id = 21 }, OrderRefusal.None),
        new EntryPayload.Ordered(
            new Order.Revoke(true, "4abc", new("anna", "", 5)) { Id = 22 },
            OrderRefusal.TooManyRevocations
        ),
        new EntryPayload.Notified(
            Incident,
            "pager",
            NotificationMoment.Opened,
            NotificationStage.Started,
            1,
            new NodeId(0),
            0,
            ""
        ),
        new EntryPayload.Notified(
            Incident,
            "pager",
            NotificationMoment.Closed,
            NotificationStage.Inhibited,
            0,
            new NodeId(31),
            ulong.MaxValue,
            "incident 7 of the same node"
        ),
        new EntryPayload.Muted(null, [], 1_700_000_000_123, false, new AuditDetails("", "", 0)),
        new EntryPayload.Muted(new NodeId(1), [], 1, true, new AuditDetails("", "", 0))
        {
            MoreNodes = [new(2), new(20_031)],
        },
        new EntryPayload.Muted(
            new NodeId(0),
            [EventKind.Silent, EventKind.LinkChange],
            1,
            true,
            new AuditDetails("anna", "new memory", 1)
        ),
        new EntryPayload.Attached(Incident, new("dump", "kdump", 0, ""), default),
        new EntryPayload.Attached(
            Incident,
            new("stack-trace", "conman", 300, "summary")
            {
                Name = "name",
                State = "complete",
                Size = 7,
                Sha256 = new('a', 64),
                Location = "/var/log",
                Cause = "cause",
                Signature = "ab",
                Note = "note",
                IsUnauthenticated = true,
                Collector = new NodeId(3),
                Claim = ulong.MaxValue,
                Task = new(312, uint.MaxValue, "a.out", "/slurm/uid_1/job_7"),
                Casualties = new(
                    3,
                    2,
                    [
                        new("job", "7")
                        {
                            Name = "5_2",
                            Owner = "alice",
                            Title = "train",
                            SubmittedUnixMs = 1_700_000_000_000,
                            Restarts = 2,
                        },
                    ]
                )
                {
                    Running = new("pod", "1-2") { CgroupId = "0f" },
                },
                OnNode = new(1, 0, [new("job", "8")]),
            },
            new LogIndex(300)
        ),
        new EntryPayload.Audited("sysrq", new NodeId(0), "c", new AuditDetails("root", "hung", 1)),
        new EntryPayload.AgentRegistered(new NodeId(40), "cn1", [AgentAddress], "0a1b"),
        new EntryPayload.AgentJoinRequested(
            "cn1",
            [AgentAddress],
            "10.0.0.1",
            new BootId(7),
            new LogIndex(9),
            new NodeId(40),
            "0a1b"
        )
        {
            Description = (new("6.12.0", 512, "model", "firmware") { AgentVersion = "0.6.0" }, 90_000),
        },
        new EntryPayload.AgentRegistered(new NodeId(40), "cn1", [AgentAddress], "0a1b") { Terms = new(true, 600_000) },
        new EntryPayload.JoinRefused(
            new("cn1", [AgentAddress], "10.0.0.1", new BootId(7), default, null, "0a1b")
            {
                Terms = new(true, 0),
                IsApproved = true,
            },
            JoinRefusal.OfDuplicate("cn1"),
            1_800_000_000_000
        )
        {
            IsOver = true,
        },
        new EntryPayload.AgentsRemoved([new NodeId(40)], new AuditDetails("rasd", "absent", 5)) { IsExpiry = true },
        new EntryPayload.AgentsRemoved([new NodeId(40), new NodeId(70_000)], new AuditDetails("anna", "retired", 5)),
        new EntryPayload.NodesDeclared(
            new NodeId(41),
            [new("cn2", [AgentAddress], [new("rack", "r1")]), new("cn3", [], [])],
            new AuditDetails("anna", "", 5)
        )
        {
            KeepsRemovals = true,
        },
        new EntryPayload.NodesLabelled(
            [new NodeId(0), new NodeId(40)],
            [new("rack", "r1")],
            new AuditDetails("anna", "", 5)
        ),
        new EntryPayload.Opened(new NodeId(40), default, 0, EventKind.Condition, null, 0, null, [])
        {
            Condition = new("oops", "nic_poll", ConditionSeverity.Critical, "BUG: \u00e4", ConditionClearing.Reboot)
            {
                Count = 1_000_000,
                Signature = "5ig",
                Location = "/core",
                Boot = new BootId(UInt128.MaxValue),
            },
        },
        new EntryPayload.ConditionChanged(new(new LogIndex(7)), Condition.OfQuarantine("why"), true, "anna"),
        new EntryPayload.ConditionRequested(new NodeId(0), Condition.OfQuarantine(""), false, new LogIndex(9)),
        new EntryPayload.OrderRequested(
            new Order.Clear("oops", "sda", new("anna", "", 5))
            {
                Id = 7,
                Nodes = [new(0), new(32)],
                Only = new(3),
            },
            new LogIndex(9)
        ),
        new EntryPayload.Ordered(
            new Order.Quarantine("by anna: fans", new("anna", "fans", 5)) { Id = 8, Nodes = [new(32)] },
            OrderRefusal.None
        ),
        new EntryPayload.Ordered(
            new Order.Label([new("rack", "r1")], ["spare"], new("anna", "", 5)) { Id = 9, Nodes = [new(32)] },
            OrderRefusal.TooManyLabels
        ),
        new EntryPayload.Ordered(
            new Order.Remove(true, new("anna", "", 5)) { Id = 10, Nodes = [new(32)] },
            OrderRefusal.None
        )
        {
            Quarantined = [new(32)],
        },
        new EntryPayload.Ordered(
            new Order.Approve([new("cn1", "10.0.0.1", new(7))], new("anna", "", 5)) { Id = 11, Obstacle = "it runs" },
            OrderRefusal.NotApprovable
        ),
        new EntryPayload.AgentsRemoved([new(32)], new("anna", "", 5)) { Order = new(9) },
        new EntryPayload.NodesLabelled([new(32)], [], new("anna", "", 5)) { Order = new(9) },
        new EntryPayload.Closed(Incident, CloseReason.Operator, "anna") { Request = ulong.MaxValue },
        new EntryPayload.OrderDone(),
        new EntryPayload.Noted(Incident, new(NoteKind.Ticket, "OPS-7"), "anna", new(9)),
        new EntryPayload.Noted(Incident, OutageNote.Due(1_800_000_000_000), "anna", new(9)),
        new EntryPayload.SchedulerSeen(
            new(32),
            Incident,
            new(SchedulerHold.Foreign, "down", OutageWait.Person, "fan", "scontrol update")
        ),
        new EntryPayload.SchedulerSeen(new(1), null, SchedulerState.InService),
        new EntryPayload.Muted(new(1), [], 9, true, new("anna", "", 5)) { Drains = true },
        new EntryPayload.Ordered(
            new Order.AnnotateOutages(true, new("anna", "mine", 5))
            {
                Id = 14,
                Nodes = [new(32)],
                Notes = [new(NoteKind.Take, "mine")],
                Owner = "bob",
            },
            OrderRefusal.Taken
        ),
        new EntryPayload.Ordered(
            new Order.Annotate(NoteKind.Take, Incident, new("anna", "mine", 5))
            {
                Id = 12,
                NoteCount = 3,
                Owner = "bob",
            },
            OrderRefusal.Taken
        ),
        new EntryPayload.Ordered(
            new Order.ChangeIssue(
                IssueChange.MarkFixed,
                new("0123456789abcdef", "OPS-1", "https://bugs.example/1", IssuePaging.Muted),
                new("anna", "", 5)
            )
            {
                Id = 13,
            },
            OrderRefusal.None
        ),
        new EntryPayload.Notified(
            Incident,
            "chat",
            NotificationMoment.Annotated,
            NotificationStage.Sent,
            1,
            new(0),
            1,
            ""
        )
        {
            NoteCount = 2,
        },
        new EntryPayload.Audited("quarantine", new NodeId(0), "start", new AuditDetails("anna", "", 5))
        {
            MoreNodes = [new NodeId(40)],
        },
        new EntryPayload.BootDescribed(new NodeId(2), new BootId(7), new("6.1.0", 4096, "box", "1.2"), 5000),
        new EntryPayload.BootDescribed(new NodeId(2), new BootId(7), new("6.1.0", 0, "", "") { SystemUuid = "a-b" }, 1),
        new EntryPayload.AccessChecked(
            new NodeId(2),
            new(AccessKind.Console, "BMC n3-bmc:623", ProofState.Verified, "it echoes")
            {
                Boot = new BootId(7),
                SystemUuid = "ab",
                BmcGuid = "ba",
                Echoes = true,
            },
            new LogIndex(300)
        ),
        new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported),
        new EntryPayload.HoldDecided([new(new LogIndex(7)), new(new LogIndex(300))], true, null),
        new EntryPayload.HoldDecided([new(new LogIndex(7))], false, new AuditDetails("anna", "the PDU failed", 1)),
        new EntryPayload.Opened(new NodeId(2), default, 0, EventKind.Silent, null, 0, null, [])
        {
            AwaitsHoldDecision = true,
        },
        new EntryPayload.Unmuted(new LogIndex(300), new AuditDetails("anna", "", 1)),
        new EntryPayload.Unmuted(new LogIndex(300), new AuditDetails("anna", "", 1)) { Nodes = [new(0), new(4)] },
        new EntryPayload.GroupChanged(
            [new Voter(new NodeId(0), Disk)],
            new Voter(new NodeId(4), Disk),
            GroupCause.Died,
            Incident
        ),
        new EntryPayload.GroupChanged(
            [new Voter(new NodeId(0), Disk), new Voter(new NodeId(3), Disk)],
            new Voter(new NodeId(3), Disk),
            GroupCause.Seated,
            null
        ),
        new EntryPayload.DiskLost(new NodeId(0), Disk, default),
        new EntryPayload.StopPlanned(new NodeId(0), Boot, true, new AuditDetails("", "", 0)),
        new EntryPayload.StopPlanned(new NodeId(5), Boot, false, new AuditDetails("anna", "new memory", 1)),
        new EntryPayload.HandoverAsked(new NodeId(0), new AuditDetails("anna", "new memory", 1_700_000_000_123)),
        new EntryPayload.HandoverAsked(null, new AuditDetails("", "", 0)),
        new EntryPayload.Recovered(
            2,
            new Term(5),
            new Voter(new NodeId(0), Disk),
            [new Voter(new NodeId(3), Disk), new Voter(new NodeId(4), Disk)],
            new AuditDetails("anna", "the rack burned", 1_700_000_000_123)
        ),
        new EntryPayload.Recovered(1, default, new Voter(new NodeId(3), Disk), [], new AuditDetails("", "", 0)),
        new EntryPayload.Recovered(1, default, new Voter(new NodeId(3), Disk), [], new AuditDetails("anna", "", 1))
        {
            IsRestore = true,
        },
        new EntryPayload.LedgerLost(null),
        new EntryPayload.LedgerLost(new AuditDetails("rasd", "cn1 was an agent of the earlier cluster 1a2b3c4d", 1)),
        new EntryPayload.LedgerLossAccepted(new AuditDetails("anna", "no backup", 1)),
        new EntryPayload.Unmuted(new(4), new("anna", "", 5)) { Ticket = new(ulong.MaxValue, 2, 30_005) },
        new EntryPayload.CommandFinished(new(1, 2, 3), new CommandResult.Done(new(4))),
        new EntryPayload.CommandFinished(new(1, 2, 3), new CommandResult.Unchanged()),
        new EntryPayload.CommandFinished(new(1, 2, 3), new CommandResult.Refused(RefusalKind.NotFound, "no n9")),
        new EntryPayload.CommandFinished(new(1, 0, 3), new CommandResult.Never()),
        new EntryPayload.CommandFinished(new(1, 2, 3), new CommandResult.Unknown("restored")),
        new EntryPayload.CommandFinished(new(1, 2, 3), new CommandResult.Incomplete()),
        new EntryPayload.Ordered(
            new Order.ChangeIssue(
                IssueChange.MarkKnown,
                new("0123456789abcdef", "OPS-1", "", IssuePaging.Normal),
                new("anna", "", 5)
            )
            {
                Only = new(9),
                Transitions = [new(9)],
            },
            OrderRefusal.None
        ),
        new EntryPayload.TopologyChanged(
            2,
            [new string('a', 64), new string('0', 64)],
            "{\n  \"version\": 1 }\n",
            [new FormerNode(new NodeId(0), "n01"), new FormerNode(new NodeId(31), "n32")],
            new AuditDetails("anna", "rack r3", 1_700_000_000_123)
        ),
        new EntryPayload.TopologyChanged(0, [], "", [], new AuditDetails("", "", 0)),
        new EntryPayload.Unknown([0xfa, 0x3e, 0x02, 7, 8]),
    ];

    public static readonly EquatableArray<Entry> Entries = EquatableArray.Create<Entry>([
        .. Payloads.Select((payload, i) => new Entry(new LogIndex(i + 1), new Term(i / 3), payload)),
    ]);

    public static readonly HandlerCall Call = new(
        Incident,
        "fence-it",
        new NodeId(7),
        EventKind.Panic,
        DeviceReport,
        TimeSpan.FromMilliseconds(2500),
        new Term(6)
    );

    public static readonly Message[] Messages =
    [
        new Message.Hello(new NodeId(0), Boot, Disk, Cluster, new string('a', 64), ulong.MaxValue, 5, true),
        new Message.Hello(new NodeId(9), default, default, default, new string('0', 64), 0, 0, false),
        new Message.Hello(new NodeId(3), Boot, Disk, Cluster, new string('b', 64), 7, 8, false)
        {
            Recoveries =
            [
                new RecoveryMark(1, new Term(3), new LogIndex(20), new Voter(new NodeId(0), Disk), []),
                new RecoveryMark(
                    2,
                    new Term(9),
                    new LogIndex(31),
                    new Voter(new NodeId(3), Disk),
                    [new Voter(new NodeId(0), Disk), new Voter(new NodeId(1), Disk)]
                ),
            ],
        },
        new Message.Relayed(new NodeId(2), new NodeId(0), 7, 1, new Message.LinkAck())
        {
            Lineage = new Lineage(ulong.MaxValue),
        },
        new Message.Hello(new NodeId(4), Boot, Disk, Cluster, new string('c', 64), 7, 8, false)
        {
            AnswersSentAt = new Instant(86_400_000_001_000),
            RelatedDigests = [new string('b', 64), new string('d', 64)],
            Timing = new ProtocolOptions().Timing,
            Version = "0.2.0-rc.1",
            SupportedFeatureLevel = FeatureLevels.Supported + 1,
            VotePreference = VotePreference.Fallback,
            HasLostLedger = true,
        },
        new Message.Heartbeat(Boot, [])
        {
            PanicReporting = PanicReportingState.Unverified,
            KeyIds = ulong.MaxValue,
            UsesSentryDrivers = true,
            SelfTestUnixSeconds = uint.MaxValue,
        },
        new Message.Heartbeat(Boot, [])
        {
            CapturePaths = CapturePaths.NotifierSetUp | CapturePaths.NetconsoleReady,
            NetconsoleHeard = uint.MaxValue,
        },
        new Message.Heartbeat(Boot, []) { Problems = [new("storage_stalled", true), new("x", false)] },
        new Message.Heartbeat(Boot, [])
        {
            TopologyVersion = long.MaxValue,
            WallUnixMs = 253_402_300_799_999,
            TakesTurns = true,
        },
        new Message.Refused("another cluster"),
        new Message.Heartbeat(Boot, []),
        new Message.Heartbeat(
            Boot,
            [
                new Heard(new NodeId(0), new Die(0), -1, true),
                new Heard(new NodeId(1), new Die(1), 0, false),
                new Heard(new NodeId(2), new Die(0), int.MaxValue, false),
            ]
        ),
        new Message.LinkAck(),
        new Message.LivenessProbe(ulong.MaxValue),
        new Message.LivenessReply(7, Boot),
        new Message.DeathQuery(7, new IncidentId(new LogIndex(42)), 60_000),
        new Message.DeathReply(7, "it still sends heartbeats"),
        new Message.AgentsObserved(Observation),
        new Message.SignsQuery(7, new IncidentId(new LogIndex(42)), new NodeId(0)),
        new Message.SignsQuery(8, new IncidentId(new LogIndex(42)), new NodeId(40)) { JoinedAt = new(41) },
        new Message.SignsReply(7, new IncidentId(new LogIndex(42)), new(Boot.Id, 4, 3, 2, 0, true)),
        new Message.SignsReply(0, new IncidentId(new LogIndex(42)), new(default, null, null, null, null, false)),
        new Message.Relayed(new NodeId(0), new NodeId(15), 98, 1, new Message.LivenessProbe(1)),
        new Message.Relayed(new NodeId(0), new NodeId(15), 99, 1, new Message.Reporting(Report) { ReadAt = Now }),
        new Message.Adopt(Entries[1]),
        new Message.Reporting(Report) { ReadAt = Now },
        new Message.Reporting(Report with { AgeIsAtLeast = true }) { ReadAt = Now },
        new Message.Reporting(ReportWithoutWindow) { ReadAt = Now },
        new Message.Answering(DeviceId, Incident, Verdict.Recorded, 3, new Term(6), Now),
        new Message.Answering(InjectedId, null, Verdict.UnknownVictim, 0, default, Now),
        new Message.Releasing(Incident, DeviceId, Verdict.Handled, ReleaseOutcome.Acked, 33_000),
        new Message.Releasing(Incident, InjectedId, Verdict.Closed, ReleaseOutcome.NobodyWaits, null),
        new Message.Presence(Boot, Disk, 77, ["a", "b-2"]) { Held = TimeSpan.FromMilliseconds(2_345) },
        .. Payloads.Select(payload => new Message.Asking(77, payload)),
        new Message.Asking(77, new EntryPayload.ChannelDeclared("people")) { Term = new Term(6), Revocations = 3 },
        new Message.Granting(77, "no such incident"),
        new Message.Granting(77, "later", RefusalCode.TryAgain),
        new Message.Granting(77, "behind", RefusalCode.SuccessorBehind),
        new Message.Granting(77, "unknown", RefusalCode.Undecided),
        new Message.Granting(77, "") { Commit = new LogIndex(9) },
        new Message.Granting(77, "no such incident") { Term = new Term(6) },
        new Message.HandlerStart(Call, 77, Now),
        new Message.HandlerStart(Call with { Kind = EventKind.Silent, Report = null }, 77, Now),
        new Message.HandlerStart(Call with { Message = "from a later report" }, 77, Now),
        new Message.HandlerAnswer(Incident, Result),
        new Message.HandlerAnswer(Incident, Result) { Term = new Term(long.MaxValue) },
        new Message.PreVote(new Term(7), Disk, new LogIndex(20), new Term(6), Report),
        new Message.PreVote(new Term(7), Disk, default, default, null),
        new Message.PreVoteReply(new Term(7), Disk, true),
        new Message.RequestVote(new Term(8), Disk, new LogIndex(20), new Term(6), ReportWithoutWindow, true),
        new Message.RequestVote(new Term(8), Disk, new LogIndex(20), new Term(6), null, false),
        new Message.RequestVoteReply(new Term(8), Disk, true),
        new Message.AppendEntries(new Term(9), Disk, default, default, new LogIndex(3), ulong.MaxValue, Entries),
        new Message.AppendEntries(new Term(9), Disk, new LogIndex(20), new Term(9), new LogIndex(20), 7, []),
        new Message.AppendEntries(new Term(9), Disk, new LogIndex(20), new Term(9), new LogIndex(20), 8, [])
        {
            Held = TimeSpan.FromMilliseconds(1_234),
        },
        new Message.AppendEntriesReply(new Term(9), Disk, true, new LogIndex(long.MaxValue), 7),
        new Message.InstallSnapshot(new Term(9), Disk, new Snapshot(new LogIndex(50), new Term(9), Entries), 8),
        new Message.TimeoutNow(new Term(long.MaxValue), Now),
    ];

    /// <summary>A frame around each message; header fields at and between their ends.</summary>
    public static IEnumerable<Frame> Frames =>
        Messages.Select(
            (message, i) =>
                new Frame((ulong)i, ulong.MaxValue - (ulong)i, 0xffff_ffff_0000_0000, message)
                {
                    Lineage = new Lineage((ulong)i % 3),
                    Process = new ProcessMark(i % 2 == 0 ? 0 : uint.MaxValue),
                }
        );

    public static HostPort AgentAddress => HostPort.TryParse("10.0.0.1:1", out var address) ? address : default;

    public static AgentObservation Observation =>
        new(
            new LogIndex(9),
            [new(new NodeId(40), AgentState.Late, null), new(new NodeId(70_000), AgentState.Unreachable, 0)]
        );
}
