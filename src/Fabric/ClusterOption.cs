using System.Collections.Immutable;
using System.Globalization;

namespace ClusterRas.Fabric;

/// <summary>A timing value or limit that must be the same on all nodes, and is therefore part of the topology and its digest.</summary>
/// <param name="Member">Its section in the topology file: <c>timing</c> or <c>limits</c>.</param>
/// <param name="Name">Its name in the file, including the unit, such as <c>beat_ms</c>.</param>
/// <param name="What">Its description, without a full stop.</param>
/// <param name="Below">What goes wrong if it is too small.</param>
/// <param name="Above">What goes wrong if it is too large.</param>
public sealed record ClusterOption(
    string Member,
    string Name,
    int Default,
    int Min,
    int Max,
    string What,
    string Below,
    string Above
)
{
    public const string Timing = "timing";

    public const string Limits = "limits";

    public static readonly ClusterOption HeartbeatMs = new(
        Timing,
        "heartbeat_ms",
        300,
        20,
        10_000,
        "heartbeat interval per peer; healthy rails alternate, otherwise each rail gets one",
        "links to busy nodes flap",
        "failed links and nodes are detected late"
    );

    public static readonly ClusterOption HeartbeatsMissed = new(
        Timing,
        "heartbeats_missed",
        3,
        2,
        100,
        "missed heartbeats before a rail counts as down",
        "brief packet loss marks a node unresponsive",
        "unreported crashes are detected late"
    );

    public static readonly ClusterOption ProbeMs = new(
        Timing,
        "probe_ms",
        150,
        10,
        10_000,
        "wait for peers to confirm that a node is unresponsive",
        "a node that peers can still reach is declared unresponsive",
        "unresponsive nodes are detected late"
    );

    public static readonly ClusterOption BeatMs = new(
        Timing,
        "beat_ms",
        100,
        10,
        5_000,
        "interval of the master's Raft heartbeat",
        "idle nodes use more CPU",
        "acks and failover are slower"
    );

    public static readonly ClusterOption ElectionMinMs = new(
        Timing,
        "election_min_ms",
        500,
        50,
        30_000,
        "shortest election timeout",
        "a brief CPU or disk stall on the master triggers an election",
        "failover is slower, and acks wait for it"
    );

    public static readonly ClusterOption ElectionMaxMs = new(
        Timing,
        "election_max_ms",
        800,
        60,
        60_000,
        "longest election timeout",
        "voters campaign together and split the vote",
        "failover is slower when several voters fail"
    );

    public static readonly ClusterOption SeatDelayMs = new(
        Timing,
        "seat_delay_ms",
        60,
        5,
        5_000,
        "delay between candidates after the master reports its own failure",
        "voters campaign together and split the vote",
        "failover is no faster than after an election timeout"
    );

    public static readonly ClusterOption LinkAckMs = new(
        Timing,
        "link_ack_ms",
        100,
        10,
        10_000,
        "link-level acknowledgement timeout (at least 3 round trips)",
        "reports are rerouted around healthy links",
        "a report sent on a failed link is rerouted late"
    );

    public static readonly ClusterOption ResendMs = new(
        Timing,
        "resend_ms",
        500,
        50,
        60_000,
        "retry interval for an unacknowledged report",
        "retries congest the links when many nodes fail",
        "a report lost in a failover reaches the new master late"
    );

    public static readonly ClusterOption DeliverMs = new(
        Timing,
        "deliver_ms",
        5_000,
        100,
        600_000,
        "retry interval for an unrecorded report after its window",
        "old reports delay new ones",
        "events from a loss of quorum are recorded late"
    );

    public static readonly ClusterOption HandlerPresentMs = new(
        Timing,
        "handler_present_ms",
        1_000,
        100,
        60_000,
        "wait for a handler to be connected (at least twice beat_ms)",
        "a reconnecting handler is treated as absent",
        "an absent handler delays the ack"
    );

    public static readonly ClusterOption WindowDefaultMs = new(
        Timing,
        "window_default_ms",
        BlockingTimeouts.MsDefault,
        2_000,
        Fabric.Limits.WindowMsMax,
        "window used to correlate reports that carry none",
        "a late duplicate opens a second incident",
        "two failures of a node merge into one incident"
    );

    public static readonly ClusterOption LogEntriesMax = new(
        Limits,
        "log_entries_max",
        4096,
        256,
        1_000_000,
        "log entries kept before a snapshot is taken",
        "a node needs a snapshot after a brief outage",
        "every node uses more memory"
    );

    public static readonly ClusterOption ClosedIncidentsMax = new(
        Limits,
        "closed_incidents_max",
        1000,
        10,
        100_000,
        "closed incidents that can still get evidence, with as many panics; older ones are only in the archive",
        "late evidence, such as a dump, finds no incident",
        "snapshots grow and catching up is slower"
    );

    public static readonly ClusterOption OutboxMax = new(
        Limits,
        "outbox_max",
        1000,
        16,
        100_000,
        "reports a node queues for the master",
        "without quorum, the oldest reports are dropped sooner",
        "every node uses more disk and memory"
    );

    public static readonly ClusterOption EntriesPerAppendMax = new(
        Limits,
        "entries_per_append_max",
        64,
        1,
        1024,
        "log entries per replication message",
        "catching up takes a round trip for each entry",
        "large messages delay heartbeats"
    );

    public static readonly ClusterOption UnpersistedMax = new(
        Limits,
        "unpersisted_max",
        1024,
        64,
        65_536,
        "log entries awaiting fsync before a node accepts no more",
        "a burst of events is held up by each fsync",
        "a stalled disk costs more memory"
    );

    /// <summary>The threshold of the hold on mass silence.</summary>
    public static readonly ClusterOption SilentNodesMax = new(
        Limits,
        "silent_nodes_max",
        0,
        0,
        100_000,
        "nodes that may become unresponsive within a minute before their automatic actions are held (0: a tenth of the nodes, from 1 to 10)",
        "unrelated failures wait for an operator",
        "a failed switch runs handlers against live nodes"
    );

    /// <summary>The size of the handler queue's budget.</summary>
    public static readonly ClusterOption HandlerCallsMax = new(
        Limits,
        "handler_calls_max",
        32,
        1,
        1024,
        "calls of one handler that run at once for failures; other events get a quarter of this",
        "calls wait in the queue, and acks with them",
        "a burst of events overloads the handler's node"
    );

    /// <summary>Enables agents.</summary>
    public static readonly ClusterOption AgentPort = new(
        Limits,
        "agent_port",
        0,
        0,
        65_535,
        "UDP port on which every node receives the heartbeats and panics of agents (0: no agents)",
        "agents cannot join",
        "it may collide with an ephemeral port"
    );

    /// <summary>The threshold of automatic quarantine.</summary>
    public static readonly ClusterOption QuarantineFailures = new(
        Limits,
        "quarantine_failures",
        0,
        0,
        100,
        "failures of one node within quarantine_hours at which it is quarantined (0: never)",
        "one crash keeps a node out until an operator releases it",
        "a node that keeps crashing keeps getting work"
    );

    /// <summary>The threshold of automatic quarantine for a fault that reboots do not cure.</summary>
    public static readonly ClusterOption QuarantineBoots = new(
        Limits,
        "quarantine_boots",
        0,
        0,
        100,
        "successive boots within quarantine_hours with the same critical condition at which a node is quarantined (0: never)",
        "one fault keeps a node out until an operator releases it",
        "a node with a broken part is rebooted again and again"
    );

    /// <summary>The period of <see cref="QuarantineFailures"/>.</summary>
    public static readonly ClusterOption QuarantineHours = new(
        Limits,
        "quarantine_hours",
        24,
        1,
        8760,
        "hours in which a node's failures count towards its quarantine",
        "a node that crashes daily is never quarantined",
        "unrelated failures add up"
    );

    /// <summary>Whether a node that was powered off in order is no problem.</summary>
    public static readonly ClusterOption NodesMaySleep = new(
        Limits,
        "nodes_may_sleep",
        0,
        0,
        1,
        "1 if the site powers idle nodes off, so that a node that is off is no warning",
        "health warns of every node that saves power",
        "nobody notices a node that was powered off by mistake"
    );

    /// <summary>The cap on automatic quarantine.</summary>
    public static readonly ClusterOption QuarantineMaxPercent = new(
        Limits,
        "quarantine_max_percent",
        10,
        1,
        100,
        "percentage of the nodes that may be in automatic quarantine at once (at least one node)",
        "nodes that keep crashing keep getting work",
        "a kernel that crashes everywhere takes the whole cluster out of service"
    );

    /// <summary>All of them, in the order in which they are written.</summary>
    public static ImmutableArray<ClusterOption> All { get; } =
    [
        HeartbeatMs,
        HeartbeatsMissed,
        ProbeMs,
        BeatMs,
        ElectionMinMs,
        ElectionMaxMs,
        SeatDelayMs,
        LinkAckMs,
        ResendMs,
        DeliverMs,
        HandlerPresentMs,
        WindowDefaultMs,
        LogEntriesMax,
        ClosedIncidentsMax,
        OutboxMax,
        EntriesPerAppendMax,
        UnpersistedMax,
        SilentNodesMax,
        HandlerCallsMax,
        AgentPort,
        QuarantineFailures,
        QuarantineBoots,
        QuarantineHours,
        NodesMaySleep,
        QuarantineMaxPercent,
    ];

    /// <summary>The valid range, for error messages.</summary>
    public string Expected =>
        string.Create(CultureInfo.InvariantCulture, $"a whole number, {Min} to {Max}{(Unit == "ms" ? " ms" : "")}");

    /// <summary>"ms" or "".</summary>
    public string Unit => Name.EndsWith("_ms", StringComparison.Ordinal) ? "ms" : "";

    /// <inheritdoc />
    public override string ToString() => Name;
}
