using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What the oracles of the control group must report.</summary>
public sealed class GroupOracleTests
{
    private static readonly EventReport OfC = ReportOf(A, C);

    private static Voter Voter(NodeId node) => new(node, DiskOf(node));

    private static EntryPayload.GroupChanged Without(NodeId node, params NodeId[] left) =>
        new([.. left.Select(Voter)], Voter(node), GroupCause.Died, new IncidentId(new LogIndex(2)));

    private static EntryPayload.GroupChanged Stopped(NodeId node, params NodeId[] left) =>
        new([.. left.Select(Voter)], Voter(node), GroupCause.Stopped, null);

    /// <summary>Node C was told to die, and that is committed at 2.</summary>
    private static Trace Reported() => Bootstrapped().Raise(OfC).Agree(Entry(2, Opened(OfC, C)));

    [Theory]
    [InlineData(3, 2, "nothing")]
    [InlineData(3, 1, "founds a cluster without #2")]
    [InlineData(6, 2, "hears 3 of 6 nodes")]
    public void FirstStart_WithoutEnoughOfTheTopology_IsReported(int nodes, int heard, string says)
    {
        var trace = new Trace().Start(A);
        foreach (var other in new[] { B, C }.Take(heard))
        {
            trace.Decide(
                A,
                new Effect.Note(new DiagnosticEvent.LinkUp(new LinkId(other, new Die(0), TransportKind.Grpc)))
            );
        }

        (
            trace
                .Store(A, BootstrapEntry)
                .Judge(
                    new FirstStart(new ProtocolOptions(), new Hearing(new ProtocolOptions())),
                    new Shape(nodes, 3, 1, false)
                )
            ?? "nothing"
        ).ShouldContain(says);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(9, true)]
    public void FirstStart_BesideAPeerWithACluster_IsReported(uint cluster, bool isReported)
    {
        var trace = new Trace().Start(A);
        foreach (var other in new[] { B, C })
        {
            trace
                .Hear(
                    A,
                    other,
                    new Message.Hello(other, BootOf(other), DiskOf(other), new ClusterId(cluster), "", 1, 1, false)
                )
                .Decide(
                    A,
                    new Effect.Note(new DiagnosticEvent.LinkUp(new LinkId(other, new Die(0), TransportKind.Grpc)))
                );
        }

        var options = new ProtocolOptions();
        trace
            .Store(A, BootstrapEntry)
            .Reports(new FirstStart(options, new Hearing(options)), "beside a peer that has one")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0.3, false)]
    [InlineData(3, true)]
    public void Voter_OfADiskThatIsGone_IsReported_OnceItsMasterMustHaveMissedIt(double afterSeconds, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, Stopped(C, A, B))).After(1);
        trace.Add(new Sighting.Stopped(trace.At, C, "crash")).StartOnAnotherDisk(C).After(afterSeconds);
        trace.Store(
            A,
            Entry(3, new EntryPayload.GroupChanged([Voter(A), Voter(B), Voter(C)], Voter(C), GroupCause.Seated, null))
        );
        (trace.Judge(new GroupRules(new ProtocolOptions())) ?? "")
            .Contains("no cause", StringComparison.Ordinal)
            .ShouldBe(isReported);
    }

    [Fact]
    public void Group_ReportedVoterRemoved_IsFine() =>
        Reported().Store(A, Entry(3, Without(C, A, B))).Judge(new GroupRules(new ProtocolOptions())).ShouldBeNull();

    [Fact]
    public void Group_TwoVotersAtOnce_IsReported() =>
        Reported()
            .Store(A, Entry(3, Without(C, A)))
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("more than one seat");

    [Fact]
    public void Group_ChangedBeforeTheFirstCommitOfItsTerm_IsReported() =>
        Reported()
            .Store(A, Entry(3, Without(C, A, B), term: 4))
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("before anything of term 4");

    [Fact]
    public void Group_ChangedWhileAnotherChangeIsOpen_IsReported() =>
        Reported()
            .Store(A, Entry(3, Without(C, A, B)), Entry(4, Without(B, A)))
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("while the one at 3 is not committed");

    [Fact]
    public void Group_RemovalWithoutAReport_IsReported() =>
        Bootstrapped()
            .Store(A, Entry(2, Without(C, A, B)))
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("is not committed or not about it");

    [Fact]
    public void Group_LeftWithoutALiveMajority_IsReported() =>
        Reported()
            .Add(new Simulator.Sighting.Stopped(TimeSpan.FromSeconds(20), B, "off"))
            .After(2)
            .Store(A, Entry(3, Without(C, A, B)))
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("only [#0] live");

    [Fact]
    public void Group_RemovalSentToTheRemoved_IsReportedUntilItIsCommitted()
    {
        var removal = Entry(3, Without(C, A, B));
        var append = new Message.AppendEntries(
            new Term(1),
            DiskOf(A),
            new LogIndex(2),
            new Term(1),
            new LogIndex(2),
            9,
            [removal]
        );
        Reported()
            .Store(A, removal)
            .Send(A, C, append)
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("its own removal");
        Reported()
            .Store(A, removal)
            .Store(B, removal)
            .Commit(A, removal)
            .Send(A, C, append)
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldBeNull();
    }

    [Fact]
    public void Group_CommittedByTheNewerMajority_IsFineAndByFewerIsReported()
    {
        var removal = Entry(3, Without(C, A, B));
        Reported().Store(A, removal).Store(B, removal).Commit(A, removal).Judge(new DurableAnswers()).ShouldBeNull();
        Reported()
            .Store(A, removal)
            .Store(C, removal)
            .Commit(A, removal)
            .Judge(new DurableAnswers())
            .ShouldNotBeNull()
            .ShouldContain("only the disks of [#0] hold it");
    }

    [Fact]
    public void RefusedTopology_NodeWithAnotherTopologyTakesTheLog_IsReported() =>
        Bootstrapped()
            .StartOnAnotherTopology(C, BootstrapEntry)
            .Store(C, Entry(2, new EntryPayload.NoOp()))
            .Judge(new RefusedTopology())
            .ShouldNotBeNull()
            .ShouldContain("on a map that is not the others'");

    [Fact]
    public void RefusedTopology_LastVoterWithAnotherTopologyLeads_IsFine() =>
        Bootstrapped()
            .StartOnAnotherTopology(C, BootstrapEntry, Entry(2, Without(A, B, C)), Entry(3, Without(B, C)))
            .Store(C, Entry(4, new EntryPayload.NoOp()))
            .Judge(new RefusedTopology())
            .ShouldBeNull();

    [Fact]
    public void Stop_VoterTakenWhileAFollowerCouldHaveOne_IsReported() =>
        Bootstrapped()
            .After(6)
            .Store(A, Entry(2, Without(C, A, B)))
            .Store(A, Entry(3, Stopped(B, A)))
            .Judge(new StoppedVoters())
            .ShouldNotBeNull()
            .ShouldContain("leaves 1 where #0 #2 could sit");

    [Fact]
    public void Stop_VoterTakenWhereNobodyElseIs_IsFine() =>
        Bootstrapped().After(6).Store(A, Entry(2, Stopped(C, A, B))).Judge(new StoppedVoters()).ShouldBeNull();

    [Fact]
    public void Disk_CalledLostThatIsTheSameAsEver_IsReported() =>
        Bootstrapped()
            .Store(A, Entry(2, new EntryPayload.DiskLost(B, DiskOf(B), DiskOf(B))))
            .Judge(new GroupRules(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("never went back");
}
