using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>How widely a message goes.</summary>
internal enum Spread
{
    /// <summary>The best link of the peer.</summary>
    One,

    /// <summary>Every link that is up, and one hop through others where none is; during an election, its detour too.</summary>
    All,

    /// <summary>Every link, and one hop through each peer that hears the addressee: for who has no time to find out what is cut (ADR 65).</summary>
    Flood,
}

/// <summary>Where the machines of one node put what is to be done in the present step.</summary>
/// <remarks>All writes of a step become one <see cref="Effect.Persist"/>; what depends on it waits for its ticket.</remarks>
internal sealed class StepContext(LinkTable links)
{
    /// <summary>So many writes may wait for the disk before words that come and go wait here: a disk can stay full for hours, and its
    /// queue has an end.</summary>
    private const int WaitingMax = 4_096;

    private readonly Queue<(Ticket After, Action Do)> gated = new();
    private readonly List<Entry> appended = [];
    private readonly List<StoredReport> outboxPut = [];
    private readonly List<ReportId> outboxDrop = [];
    private readonly HashSet<ReportId> putAgain = [];
    private readonly List<Effect> behindWrite = [];
    private List<Effect> effects = [];
    private HardState? hardState;
    private LogIndex? truncateFrom;
    private Snapshot? snapshot;
    private Ticket issued;

    // The newest write that is answered: one that only drops words is not.
    private Ticket answered;

    /// <summary>The instant of the present step.</summary>
    public Instant Now { get; private set; }

    /// <summary>This node's lineage, which every frame carries; set by the node machine.</summary>
    public Func<Lineage> Lineage { get; set; } = static () => default;

    /// <summary>This process, which every frame names.</summary>
    public ProcessMark Process { get; init; }

    /// <summary>Everything up to here is on disk.</summary>
    public Ticket Persisted { get; private set; }

    /// <summary>The ticket of the present step's write, if there is one by its end; else the last one's.</summary>
    public Ticket Latest => HasWrite ? new Ticket(issued.Value + 1) : issued;

    private bool HasWrite => HasRaftWrite || (!IsDiskBehind && (outboxPut.Count > 0 || outboxDrop.Count > 0));

    private bool HasRaftWrite =>
        hardState is not null || truncateFrom is not null || snapshot is not null || appended.Count > 0;

    private bool IsDiskBehind => answered.CompareTo(Persisted) > 0 && issued.Value - Persisted.Value >= WaitingMax;

    public void Begin(Instant now, List<Effect> into)
    {
        Now = now;
        effects = into;
    }

    /// <summary>Puts the step's write, if any, before nothing and after everything that does not depend on it.</summary>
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
            );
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

    /// <summary>Behind the write of this step: what the ledger calls committed must be in its log by then, or a crash in
    /// between leaves it with the entries that stood there before, and they would be taken for committed.</summary>
    public void EmitAfterWrite(Effect effect) => behindWrite.Add(effect);

    public void Note(DiagnosticEvent diagnostic) => effects.Add(new Effect.Note(diagnostic));

    /// <returns>False: no road leads there now, and nothing has left.</returns>
    public bool Send(NodeId to, Message message, Spread spread = Spread.One) =>
        links.Send(Now, to, message, spread, this);

    /// <summary>Runs once a write that is not on disk yet is there.</summary>
    public void AfterWrites(Ticket after, Action then) => gated.Enqueue((after, then));

    public void OnPersisted(Ticket ticket)
    {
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
        // A word that waits here never was on the disk, unless it took back its own drop. One that ends in its own step is written all the same.
        if (!IsDiskBehind || outboxPut.RemoveAll(kept => kept.Report.Id == report) == 0 || putAgain.Remove(report))
        {
            outboxDrop.Add(report);
        }
    }
}
