using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Who may be called silent: a master does so when it may, and when it may not.</summary>
public sealed class SilenceOracleTests
{
    private static readonly Message.Hello HelloOfB = new(B, BootOf(B), DiskOf(B), new ClusterId(1), "", 2, 0, true);
    private static readonly ProtocolOptions Options = new();
    private static readonly LinkId ToSelf = new(A, new Die(0), TransportKind.Grpc);
    private static readonly LinkId ToB = new(B, new Die(0), TransportKind.Grpc);
    private static readonly LinkId ToC = new(C, new Die(0), TransportKind.Grpc);

    [Theory]
    [InlineData(LinkLoss.Refused, true)]
    [InlineData(LinkLoss.Unreachable, false)]
    public void Silence_OfANodeWhoseMachineRefuses_IsReported(LinkLoss loss, bool isReported)
    {
        var reason = Missed()
            .Take(A, new Input.LinkClosed(ToC, loss))
            .Store(A, Entry(2, SilentC))
            .Judge(new FalseSilence(Options, new Hearing(Options)));
        (reason?.Contains("its agent alone is down", StringComparison.Ordinal) ?? false).ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silence_BeforeAllThatCameIsTaken_IsReported(bool isTaken)
    {
        var trace = Missed();
        var beat = new Frame(1, 0, 0, new Message.Heartbeat(BootOf(A), []));
        trace.Decide(A, new Effect.Send(ToSelf, beat));
        if (isTaken)
        {
            trace.Take(A, new Input.Arrived(ToSelf, beat));
        }

        var reason = trace.Store(A, Entry(2, SilentC)).Judge(new TakenBeforeSilence(Options, new Hearing(Options)));
        (reason?.Contains("has not taken all that came", StringComparison.Ordinal) ?? false).ShouldBe(!isTaken, reason);
    }

    // B has just said that it heard C 1.5 s ago.
    [Theory]
    [InlineData(0, 1_500, null)]
    [InlineData(0, 700, "that #1 heard it 700 ms before")]
    [InlineData(1, 1_500, "nothing of what #0, its master, has heard")]
    public void Evidence_OtherThanWhatWasHeard_IsReported(int first, long agoMs, string? says)
    {
        LastContact[] contacts = [new(new NodeId(first), new Die(0), 1_400, false), new(B, new Die(0), agoMs, false)];
        var seen = new EntryPayload.SilenceSeen(new IncidentId(new LogIndex(2)), [B], [.. contacts]);
        var reason = Missed().Store(A, Entry(2, SilentC), Entry(3, seen)).Judge(new TrueContacts(new Hearing(Options)));
        (says is null ? reason is null : reason?.Contains(says, StringComparison.Ordinal) ?? false).ShouldBeTrue(
            reason
        );
    }

    // Who has stood still reads the last beat of a process, and then that its connection has ended.
    [Fact]
    public void Silence_ByTheLateReportOfAFormerProcess_IsFine() =>
        (
            Missed()
                .Start(B)
                .After(0.3)
                .Take(A, Beat(ToB, new Heard(C, new Die(0), -1, false)))
                .Take(A, new Input.LinkClosed(ToB, LinkLoss.Closed))
                .Hear(A, B, HelloOfB)
                .Store(A, Entry(2, SilentC))
                .Judge(new FalseSilence(Options, new Hearing(Options)))
            ?? ""
        ).ShouldNotContain("has started only");

    [Theory]
    [InlineData(0.3, true, true)]
    [InlineData(1.2, true, false)]
    // Without a hello it is a beat of the process before, which the network has held.
    [InlineData(0.3, false, false)]
    public void Silence_ByTheReportOfWhoHasOnlyJustStarted_IsReported(
        double startedAgo,
        bool hasSentHello,
        bool isReported
    )
    {
        var trace = Missed().Start(B).After(startedAgo);
        var reason = (hasSentHello ? trace.Hear(A, B, HelloOfB) : trace)
            .Take(A, Beat(ToB, new Heard(C, new Die(0), -1, false)))
            .Store(A, Entry(2, SilentC))
            .Judge(new FalseSilence(Options, new Hearing(Options)));
        (reason?.Contains("has started only 300 ms ago", StringComparison.Ordinal) ?? false).ShouldBe(
            isReported,
            reason
        );
    }

    [Theory]
    [InlineData(NodeHealth.Up, true)]
    [InlineData(NodeHealth.Degraded, false)]
    public void Health_OfANodeWithARailDown_IsReportedIfItIsUp(NodeHealth health, bool isReported)
    {
        var trace = Bootstrapped().Decide(A, new Effect.Note(new DiagnosticEvent.HealthChanged(B, health)));
        trace.Take(A, new Input.Woke()).Decide(A, new Effect.Note(new DiagnosticEvent.LinkDown(ToB, LinkLoss.Closed)));
        for (var at = 0; at < 20; at++)
        {
            trace.After(0.3).Take(A, new Input.Woke());
        }

        trace.Decide(A, new Effect.Note(new DiagnosticEvent.LinkUp(ToB)));
        var reason = trace.Judge(new KnownHealth(Options, new OpenRoutes(), new Hearing(Options)));
        (reason?.Contains("was down for 6.0 s", StringComparison.Ordinal) ?? false).ShouldBe(isReported, reason);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Agent_ThatIsCalledDown_IsReportedWhileARailIsUp(bool isUp)
    {
        var trace = Bootstrapped()
            .Decide(A, new Effect.Note(new DiagnosticEvent.LinkUp(ToB)))
            .Take(A, Beat(ToB))
            .Take(A, Beat(ToB));
        (isUp ? trace : trace.Decide(A, new Effect.Note(new DiagnosticEvent.LinkDown(ToB, LinkLoss.Refused))))
            .Decide(A, new Effect.Note(new DiagnosticEvent.HealthChanged(B, NodeHealth.AgentDown)))
            .Reports(new KnownHealth(Options, new OpenRoutes(), new Hearing(Options)), "hears it on a rail that is up")
            .ShouldBe(isUp);
    }

    // Life 902000000000644: a log that was full took another entry between the two.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Silence_WithoutEvidenceAtTheEnd_IsReported(bool hasEvidence)
    {
        var seen = new EntryPayload.SilenceSeen(
            new IncidentId(new LogIndex(2)),
            [B],
            [new(A, new Die(0), 1_400, false)]
        );
        var trace = Missed().Agree(Entry(2, SilentC), Entry(3, new EntryPayload.NoOp()));
        (hasEvidence ? trace.Agree(Entry(4, seen)) : trace)
            .After(11)
            .Settle(A, B)
            .Reports(new TrueContacts(new Hearing(Options)), "nothing says who had heard it last")
            .ShouldBe(!hasEvidence);
    }

    private static EntryPayload.Opened SilentC => new(C, BootOf(C), 0, EventKind.Silent, null, 0, null, []);

    /// <summary>A is master, and neither it nor B has heard C for longer than the silence time.</summary>
    private static Trace Missed()
    {
        var beat = new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []);
        var trace = Bootstrapped().Send(A, B, beat).Take(A, Beat(ToC)).Take(A, Beat(ToC));
        for (var at = 0; at < 5; at++)
        {
            trace.After(0.3).Take(A, Beat(ToB, new Heard(C, new Die(0), 1_500, false)));
        }

        return trace;
    }

    private static Input.Arrived Beat(LinkId link, params Heard[] vector) =>
        new(link, new Frame(0, 0, 0, new Message.Heartbeat(BootOf(link.Peer), [.. vector])));
}
