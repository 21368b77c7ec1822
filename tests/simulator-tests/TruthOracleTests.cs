using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracles that hold against the world what a master chooses and what handlers wanted.</summary>
public sealed class TruthOracleTests
{
    private static readonly EventReport OfC = ReportOf(A, C);
    private static readonly IncidentId Second = new(new LogIndex(2));

    private static readonly Message.TimeoutNow Proposal = new(new Term(1), new Trace().Now);

    private static Trace Reported() => Bootstrapped().Raise(OfC).Agree(Entry(2, Opened(OfC, C)));

    [Theory]
    [InlineData(7, true)]
    [InlineData(8, false)]
    public void Death_ThatIsPutToAnEarlierBoot_IsReported(int bootCounter, bool isReported)
    {
        var trace = Bootstrapped()
            .Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []))
            .Start(C, bootCounter: 8)
            .Agree(Entry(2, new EntryPayload.Joined(C, BootOf(C, 8), DiskOf(C))))
            .After(3);
        trace.Add(new Sighting.Stopped(trace.At, C, "panic"));
        var opened = Opened(OfC, C) with { Boot = BootOf(C, bootCounter) };
        var reason = trace.Raise(OfC).Store(A, Entry(3, opened)).Judge(new TrueBoots());
        (reason?.Contains("with which life", StringComparison.Ordinal) ?? false).ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(2, 2, true)]
    [InlineData(2, 1, false)]
    public void Successor_WhoDoesNotLeadSoon_IsReported(long term, int leads, bool isReported)
    {
        var reason = Bootstrapped()
            .Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []))
            .Send(A, B, Proposal)
            .After(0.6)
            .Send(
                new NodeId(leads),
                A,
                new Message.AppendEntries(new Term(term), DiskOf(new NodeId(leads)), default, default, default, 2, [])
            )
            .Judge(new PromptHandover(new ProtocolOptions()));
        (reason?.Contains("hands over to #1", StringComparison.Ordinal) ?? false).ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Successor_RequestedByAnOperator_IsAsked(bool isAsked)
    {
        var beat = new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []);
        var proposal = new EntryPayload.HandoverAsked(B, new AuditDetails("anna", "", 7));
        var trace = Bootstrapped().Send(A, B, beat).Agree(Entry(2, proposal));
        if (isAsked)
        {
            trace.Send(A, B, new Message.TimeoutNow(new Term(1), trace.Now));
        }

        var reason = trace.After(0.8).Send(A, C, beat).Judge(new PromptHandover(new ProtocolOptions()));
        (reason?.Contains("has asked nobody", StringComparison.Ordinal) ?? false).ShouldBe(!isAsked, reason);
    }

    [Theory]
    [InlineData(0.5, true, false)]
    [InlineData(0.6, true, true)]
    [InlineData(0.6, false, true)]
    public void Answer_ThatLeavesLate_IsReported(double seconds, bool isRelayed, bool isReported)
    {
        var trace = Bootstrapped();
        Message answer = new Message.Answering(OfC.Id, null, Verdict.Recorded, 0, new Term(1), trace.Now);
        answer = isRelayed ? new Message.Relayed(A, B, 1, 1, answer) : answer;
        var reason = trace.After(seconds).Send(A, C, answer).Judge(new FreshDecisions(new ProtocolOptions()));
        (reason?.Contains("after it was decided", StringComparison.Ordinal) ?? false).ShouldBe(isReported, reason);
    }

    [Fact]
    public void Handlers_AskedAboutAnotherKind_IsReported()
    {
        var drain = Handler("drain") with { Kinds = [EventKind.LinkChange] };
        Bootstrapped()
            .Agree(Entry(2, Opened(OfC, C, drain)))
            .Judge(new HandlerRules())
            .ShouldNotBeNull()
            .ShouldContain("which it did not want");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Handler_ThatWasDroppedAndIsAsked_IsReported(bool isDropped) =>
        Bootstrapped()
            .Agree(Entry(2, new EntryPayload.HandlerDeclared(Handler("drain"))))
            .Agree(Entry(3, new EntryPayload.HandlerDropped(isDropped ? "drain" : "page")))
            .Agree(Entry(4, Opened(OfC, C, Handler("drain"))))
            .Reports(new DeclaredHandlers(), "drain is asked about incident 4, and is not declared so")
            .ShouldBe(isDropped);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Drop_GrantedWhileTheHandlerStands_IsReported(bool stands)
    {
        var drop = new EntryPayload.HandlerDropped("drain");
        var trace = Bootstrapped()
            .Agree(Entry(2, new EntryPayload.HandlerDeclared(Handler("drain"))))
            .Take(A, new Input.Asked(7, drop));
        (stands ? trace : trace.Agree(Entry(3, drop)))
            .Decide(A, new Effect.Granted(7, ""))
            .Reports(new TrueGrants(), "HandlerDropped")
            .ShouldBe(stands);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Drop_GrantedBesideADeclaration_IsReportedIfThatCameBeforeTheProposal(bool cameBefore)
    {
        var declared = Entry(2, new EntryPayload.HandlerDeclared(Handler("drain")));
        var proposal = new Input.Asked(7, new EntryPayload.HandlerDropped("drain"));
        (
            cameBefore
                ? Bootstrapped().Agree(declared).Take(A, proposal)
                : Bootstrapped().Take(A, proposal).Agree(declared)
        )
            .Decide(A, new Effect.Granted(7, ""))
            .Reports(new TrueGrants(), "HandlerDropped")
            .ShouldBe(cameBefore);
    }

    [Fact]
    public void Handlers_HandledThoughOneFailed_IsReported() =>
        Bootstrapped()
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"))))
            .Agree(
                Entry(
                    3,
                    new EntryPayload.Answered(
                        Second,
                        Verdict.Handled,
                        0,
                        [new HandlerResult("drain", HandlerOutcome.TimedOut, 0, "")]
                    )
                )
            )
            .Judge(new HandlerRules())
            .ShouldNotBeNull()
            .ShouldContain("has not done so");

    [Theory]
    [InlineData(0ul, HandlerOutcome.Done, false)]
    [InlineData(3ul, HandlerOutcome.Done, true)]
    [InlineData(0ul, HandlerOutcome.TimedOut, true)]
    public void Handlers_PowerOffLetGo_NeedsTheConsentOfAll(ulong result, HandlerOutcome outcome, bool isReported)
    {
        var report = ReportOf(C, C, EventKind.PowerOff);
        var drain = Handler("drain") with { Kinds = [EventKind.PowerOff] };
        var reason = Bootstrapped()
            .Raise(report)
            .Agree(Entry(2, Opened(report, C, drain)))
            .Agree(
                Entry(
                    3,
                    new EntryPayload.Answered(
                        Second,
                        outcome == HandlerOutcome.Done ? Verdict.Handled : Verdict.Failed,
                        result,
                        [new HandlerResult("drain", outcome, result, "")]
                    )
                )
            )
            .Release(report, 2)
            .Judge(new HandlerRules());
        (reason?.Contains("without the consent of drain", StringComparison.Ordinal) ?? false).ShouldBe(isReported);
    }

    [Fact]
    public void DeadVoter_OfWhomNobodyHasReportedAnything_IsReported()
    {
        var silent = new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, []);
        var removal = new EntryPayload.GroupChanged(
            [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B))],
            new Voter(C, DiskOf(C)),
            GroupCause.Died,
            Second
        );
        var options = new ProtocolOptions();
        Bootstrapped()
            .Agree(Entry(2, silent))
            .Store(A, Entry(3, removal))
            .Judge(new DeadVoters(options, new Hearing(options)))
            .ShouldNotBeNull()
            .ShouldContain("nobody has said anything");
        Reported().Store(A, Entry(3, removal)).Judge(new DeadVoters(options, new Hearing(options))).ShouldBeNull();
    }

    [Fact]
    public void Master_ThatLedUndisturbed_AndIsFollowed_IsReported()
    {
        var trace = Bootstrapped();
        Lead(trace, 8);
        trace.Send(B, A, Beat(B, 2)).Judge(new SteadyMaster()).ShouldNotBeNull().ShouldContain("led undisturbed");
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(12)]
    public void Master_ThatHandsOver_MayBeFollowed_WheneverItsHeirIsBack(double heirIsAway) =>
        HandedOver(heirIsAway, heirCampaigns: true).ShouldBeNull();

    [Fact]
    public void Master_WhoseHeirNeverStood_IsNotFollowedForThat() =>
        HandedOver(heirIsAway: 12, heirCampaigns: false).ShouldNotBeNull().ShouldContain("led undisturbed");

    // Found by a simulated life (5 nodes, seed 46000000006710): who had stood in vain, and died, came back 8 s after the others had elected
    // a master in a lower term.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Master_MayBeFollowed_WhenADiskIsBackThatHadALaterTermBefore(bool isRelayed)
    {
        var refusal = new Message.AppendEntriesReply(new Term(2), DiskOf(C), false, default, 1);
        var trace = Bootstrapped().Store(C, StoodInVain);
        Lead(trace, 8);
        trace.Send(C, isRelayed ? B : A, isRelayed ? new Message.Relayed(C, A, 1, 1, refusal) : refusal);
        trace.After(0.7).Send(A, B, Beat(A, 3)).Judge(new SteadyMaster()).ShouldBeNull();
    }

    [Fact]
    public void Master_IsNotFollowed_ForADiskWithALaterTermThatIsStillAway()
    {
        var trace = Bootstrapped().Store(C, StoodInVain);
        Lead(trace, 8);
        trace.Send(A, B, Beat(A, 3)).Judge(new SteadyMaster()).ShouldNotBeNull().ShouldContain("led undisturbed");
    }

    [Fact]
    public void Master_IsNotFollowed_ForWhoStoodWhileItLed()
    {
        var trace = Bootstrapped();
        Lead(trace, 8);
        trace
            .Store(C, StoodInVain)
            .Send(C, A, new Message.AppendEntriesReply(new Term(2), DiskOf(C), false, default, 1))
            .Send(A, B, Beat(A, 3))
            .Judge(new SteadyMaster())
            .ShouldNotBeNull()
            .ShouldContain("led undisturbed");
    }

    private static DiskWrite StoodInVain =>
        DiskWrite.Nothing with
        {
            HardState = new HardState(new ClusterId(1), new Term(2), new Voter(C, DiskOf(C))),
        };

    private static string? HandedOver(double heirIsAway, bool heirCampaigns)
    {
        var trace = Bootstrapped();
        Lead(trace, 8);
        trace.Send(A, B, new Message.TimeoutNow(new Term(1), default));
        if (heirCampaigns)
        {
            var stands = new HardState(new ClusterId(1), new Term(2), new Voter(B, DiskOf(B)));
            trace.Store(B, DiskWrite.Nothing with { HardState = stands });
        }

        Lead(trace, heirIsAway);
        return trace.Send(A, B, Beat(A, 3)).Judge(new SteadyMaster());
    }

    private static void Lead(Trace trace, double seconds)
    {
        for (var beat = 0; beat < seconds * 10; beat++)
        {
            trace.Send(A, B, Beat(A, 1)).After(0.1);
        }
    }

    private static Message.AppendEntries Beat(NodeId from, long term) =>
        new(new Term(term), DiskOf(from), default, default, default, 1, []);
}
