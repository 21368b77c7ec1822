using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using ClusterRas.Simulator.World;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What people are told, and what the log says of itself: the oracles are shown true stories, and the same with one thing wrong.</summary>
public sealed class ReportedOracleTests
{
    private static readonly AuditDetails Anna = new("anna", "", 0);
    private static readonly EventReport OfC = ReportOf(B, C);

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Node_ThatTellsAnotherStoryThanTheLog_IsReported(long saysUpTo, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, new EntryPayload.HandlerDeclared(Handler("drain"))));
        var status = trace.StatusOf(A) with { CommitIndex = new LogIndex(saysUpTo) };
        trace.Add(new Sighting.StatusRead(trace.At, A, status));
        IsReported(trace.Judge(new StatusAtTheEnd(new ProtocolOptions())), "tells another story").ShouldBe(isReported);
    }

    // Who has no seat learns of a new master with its next heartbeat.
    [Theory]
    [InlineData(0.2, false)]
    [InlineData(1, true)]
    public void Node_ThatNamesTheFormerMaster_IsReportedUnlessTheNewOneHasJustBegun(double leadsFor, bool isReported)
    {
        var trace = Bootstrapped();
        var state = ClusterState.Empty.Apply(BootstrapEntry, default);
        foreach (var node in new[] { A, B, C })
        {
            var joined = Entry(2 + node.Value, new EntryPayload.Joined(node, BootOf(node), DiskOf(node)));
            trace.Agree(joined);
            state = state.Apply(joined, default);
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
                State = state,
            };
            trace.Add(new Sighting.StatusRead(trace.At, node, status));
        }

        IsReported(trace.Settle(A, B, C).Judge(new StatusAtTheEnd(new ProtocolOptions())), "#2 says that #0 is master")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Stop_IsGrantedWhenTheVoteIsFree(bool isFree)
    {
        var proposal = new EntryPayload.StopPlanned(C, BootOf(C), false, Anna);
        var removal = new EntryPayload.GroupChanged(
            [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
            new Voter(C, DiskOf(C)),
            GroupCause.Stopped,
            null
        );
        var trace = Bootstrapped().Take(A, new Input.Asked(7, proposal)).Agree(Entry(2, proposal));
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
    public void Topology_SaysWhoLeft(bool isReported)
    {
        var now = Three.Topology;
        var next = TopologyEdit.Of(now, C, Simulator.Faults.TopologyEditKind.Remove, new Prng(1)).ShouldNotBeNull();
        var change = TopologyEdit.Proposal(now, next, 1) with
        {
            Version = 1,
            Former = isReported ? [new FormerNode(C, now[C].Name)] : [],
        };
        IsReported(Bootstrapped().Agree(Entry(2, change)).Judge(new OneTopology()), "nor says that it left")
            .ShouldBe(!isReported);
    }

    [Theory]
    [InlineData(2, true, false)]
    [InlineData(2, false, true)]
    [InlineData(1, false, false)]
    public void Act_OfAnOperatorThatANodeDoesNotTell_IsReported(long knowsUpTo, bool tellsIt, bool isReported)
    {
        var entry = Entry(2, new EntryPayload.StopPlanned(C, BootOf(C), false, Anna));
        var reason = Bootstrapped()
            .Agree(entry)
            .Tell(A, new LogIndex(knowsUpTo), tellsIt ? [entry] : [])
            .Judge(new CompleteAuditLog());
        IsReported(reason, "does not tell that somebody did this").ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(EventKind.Panic, false, null)]
    [InlineData(EventKind.KernelReboot, false, "is a KernelReboot, and a Panic was told")]
    [InlineData(EventKind.Panic, true, "has ended as Rebooted, and by the log it is open")]
    public void Incident_ReportedOtherwiseThanItWas_IsReported(EventKind kind, bool isClosed, string? says)
    {
        var id = new IncidentId(new LogIndex(2));
        Entry[] entries =
        [
            Entry(2, Opened(ReportOf(A, C, EventKind.KernelReboot), C)),
            Entry(3, new EntryPayload.Reported(id, OfC, 0, null)),
        ];
        var trace = Bootstrapped().Agree(entries);
        var state = entries.Aggregate(ClusterState.Empty, (known, entry) => known.Apply(entry, trace.Now));
        var reported = state.Incidents[id] with { Kind = kind, Closed = isClosed ? CloseReason.Rebooted : null };
        var status = trace.StatusOf(A) with
        {
            CommitIndex = new LogIndex(3),
            State = state with { Incidents = state.Incidents.SetItem(id, reported) },
        };
        var reason = trace.Add(new Sighting.StatusRead(trace.At, A, status)).Judge(new ShownIncidents());
        (says is null ? reason is null : IsReported(reason, says)).ShouldBeTrue(reason);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Snapshot_OfAnotherTermThanItsLastEntry_IsReported(long term, bool isReported)
    {
        var snapshot = new Snapshot(new LogIndex(1), new Term(term), [BootstrapEntry]);
        IsReported(
                Bootstrapped()
                    .Store(A, DiskWrite.Nothing with { Snapshot = snapshot })
                    .Judge(new SnapshotMatchesLog(new ProtocolOptions())),
                "that entry is of term 1"
            )
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Incidents_OfOneBoot_AreNumbered(int second, bool isReported) =>
        IsReported(
                Bootstrapped()
                    .Agree(
                        Entry(2, Opened(OfC, C)),
                        Entry(
                            3,
                            new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.Contradicted, "")
                        ),
                        Entry(4, Opened(ReportOf(A, C), C) with { SurvivedIncidents = second })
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
        var report = ReportOf(C, C, EventKind.PowerOff);
        var trace = Bootstrapped()
            .Agree(
                Entry(2, Opened(report, C)),
                Entry(3, new EntryPayload.Released(id, report.Id, Verdict.Recorded, ReleaseOutcome.Late, 0))
            );
        if (isClosed)
        {
            trace.Decide(
                A,
                new Effect.Note(new DiagnosticEvent.IncidentClosed(id, new Term(1), CloseReason.Noted, ""))
            );
        }

        IsReported(trace.Settle(A, B, C).Judge(new EveryReportEnds()), "was not let go").ShouldBe(!isClosed);
    }

    private static bool IsReported(string? reason, string says) =>
        reason?.Contains(says, StringComparison.Ordinal) ?? false;
}
