using ClusterRas.Codec;
using ClusterRas.Protocol;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Transport.Tests;

/// <summary>What release 0.4.0 says only in words gets its code when it is decoded.</summary>
public sealed class LastReleaseTextTests
{
    private const string Behind =
        "n1 cannot take over: it is not caught up: its log ends at entry 4, the master's at 5";

    [Theory]
    [InlineData(Behind, RefusalCode.SuccessorBehind)]
    [InlineData($"{Behind}; n0 is still master", RefusalCode.Final)]
    [InlineData(
        "n1 had not yet received the latest revocations when it accepted the request; try again",
        RefusalCode.Final
    )]
    public void Refusal_WithoutACode_GetsOneByItsText(string text, RefusalCode code) => CodeOf(text).ShouldBe(code);

    /// <summary>Members of that release compare these texts, so they cannot be reworded.</summary>
    [Fact]
    public void Refusals_ThatAreNotFinal_HaveTheTextsOfTheLastRelease()
    {
        MasterReply[] replies = [MasterReply.Busy, MasterReply.Changing, MasterReply.Outdated, MasterReply.Undecided];

        replies.ShouldAllBe(reply => reply.Code != RefusalCode.Final && CodeOf(reply.Refusal, default) == reply.Code);
    }

    [Fact]
    public void Refusal_WithACode_IsNotJudgedByItsText() =>
        CodeOf(Behind, V1.RefusalCode.Final).ShouldBe(RefusalCode.Final);

    [Theory]
    [InlineData("by anna: fans", true)]
    [InlineData("3 failures in 24 h", false)]
    public void StoredQuarantine_IsAnOperators_ByItsReason(string reason, bool isOrdered)
    {
        var stored = new EntryPayload.Opened(new(1), default, 0, EventKind.Condition, null, 0, null, [])
        {
            Condition = Condition.OfQuarantine(reason),
        };

        var entry = EntryCodec.Decode(EntryCodec.Encode(new(new(1), new(1), stored)));

        IncidentBook.Empty.Apply(entry, default).Conditions.Active.ShouldHaveSingleItem().IsOrdered.ShouldBe(isOrdered);
    }

    private static RefusalCode CodeOf(string text, V1.RefusalCode code = default)
    {
        var wire = new V1.Frame
        {
            Granting = new() { Refusal = text, Code = code },
        };
        FrameCodec.TryDecode(wire.ToByteArray(), Samples.Now, out var frame, out _).ShouldBeTrue();
        return frame.Message.ShouldBeOfType<Message.Granting>().Code;
    }
}
