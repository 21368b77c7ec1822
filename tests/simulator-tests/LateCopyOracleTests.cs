using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Frames that come when their time is over: what a node must not make of them, and what it is not blamed for.</summary>
public sealed class LateCopyOracleTests
{
    private const ulong OwnNonce = 5;
    private static readonly LinkId ToB = new(B, new Die(0), TransportKind.Grpc);
    private static readonly Message.AppendEntriesReply OfTermThree = new(new Term(3), DiskOf(C), false, default, 0);

    [Theory]
    [InlineData(OwnNonce, false)]
    [InlineData(OwnNonce + 1, true)]
    public void Start_MeantForAnotherProcess_IsReported(ulong process, bool isReported) =>
        Obeys(Greeted(), term: 2, process).Reports(new MeantStarts(), "meant for another").ShouldBe(isReported);

    [Theory]
    [InlineData(RaftRole.Follower, false)]
    [InlineData(RaftRole.Leader, true)]
    public void Start_OfAnEarlierMaster_IsReportedWhereALaterOneObeysIt(RaftRole role, bool isReported) =>
        Obeys(Greeted().Decide(A, new Effect.Note(new DiagnosticEvent.RoleChanged(role, new Term(3)))), term: 2)
            .Reports(new MeantStarts(), "leads itself in term 3")
            .ShouldBe(isReported);

    [Theory]
    [InlineData(2, false, true)]
    [InlineData(3, false, true)]
    [InlineData(3, true, false)]
    [InlineData(4, false, false)]
    public void Start_AfterOneOfNoEarlierTerm_IsReportedUnlessThatCameBack(long term, bool cameBack, bool isReported)
    {
        var trace = Obeys(Greeted(), term: 3);
        Obeys(cameBack ? trace.Take(A, new Input.Returned(StartOf(3))) : trace, term)
            .Reports(new MeantStarts(), "has started it on one of term 3")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void Start_AnsweredWithAnotherRunsAnswer_IsReported(long term, bool isReported)
    {
        var result = new HandlerResult("fence", HandlerOutcome.Failed, 0, "");
        Greeted()
            .Hear(A, B, new Message.HandlerStart(StartOf(3).Call, OwnNonce, default))
            .Send(A, B, new Message.HandlerAnswer(default, result) { Term = new Term(term) })
            .Reports(new MeantStarts(), "with what was said to the one in term 2")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Peer_StaysLetIn_BesideADroppedHelloOfAnotherProcess(bool isDropped, bool isReported)
    {
        var trace = Bootstrapped()
            .Hear(A, B, HelloOf(B, nonce: 2))
            .Decide(A, new Effect.Note(new DiagnosticEvent.LinkUp(ToB)));
        var former = new Input.Arrived(ToB, new Frame(0, 0, 0, HelloOf(B, nonce: 1)));
        trace
            .Add(new Sighting.Took(trace.At, A, trace.Now, former, trace.Now) { IsVoid = isDropped })
            .Hear(A, B, OfTermThree)
            .Send(A, B, OfTermThree)
            .Reports(new Outsiders(), "whom it has not let in")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData("from a different cluster or recovery", 7, false)]
    [InlineData("from a different cluster or recovery", 8, true)]
    [InlineData("before its hello", 7, true)]
    public void LaterTerm_InACopyOfWhatWasUnwrappedAndDropped_NeedNotBeTaken(
        string droppedAs,
        ulong second,
        bool isReported
    ) =>
        Bootstrapped()
            .Hear(A, B, new Message.Relayed(C, A, 7, 0, OfTermThree))
            .Decide(A, new Effect.Note(new DiagnosticEvent.FrameDropped(ToB, droppedAs)))
            .Hear(A, B, new Message.Relayed(C, A, second, 0, OfTermThree))
            .Raise(ReportOf(A, C))
            .Reports(new LaterTerms(new RelayedCopies()), "has read of term 3")
            .ShouldBe(isReported);

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(0, true, false)]
    [InlineData(9, false, true)]
    [InlineData(9, true, true)]
    public void Beat_OfAnotherLineageThatIsAccepted_IsReported(ulong lineage, bool isRelayed, bool isReported)
    {
        var beat = new Message.AppendEntries(new Term(1), DiskOf(B), default, default, default, 1, []);
        var frame = isRelayed
            ? new Frame(1, 0, 0, new Message.Relayed(C, A, 7, 0, beat) { Lineage = new Lineage(lineage) })
            : new Frame(1, 0, 0, beat) { Lineage = new Lineage(lineage) };
        Bootstrapped()
            .Take(A, new Input.Arrived(ToB, frame))
            .Send(A, isRelayed ? C : B, new Message.AppendEntriesReply(new Term(1), DiskOf(A), true, default, 1))
            .Reports(new OwnLineage(new RelayedCopies()), "answers AppendEntries of another lineage")
            .ShouldBe(isReported);
    }

    // Both words are read at once here; the book that is told is folded a while later, or not.
    [Theory]
    [InlineData(0, false, false)]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    public void Window_ReportedLongerThanItIs_IsReportedUnlessASnapshotHasCome(
        double foldedAfter,
        bool isRestored,
        bool isReported
    )
    {
        Entry[] entries =
        [
            Entry(2, Opened(ReportOf(A, C), C)),
            Entry(3, new EntryPayload.Reported(new IncidentId(new LogIndex(2)), ReportOf(B, C), 0, 4_000)),
        ];
        var trace = Bootstrapped().Agree(entries);
        Array.ForEach(entries, entry => trace.Decide(A, new Effect.Note(new DiagnosticEvent.EntryCommitted(entry))));
        if (isRestored)
        {
            trace.Decide(
                A,
                new Effect.Restored(new Snapshot(new LogIndex(3), new Term(1), [BootstrapEntry, .. entries]))
            );
        }

        trace
            .After(foldedAfter)
            .Tell(A, new LogIndex(3), entries)
            .Reports(new ReportedDeadlines(), "the first of its words' ends at 24")
            .ShouldBe(isReported);
    }

    private static Message.Hello HelloOf(NodeId node, ulong nonce) =>
        new(node, BootOf(node), DiskOf(node), new ClusterId(1), "", nonce, 0, false);

    private static Trace Greeted() => Bootstrapped().Send(A, B, HelloOf(A, OwnNonce));

    private static Effect.StartHandler StartOf(long term) =>
        new(
            new HandlerCall(default, "fence", C, EventKind.Panic, null, TimeSpan.FromSeconds(1), new Term(term)),
            new Decision(new Term(term), default)
        );

    private static Trace Obeys(Trace trace, long term, ulong process = OwnNonce) =>
        trace.Hear(A, B, new Message.HandlerStart(StartOf(term).Call, process, default)).Decide(A, StartOf(term));
}
