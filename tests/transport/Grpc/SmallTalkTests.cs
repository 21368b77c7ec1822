using ClusterRas.Protocol;
using ClusterRas.Transport.Grpc;

namespace ClusterRas.Transport.Tests;

/// <summary>Which messages may leave as datagrams.</summary>
public sealed class SmallTalkTests
{
    private static readonly TimeSpan QuietAfter = TimeSpan.FromMilliseconds(50);
    private static readonly Instant Start = new(1_000_000_000);

    [Fact]
    public void Heartbeats_MayAlways() => MayFly(new SmallTalk(QuietAfter), NumberedFrames.Beat(1), 0).ShouldBeTrue();

    [Fact]
    public void Words_MayNever() => MayFly(new SmallTalk(QuietAfter), NumberedFrames.Word(1), 0).ShouldBeFalse();

    [Fact]
    public void RaftBeat_GoesBehindTheEntriesBeforeIt()
    {
        var talk = new SmallTalk(QuietAfter);
        MayFly(talk, NumberedFrames.EmptyAppend(1), 0).ShouldBeTrue();
        MayFly(talk, NumberedFrames.LargeAppend(2, 10), 1).ShouldBeFalse();
        MayFly(talk, NumberedFrames.EmptyAppend(3), 51).ShouldBeFalse();
        MayFly(talk, NumberedFrames.EmptyAppend(4), 52).ShouldBeTrue();
    }

    [Fact]
    public void Reply_ThatSaysSomethingNew_TakesTheStream()
    {
        var talk = new SmallTalk(QuietAfter);
        MayFly(talk, Reply(sequence: 1), 0).ShouldBeFalse();
        MayFly(talk, Reply(sequence: 0), 100).ShouldBeTrue();
        MayFly(talk, Reply(sequence: 2), 200).ShouldBeFalse();
        MayFly(talk, Reply(sequence: 0), 300).ShouldBeTrue();
    }

    [Fact]
    public void Reply_AfterAWrite_IsNotHeldWithTheHeartbeats()
    {
        var talk = new SmallTalk(QuietAfter);
        MayFly(talk, Reply(sequence: 0), 0).ShouldBeFalse();
        MayFly(talk, Reply(sequence: 0), 100).ShouldBeTrue();
    }

    [Fact]
    public void Presence_ThatIsRepeated_MayFly()
    {
        var talk = new SmallTalk(QuietAfter);
        MayFly(talk, Presence("save"), 0).ShouldBeFalse();
        MayFly(talk, Presence("save"), 2000).ShouldBeTrue();
        MayFly(talk, Presence(), 4000).ShouldBeFalse();
        MayFly(talk, Presence(), 6000).ShouldBeTrue();
    }

    private static Frame Presence(params string[] handlers) =>
        new(0, 0, 0, new Message.Presence(new BootIdentity(new BootId(1), 1), new DiskId(7), 5, new([.. handlers])));

    private static bool MayFly(SmallTalk talk, Frame frame, int atMs) =>
        talk.MayFly(frame, Start + TimeSpan.FromMilliseconds(atMs));

    // The protocol numbers what wants an acknowledgement, and that is what says something new.
    private static Frame Reply(ulong sequence) =>
        new(sequence, 0, 0, new Message.AppendEntriesReply(new Term(1), new DiskId(7), true, new LogIndex(5), 1));
}
