using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Of two processes of one node, which is there (protocol.md 4).</summary>
public class PeerProcessesTests
{
    private readonly PeerProcesses processes = new();

    // By the clock of their machine, also where the first was never let in.
    [Theory]
    [InlineData(9.9, true)]
    [InlineData(10.1, false)]
    public void OfOneBoot_TheOneThatSpokeEarlier_IsFormer(double sentAt, bool isFormer)
    {
        processes.Note(At(100), Hello(process: 2), At(10));
        processes.IsFormer(At(300), Hello(process: 1), At(sentAt)).ShouldBe(isFormer);
    }

    [Theory]
    [InlineData(99.9, false)]
    [InlineData(100.0, true)]
    [InlineData(null, true)] // An older version shows nothing, and is believed.
    public void OfTwoBoots_TheOneThatAnswersAHelloSinceTheOtherIsKnown_IsTheLater(double? askedAt, bool isLatest)
    {
        processes.Note(At(100), Hello(process: 1), At(9_000));
        processes.Note(At(101), Hello(process: 1), At(9_001));
        var other = Hello(process: 2, boot: 2) with { AnswersSentAt = askedAt is { } at ? At(at) : null };
        processes.IsLatest(other).ShouldBe(isLatest);
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(60.1, false)]
    public void OfTwoBoots_TheOneThatWasReplaced_IsFormerForAMinute(double seconds, bool isFormer)
    {
        processes.Note(At(100), Hello(process: 1), At(9_000));
        processes.Note(At(100), Hello(process: 2, boot: 2), At(10));
        processes.IsFormer(At(100 + seconds), Hello(process: 1), At(9_001)).ShouldBe(isFormer);
        processes.IsFormer(At(101), Hello(process: 2, boot: 2), At(5)).ShouldBeFalse();
        processes.IsFormer(At(101), Hello(process: 3, boot: 3), At(5)).ShouldBeFalse();
    }

    private static Instant At(double seconds) => new((long)(seconds * 1_000_000_000));

    private static Message.Hello Hello(ulong process, int boot = 1) =>
        new(new NodeId(4), new BootIdentity(new BootId((UInt128)boot), boot), default, default, "", process, 0, false);
}
