using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using ClusterRas.Simulator.World;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What people are told, and what the log says of itself: the oracles are shown true stories, and the same with one thing wrong.</summary>
public sealed class ToldOracleTests
{
    private static readonly Warrant Anna = new("anna", "", 0);
    private static readonly Words OfC = WordsOf(B, C);

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Node_ThatTellsAnotherStoryThanTheLog_IsReported(long saysUpTo, bool isReported)
    {
        var trace = Founded().Agree(Entry(2, new EntryPayload.HandlerDeclared(Handler("drain"))));
        var status = trace.StatusOf(A) with { CommitIndex = new LogIndex(saysUpTo) };
        trace.Add(new Sighting.Told(trace.At, A, status));
        IsReported(trace.Judge(new StatusAtTheEnd(new ProtocolOptions())), "tells another story").ShouldBe(isReported);
    }

    // Who has no seat learns of a new master with its next heartbeat.
    [Theory]
    [InlineData(0.2, false)]
    [InlineData(1, true)]
    public void Node_ThatNamesTheFormerMaster_IsReportedUnlessTheNewOneHasJustBegun(double leadsFor, bool isReported)
    {
        var trace = Founded();
        var book = IncidentBook.Empty.Apply(Founding, default);
        foreach (var node in new[] { A, B, C })
        {
            var joined = Entry(2 + node.Value, new EntryPayload.Joined(node, LifeOf(node), DiskOf(node)));
            trace.Agree(joined);
            book = book.Apply(joined, default);
        }

        trace.After(30).Agree(Entry(5, new EntryPayload.NoOp(), term: 2)).After(leadsFor);
        foreach (var node in new[] { A, B, C })
        {
            var status = trace.StatusOf(node) with
            {
                Role = node == B ? RaftRole.Leader : RaftRole.Follower,
                IsReady = node == B,
                Master = node == C ? A : B,
                Term = new Term(node == C ? 1 : 2),
                Health = [NodeHealth.Up, NodeHealth.Up, NodeHealth.Up],
                CommitIndex = new LogIndex(4),
                Book = book,
            };
            trace.Add(new Sighting.Told(trace.At, node, status));
        }

        IsReported(trace.Settle(A, B, C).Judge(new StatusAtTheEnd(new ProtocolOptions())), "#2 says that #0 is master")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Stop_IsGrantedWhenTheSeatIsFree(bool isFree)
    {
        var wish = new EntryPayload.StopPlanned(C, LifeOf(C), false, Anna);
        var removal = new EntryPayload.GroupChanged(
            [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
            new Voter(C, DiskOf(C)),
            GroupCause.Stopped,
            null
        );
        var trace = Founded().Take(A, new Input.Asked(7, wish)).Agree(Entry(2, wish));
        if (isFree)
        {
            trace.Agree(Entry(3, removal));
        }

        IsReported(trace.Decide(A, new Effect.Granted(7, "")).Judge(new TrueGrants()), "which has a seat")
            .ShouldBe(!isFree);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Map_SaysWhoLeft(bool isSaid)
    {
        var now = Three.Topology;
        var next = MapEdit.Of(now, C, Simulator.Faults.MapAct.Remove, new Prng(1)).ShouldNotBeNull();
        var change = MapEdit.Wish(now, next, 1) with
        {
            Version = 1,
            Former = isSaid ? [new FormerNode(C, now[C].Name)] : [],
        };
        IsReported(Founded().Agree(Entry(2, change)).Judge(new OneMap()), "nor says that it left").ShouldBe(!isSaid);
    }

    [Theory]
    [InlineData(2, true, false)]
    [InlineData(2, false, true)]
    [InlineData(1, false, false)]
    public void Act_OfAnOperatorThatANodeDoesNotTell_IsReported(long knowsUpTo, bool tellsIt, bool isReported)
    {
        var act = Entry(2, new EntryPayload.StopPlanned(C, LifeOf(C), false, Anna));
        var reason = Founded().Agree(act).Tell(A, new LogIndex(knowsUpTo), tellsIt ? [act] : []).Judge(new ToldActs());
        IsReported(reason, "does not tell that somebody did this").ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(EventKind.Panic, false, null)]
    [InlineData(EventKind.KernelReboot, false, "is a KernelReboot, and a Panic was told")]
    [InlineData(EventKind.Panic, true, "has ended as Rebooted, and by the log it is open")]
    public void Incident_ToldOtherwiseThanItWas_IsReported(EventKind kind, bool isClosed, string? says)
    {
        var id = new IncidentId(new LogIndex(2));
        Entry[] entries =
        [
            Entry(2, Opened(WordsOf(A, C, EventKind.KernelReboot), C)),
            Entry(3, new EntryPayload.Reported(id, OfC, 0, null)),
        ];
        var trace = Founded().Agree(entries);
        var book = entries.Aggregate(IncidentBook.Empty, (known, entry) => known.Apply(entry, trace.Now));
        var told = book.Incidents[id] with { Kind = kind, Closed = isClosed ? CloseReason.Rebooted : null };
        var status = trace.StatusOf(A) with
        {
            CommitIndex = new LogIndex(3),
            Book = book with { Incidents = book.Incidents.SetItem(id, told) },
        };
        var reason = trace.Add(new Sighting.Told(trace.At, A, status)).Judge(new ToldIncidents());
        (says is null ? reason is null : IsReported(reason, says)).ShouldBeTrue(reason);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Snapshot_OfAnotherTermThanItsLastEntry_IsReported(long term, bool isReported)
    {
        var snapshot = new Snapshot(new LogIndex(1), new Term(term), [Founding]);
        IsReported(
                Founded()
                    .Store(A, DiskWrite.Nothing with { Snapshot = snapshot })
                    .Judge(new SnapshotBook(new ProtocolOptions())),
                "that entry is of term 1"
            )
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Claims_OfOneLife_AreNumbered(int second, bool isReported) =>
        IsReported(
                Founded()
                    .Agree(
                        Entry(2, Opened(OfC, C)),
                        Entry(
                            3,
                            new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.Contradicted, "")
                        ),
                        Entry(4, Opened(WordsOf(A, C), C) with { Claim = second })
                    )
                    .Judge(new OneIncident()),
                "are both claim 0"
            )
            .ShouldBe(isReported);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void PowerOff_ThatWasVetoed_IsClosed(bool isClosed)
    {
        var id = new IncidentId(new LogIndex(2));
        var words = WordsOf(C, C, EventKind.PowerOff);
        var trace = Founded()
            .Agree(
                Entry(2, Opened(words, C)),
                Entry(3, new EntryPayload.Released(id, words.Id, Verdict.Recorded, ReleaseOutcome.Late, 0))
            );
        if (isClosed)
        {
            trace.Decide(A, new Effect.Note(new Fact.IncidentClosed(id, new Term(1), CloseReason.Noted, "")));
        }

        IsReported(trace.Settle(A, B, C).Judge(new EveryWordEnds()), "was not let go").ShouldBe(!isClosed);
    }

    private static bool IsReported(string? reason, string says) =>
        reason?.Contains(says, StringComparison.Ordinal) ?? false;
}
