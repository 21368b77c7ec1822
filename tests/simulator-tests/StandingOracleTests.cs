using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Who may ask for votes and who may say yes, what a follower may say of its log, and when a master may go: each rule is broken once.</summary>
public sealed class StandingOracleTests
{
    private static readonly ProtocolOptions Options = new();

    [Theory]
    [InlineData(3, null)]
    [InlineData(1, "has read of term 3 (AppendEntriesReply), and stays in term 1")]
    public void LaterTerm_ThatIsReadAndNotTaken_IsReported(long term, string? says)
    {
        var trace = Bootstrapped()
            .Hear(A, B, new Message.AppendEntriesReply(new Term(3), DiskOf(B), false, new LogIndex(1), 0))
            .Decide(A, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Follower, new Term(term))))
            .Raise(ReportOf(A, C));
        Matches(trace.Judge(new LaterTerms(new RelayedCopies())), says);
    }

    // The second entry is of an earlier master, which nobody else may have.
    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "has confirmed its log up to 1")]
    public void Follower_SaysNoMoreThanItsMasterHasConfirmed(long says, string? reason)
    {
        var trace = LeftAlone();
        trace.Send(B, C, new Message.AppendEntriesReply(new Term(2), DiskOf(B), true, new LogIndex(says), 1));
        Matches(trace.Judge(new ConfirmedLog()), reason);
    }

    [Fact]
    public void Follower_CommitsWhatItsMasterHasNotConfirmed_IsReported() =>
        Matches(
            LeftAlone().Commit(B, Entry(2, new EntryPayload.NoOp())).Judge(new ConfirmedLog()),
            "#1 calls 2 committed"
        );

    // Its disk has the second entry of term 1 yet, where C's of term 2 is on its way.
    [Theory]
    [InlineData(true, 2, false)]
    [InlineData(false, 2, true)]
    // Life 910000000014531: what it had told the master before, truly, takes another road now.
    [InlineData(false, 1, false)]
    public void Follower_SaysThatItHasWhatIsNotWritten_IsReported(bool isWritten, long term, bool isReported)
    {
        var entry = Entry(2, new EntryPayload.NoOp(), term: 2);
        var append = new Message.AppendEntries(
            new Term(2),
            DiskOf(C),
            new LogIndex(1),
            new Term(1),
            default,
            2,
            [entry]
        );
        var write = DiskWrite.Nothing with { TruncateFrom = new LogIndex(2), Append = [entry] };
        var trace = LeftAlone().Take(B, Frame(C, append)).Decide(B, new Effect.Persist(new Ticket(9), write));
        if (isWritten)
        {
            trace.Add(new Sighting.Stored(trace.At, B, write));
        }

        trace.Send(B, C, new Message.AppendEntriesReply(new Term(term), DiskOf(B), true, new LogIndex(2), 2));
        Matches(trace.Judge(new ConfirmedLog()), isReported ? "its disk has still that of term 1" : null);
    }

    // Its beats are late from 2 s on, and it is to be followed 2.9 s after that can be seen.
    [Theory]
    [InlineData(false, 4.8, false)]
    [InlineData(false, 5, true)]
    [InlineData(true, 5.8, false)]
    [InlineData(true, 6, true)]
    public void Master_WhoseQueueFills_IsReportedLaterOnARouteThatIsYoungerThanThat(
        bool isRouteNew,
        double leadsFor,
        bool isReported
    )
    {
        var beat = new Message.AppendEntries(new Term(1), DiskOf(A), new LogIndex(1), new Term(1), default, 5, []);
        var trace = Bootstrapped().Send(A, B, beat);
        (isRouteNew ? trace : trace.LinkUp(B, A))
            .FillQueue(A, seconds: 10)
            .After(1)
            .LinkUp(B, A)
            .After(leadsFor - 1)
            .Send(A, B, beat)
            .Reports(new TimelyMaster(Options), "none of its beats has come in time")
            .ShouldBe(isReported);
    }

    /// <summary>B has an entry of A alone, and C leads now.</summary>
    private static Trace LeftAlone() =>
        Bootstrapped()
            .Store(B, Entry(2, new EntryPayload.NoOp()))
            .Take(
                B,
                Frame(
                    C,
                    new Message.AppendEntries(
                        new Term(2),
                        DiskOf(C),
                        new LogIndex(1),
                        new Term(1),
                        new LogIndex(2),
                        1,
                        []
                    )
                )
            );

    private static void Matches(string? reason, string? says)
    {
        if (says is null)
        {
            reason.ShouldBeNull();
        }
        else
        {
            reason.ShouldNotBeNull().ShouldContain(says);
        }
    }

    private static Input.Arrived Frame(NodeId from, Message message) =>
        new(new LinkId(from, new Die(0), TransportKind.Grpc), new Frame(1, 0, 0, message));
}
