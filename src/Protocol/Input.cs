using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The device that a record came from. The ack goes only to that device (D1).</summary>
/// <param name="Source">Number of the source in this process.</param>
/// <param name="Epoch">Counts openings of the device; an ack of an older epoch is dropped.</param>
/// <param name="KeepsCopies">The device is a kernel's, which repeats a record until it is acked, and once more afterwards (D3).</param>
public readonly record struct DeviceRef(int Source, int Epoch, bool KeepsCopies = true);

/// <summary>Why a connection ended.</summary>
public enum LinkLoss
{
    /// <summary>The stream ended or broke.</summary>
    Closed,

    /// <summary>The host refused the connection, so the machine runs but its <c>rasd</c> does not.</summary>
    Refused,

    /// <summary>The attempt to connect got no answer.</summary>
    Unreachable,

    /// <summary>A <c>rasd</c> answered, but one side does not accept the other, as with an expired certificate.</summary>
    Rejected,
}

/// <summary>Everything that can enter the core. The loop passes each input to <c>Step</c> with the current time.</summary>
public closed record Input
{
    /// <summary>The instant asked for by <c>NextWake</c> has come.</summary>
    public sealed record Woke : Input;

    /// <summary>The wall clock was read for the first time, or has been set. It dates entries, and no timeout depends on it.</summary>
    /// <param name="OffsetMs">Unix time minus the monotonic clock.</param>
    public sealed record WallClockSet(long OffsetMs) : Input;

    public sealed record Arrived(LinkId Link, Frame Frame) : Input;

    /// <summary>A connection to the peer is up on this link, whoever dialled it.</summary>
    public sealed record LinkOpened(LinkId Link) : Input;

    /// <summary>No connection is left on this link, or an attempt failed.</summary>
    public sealed record LinkClosed(LinkId Link, LinkLoss Loss) : Input;

    /// <summary>A source on this node has received a report.</summary>
    /// <param name="Device">Null if the report came from an API caller, which is also answered by <see cref="Effect.Release"/>.</param>
    public sealed record Raised(Report Report, DeviceRef? Device) : Input;

    /// <summary>The device was opened again: acks for records of older epochs are dropped (D1).</summary>
    public sealed record DeviceReopened(DeviceRef Device) : Input;

    /// <summary>What became of an <see cref="Effect.Release"/>.</summary>
    public sealed record Released(ReportId Report, ReleaseOutcome Outcome) : Input;

    /// <summary>This write and all before it are on disk. These inputs arrive in the order of the writes.</summary>
    /// <param name="IsReplied">The I/O layer sends the newest <see cref="Effect.Persist.Reply"/>, so the core need not.</param>
    public sealed record Persisted(Ticket Ticket, bool IsReplied = false) : Input;

    /// <summary>Writes to the disk fail. The ledger keeps retrying them.</summary>
    public sealed record StorageStalled(string Reason) : Input;

    /// <summary>The <see cref="Effect.RunJob"/> of this kind has ended.</summary>
    public sealed record JobDone(JobKind Kind) : Input;

    /// <summary>A result or a watch event from the external store.</summary>
    public sealed record FromStore(StoreEvent News) : Input;

    /// <summary>The handlers connected to this node now.</summary>
    public sealed record HandlersPresent(EquatableArray<string> Names) : Input;

    /// <summary>A handler that was started here has answered.</summary>
    public sealed record HandlerAnswered(IncidentId Incident, HandlerResult Result) : Input
    {
        /// <summary>The term of the call that this answers. It is 0 for a call that <c>LocalReclaim</c> made without the master.</summary>
        public Term Term { get; init; }
    }

    /// <summary>An operator or program proposes an entry; answered by <see cref="Effect.Granted"/>.</summary>
    /// <param name="Nonce">Use a new nonce for each attempt, because a master refuses a nonce that it has refused before.</param>
    public sealed record Asked(ulong Nonce, EntryPayload Proposal) : Input
    {
        /// <summary>If set, only the master of this term may accept the proposal.</summary>
        public Term OnlyIn { get; init; }
    }

    /// <summary>An operator orders this node to recover a cluster that has lost its majority; answered by
    /// <see cref="Effect.Granted"/>.</summary>
    public sealed record RecoveryOrdered(ulong Nonce, RecoveryOrder Order) : Input;

    /// <summary>An operator orders this node to bootstrap the cluster although some voters are missing; answered by
    /// <see cref="Effect.Granted"/>.</summary>
    /// <param name="Without">All nodes that are missing.</param>
    public sealed record BootstrapOrdered(ulong Nonce, EquatableArray<NodeId> Without, AuditDetails Audit) : Input
    {
        /// <summary>The operator gives up the lost ledger of an earlier cluster (B8).</summary>
        public bool StartsEmpty { get; init; }
    }

    /// <summary>The fence agent asks for a proof of death; answered by <see cref="Effect.Granted"/>, unless a message is lost.</summary>
    public sealed record DeathAsked(Message.DeathQuery Query) : Input;

    /// <summary>The agents whose heartbeats this server is missing now.</summary>
    /// <param name="At">When that was true.</param>
    public sealed record AgentsObserved(AgentObservation Seen, Instant At) : Input;

    /// <summary>A machine has asked this server to join with a node's name. It is a sign of life, whatever the answer.</summary>
    public sealed record NameClaimed(NodeId Node, BootId Boot) : Input;

    /// <summary>The caller no longer waits for this proposal, so it is not repeated.</summary>
    public sealed record Withdrawn(ulong Nonce) : Input;

    /// <summary>An effect was too old to be carried out, usually because the process was paused. The core decides again.</summary>
    public sealed record Returned(Effect Effect) : Input;
}
