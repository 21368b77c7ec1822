using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Over how many routes a message is sent.</summary>
internal enum Spread
{
    /// <summary>The best link of the peer.</summary>
    One,

    /// <summary>Every link that is up, or one relay hop if none is. During an election, also the relay that is known to work.</summary>
    All,

    /// <summary>Every link, and a relay through each peer that hears the recipient. The election after a master's reported failure uses
    /// this, because it has no time to find out which links are cut.</summary>
    Flood,
}

/// <summary>Collects the effects that the parts of a node produce in the current step.</summary>
/// <remarks>All writes of a step become one <see cref="Effect.Persist"/>, which has a sequence number, its ticket. Work that needs the
/// write to be durable waits until the disk confirms that ticket.</remarks>
internal sealed class StepContext(LinkTable links)
{
    /// <summary>Once this many writes wait for the disk, changes to the outbox are held here, where adding and dropping a report cancel
    /// out. A disk can stay full for hours, and the write queue is bounded.</summary>
    private const int WaitingMax = 4_096;

    private readonly Queue<(Ticket After, Action Do)> gated = new();
    private readonly List<Entry> appended = [];
    private readonly List<StoredReport> outboxPut = [];
    private readonly List<ReportId> outboxDrop = [];

    // The reports whose unwritten drop was cancelled by adding them again. The disk may still have them: see DropFromOutbox.
    private readonly HashSet<ReportId> putAgain = [];
    private readonly List<Effect> behindWrite = [];
    private List<Effect> effects = [];
    private HardState? hardState;
    private LogIndex? truncateFrom;
    private Snapshot? snapshot;
    private Effect.Send? reply;
    private Message? lastReply;
    private Ticket issued;

    // The newest write that the disk will confirm with Input.Persisted. A write that only drops reports is not confirmed.
    private Ticket answered;

    public Instant Now { get; private set; }

    /// <summary>The hash of the recoveries that this node knows, which every frame carries. The node machine sets it.</summary>
    public Func<Lineage> Lineage { get; set; } = static () => default;

    /// <summary>Identifies this process in every frame.</summary>
    public ProcessMark Process { get; init; }

    /// <summary>Everything up to here is on disk.</summary>
    public Ticket Persisted { get; private set; }

    /// <summary>The reply of <see cref="ReplyAfterWrite"/>, if the I/O layer has sent it with the last confirmed write.</summary>
    public Message? SentReply { get; private set; }

    /// <summary>The ticket that the current step's write will get, or the last ticket if the step has written nothing so far.</summary>
    public Ticket Latest => HasWrite ? new Ticket(issued.Value + 1) : issued;

    private bool HasWrite => HasRaftWrite || (!IsDiskBehind && (outboxPut.Count > 0 || outboxDrop.Count > 0));

    private bool HasRaftWrite =>
        hardState is not null || truncateFrom is not null || snapshot is not null || appended.Count > 0;

    // A long run of writes that only drop reports is never confirmed, so the distance between the tickets alone does not show a backlog.
    private bool IsDiskBehind => answered.CompareTo(Persisted) > 0 && issued.Value - Persisted.Value >= WaitingMax;

    public void Begin(Instant now, List<Effect> into)
    {
        Now = now;
        effects = into;
    }

    /// <summary>Emits the step's write after the ordinary effects, so that sending does not wait for it. The effects of
    /// <see cref="EmitAfterWrite"/> follow it.</summary>
    public void End()
    {
        if (HasWrite)
        {
            issued = new Ticket(issued.Value + 1);
            answered = HasRaftWrite || outboxPut.Count > 0 ? issued : answered;
            effects.Add(
                new Effect.Persist(
                    issued,
                    new DiskWrite(
                        hardState,
                        truncateFrom,
                        new([.. appended]),
                        snapshot,
                        new([.. outboxPut]),
                        new([.. outboxDrop])
                    )
                )
                {
                    Reply = reply,
                }
            );
            reply = null;
            hardState = null;
            truncateFrom = null;
            snapshot = null;
            appended.Clear();
            outboxPut.Clear();
            outboxDrop.Clear();
            putAgain.Clear();
        }

        if (behindWrite.Count > 0)
        {
            effects.AddRange(behindWrite);
            behindWrite.Clear();
        }

        links.Flush(Now, this);
    }

    public void Emit(Effect effect) => effects.Add(effect);

    /// <summary>Emits an effect after this step's write. The ledger must hold an entry before it marks that index as committed. Otherwise,
    /// after a crash between the two, it would take the older entry at that index for committed.</summary>
    public void EmitAfterWrite(Effect effect) => behindWrite.Add(effect);

    public void Note(DiagnosticEvent diagnostic) => effects.Add(new Effect.Note(diagnostic));

    /// <returns>False if there is no route to the node, so that nothing was sent.</returns>
    public bool Send(NodeId to, Message message, Spread spread = Spread.One) =>
        links.Send(Now, to, message, spread, this);

    /// <summary>Offers the I/O layer a reply to send once this step's write is on disk. It needs a direct link that is up.</summary>
    public void ReplyAfterWrite(NodeId to, Message.AppendEntriesReply message) =>
        (reply, lastReply) = (links.PrepareReply(to, message, this), message);

    /// <summary>Runs an action once a write is on disk. The write must still be pending, because only <see cref="OnPersisted"/> runs
    /// actions.</summary>
    public void AfterWrites(Ticket after, Action then) => gated.Enqueue((after, then));

    public void OnPersisted(Ticket ticket, bool isReplied = false)
    {
        SentReply = isReplied ? lastReply : null;
        Persisted = ticket;
        while (gated.TryPeek(out var first) && first.After.CompareTo(Persisted) <= 0)
        {
            gated.Dequeue().Do();
        }
    }

    public void WriteHardState(HardState state) => hardState = state;

    public void WriteAppend(Entry entry) => appended.Add(entry);

    public void WriteTruncate(LogIndex from)
    {
        appended.RemoveAll(entry => entry.Index.CompareTo(from) >= 0);
        truncateFrom = truncateFrom is { } earlier && earlier.CompareTo(from) < 0 ? earlier : from;
    }

    public void WriteSnapshot(Snapshot whole) => snapshot = whole;

    public void WriteOutbox(StoredReport report)
    {
        if (outboxDrop.Remove(report.Report.Id))
        {
            putAgain.Add(report.Report.Id);
        }

        outboxPut.Add(report);
    }

    public void DropFromOutbox(ReportId report)
    {
        // While the disk is behind, a report that is still held here was never written, so it needs no drop. The exception is a report that
        // was added again and cancelled its own earlier drop. When the disk keeps up, both changes are written, even for a report that is
        // added and dropped in one step.
        if (!IsDiskBehind || outboxPut.RemoveAll(kept => kept.Report.Id == report) == 0 || putAgain.Remove(report))
        {
            outboxDrop.Add(report);
        }
    }
}
