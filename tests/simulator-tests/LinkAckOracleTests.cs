using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What links acknowledge: the oracle is shown what it must report.</summary>
public sealed class LinkAckOracleTests
{
    private static readonly LinkId ToB = new(B, new Die(0), TransportKind.Grpc);

    // Numbers 1, 2 and 4 have come, and 4 is the highest: bit 0 stands for 3.
    [Theory]
    [InlineData(0b110, null)]
    [InlineData(0b100, "does not acknowledge frame 2")]
    [InlineData(0b111, "acknowledges frame 3")]
    public void Ack_OfOtherFramesThanCame_IsReported(ulong bits, string? says) => Acked(Come(1, 2, 4), 4, bits, says);

    [Fact]
    public void Ack_OfWhatAnotherProcessHasSent_IsNotLookedAt()
    {
        var trace = Come(1, 2, 4);
        var hello = new Message.Hello(B, BootOf(B), DiskOf(B), new ClusterId(1), "", 2, 0, true);
        Arrive(trace, 0, hello);
        Arrive(trace, 4, new Message.LinkAck());
        Acked(trace, 4, 0, null);
    }

    [Fact]
    public void Ack_OfAFrameThatWasDropped_IsReported()
    {
        var trace = Come(1, 2).Decide(A, new Effect.Note(new DiagnosticEvent.FrameDropped(ToB, "before its hello")));
        Arrive(trace, 3, new Message.LinkAck());
        Acked(trace, 3, 0b11, "acknowledges frame 2");
    }

    [Fact]
    public void Ack_BeyondWhatHasCome_IsReported() => Acked(Come(1, 2), 9, 0b1, "2 is the highest that has come");

    private static Trace Come(params ulong[] numbers)
    {
        var trace = Bootstrapped();
        foreach (var number in numbers)
        {
            Arrive(trace, number, new Message.LinkAck());
        }

        return trace;
    }

    private static void Arrive(Trace trace, ulong number, Message message) =>
        trace.Take(A, new Input.Arrived(ToB, new Frame(number, 0, 0, message)));

    private static void Acked(Trace trace, ulong highest, ulong bits, string? says)
    {
        var reason = trace
            .Do(A, new Effect.Send(ToB, new Frame(0, highest, bits, new Message.LinkAck())))
            .Judge(new TrueAcks());
        if (says is null)
        {
            reason.ShouldBeNull();
        }
        else
        {
            reason.ShouldNotBeNull().ShouldContain(says);
        }
    }
}
