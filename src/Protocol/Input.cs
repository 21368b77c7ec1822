using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Where a record came from, so that its ack goes back there and nowhere else (D1).</summary>
/// <param name="Source">Number of the source in this process.</param>
/// <param name="Epoch">Counts openings of the device; an ack of an older epoch is dropped.</param>
/// <param name="KeepsCopies">A kernel stands behind it: it shows a record again until it is acked, and once after.</param>
public readonly record struct DeviceRef(int Source, int Epoch, bool KeepsCopies = true);

/// <summary>Why a connection ended.</summary>
public enum LinkLoss
{
    /// <summary>The stream ended or broke.</summary>
    Closed,

    /// <summary>A live host refused the connection: the agent is down, the machine is not.</summary>
    Refused,

    /// <summary>No answer to the attempt.</summary>
    Unreachable,

    /// <summary>A <c>rasd</c> answered, but one side does not accept the other, as with an expired certificate.</summary>
    Rejected,
}

/// <summary>What enters the core. The loop stamps each with the instant it is given to <c>Step</c>.</summary>
public closed record Input
{
    /// <summary>The instant asked for by <c>NextWake</c> has come.</summary>
    public sealed record Woke : Input;

    /// <summary>The wall clock was read for the first time, or has been set. It dates entries and decides nothing.</summary>
    /// <param name="OffsetMs">Unix time minus the monotonic clock.</param>
    public sealed record WallClockSet(long OffsetMs) : Input;

    /// <summary>A frame of a peer.</summary>
    public sealed record Arrived(LinkId Link, Frame Frame) : Input;

    /// <summary>A connection to the peer is up on this link, whoever dialled it.</summary>
    public sealed record LinkOpened(LinkId Link) : Input;

    /// <summary>No connection is left on this link, or an attempt failed.</summary>
    public sealed record LinkClosed(LinkId Link, LinkLoss Loss) : Input;

    /// <summary>A source caught a word here.</summary>
    /// <param name="Device">Null: said by a caller, who is told by <see cref="Effect.Release"/> all the same.</param>
    public sealed record Raised(Report Report, DeviceRef? Device) : Input;

    /// <summary>The device was opened again: acks for records of older epochs are dropped (D1).</summary>
    public sealed record DeviceReopened(DeviceRef Device) : Input;

    /// <summary>What became of an <see cref="Effect.Release"/>.</summary>
    public sealed record Released(ReportId Report, ReleaseOutcome Outcome) : Input;

    /// <summary>This write and all before it are on disk; told in the order of the writes.</summary>
    public sealed record Persisted(Ticket Ticket) : Input;

    /// <summary>The disk does not take writes now; the same writes are tried again by the runner.</summary>
    public sealed record StorageStalled(string Reason) : Input;

    /// <summary>The <see cref="Effect.RunJob"/> of this kind has ended.</summary>
    public sealed record JobDone(JobKind Kind) : Input;

    /// <summary>News from the external store.</summary>
    public sealed record FromStore(StoreEvent News) : Input;

    /// <summary>The handlers connected to this node now.</summary>
    public sealed record HandlersPresent(EquatableArray<string> Names) : Input;

    /// <summary>A handler that was started here has answered.</summary>
    public sealed record HandlerAnswered(IncidentId Incident, HandlerResult Result) : Input
    {
        /// <summary>Of the call that it answers; 0: no master has made it.</summary>
        public Term Term { get; init; }
    }

    /// <summary>An operator or program wishes an entry; answered by <see cref="Effect.Granted"/>.</summary>
    /// <param name="Nonce">A new one for each try: a master that has refused one refuses it again.</param>
    public sealed record Asked(ulong Nonce, EntryPayload Proposal) : Input
    {
        /// <summary>It is meant for the master of this term, and refused in any other. Default: for whoever is master.</summary>
        public Term OnlyIn { get; init; }
    }

    /// <summary>An operator has this node recover a cluster whose majority is lost; answered by <see cref="Effect.Granted"/>.</summary>
    public sealed record RecoveryOrdered(ulong Nonce, RecoveryOrder Order) : Input;

    /// <summary>An operator has this node found the cluster although control nodes are missing; answered by <see cref="Effect.Granted"/>.</summary>
    /// <param name="Without">All who are missing.</param>
    public sealed record BootstrapOrdered(ulong Nonce, EquatableArray<NodeId> Without, AuditDetails Audit) : Input
    {
        /// <summary>The operator gives up the lost ledger of an earlier cluster (B8).</summary>
        public bool StartsEmpty { get; init; }
    }

    /// <summary>The fence agent asks for a proof of death; answered by <see cref="Effect.Granted"/>, unless a message is lost.</summary>
    public sealed record DeathAsked(Message.DeathQuery Query) : Input;

    /// <summary>Which agents this server misses now.</summary>
    /// <param name="At">When that was true.</param>
    public sealed record AgentsObserved(AgentObservation Seen, Instant At) : Input;

    /// <summary>A machine has asked this server to join with a node's name. It is a sign of life, whatever the answer.</summary>
    public sealed record NameClaimed(NodeId Node, BootId Boot) : Input;

    /// <summary>Nobody waits for this wish any more: it is not asked for again.</summary>
    public sealed record Withdrawn(ulong Nonce) : Input;

    /// <summary>The runner found the effect too old to carry out (a stopped process that woke up).</summary>
    public sealed record Returned(Effect Effect) : Input;
}
