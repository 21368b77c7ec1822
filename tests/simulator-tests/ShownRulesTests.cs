using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>A node tells a book in which one entry of the log has had no effect, or another one.</summary>
public sealed class ShownRulesTests
{
    private static readonly AuditDetails Signed = new("operator", "", 1);
    private static readonly EntryPayload.Muted Mute = new(C, [EventKind.Panic], 5_000, false, Signed);

    private static readonly Entry[] Log =
    [
        Entry(2, new EntryPayload.HandlerDeclared(Handler("fence"))),
        Entry(3, new EntryPayload.HandlerDropped("fence")),
        Entry(4, new EntryPayload.ChannelDeclared("people")),
        Entry(5, Mute with { UntilUnixMs = 9_000 }),
        Entry(6, new EntryPayload.Unmuted(new LogIndex(5), Signed)),
        Entry(7, Mute),
        Entry(8, Opened(ReportOf(B, C), C)),
    ];

    [Fact]
    public void State_OfTheWholeLog_IsNotReported() => Reported(Log).Judge(new ShownRules()).ShouldBeNull();

    [Theory]
    [InlineData(3, "that the handlers are")]
    [InlineData(4, "by the log they are [people]")]
    [InlineData(6, "the mutes are [5, 7], and by the log they are [7]")]
    public void State_WithoutOneEntry_IsReported(long without, string words) =>
        Reported(Log.Where(entry => entry.Index.Value != without)).Reports(new ShownRules(), words).ShouldBeTrue();

    [Theory]
    [InlineData(EventKind.Panic, 5_001, "is muted until 5001 ms")]
    [InlineData(EventKind.PowerOff, 5_000, "is not muted, and by the log it is muted until 5000 ms")]
    public void Mute_ThatHidesOtherwiseThanItWasRequested_IsReported(EventKind kind, long untilMs, string words) =>
        Reported(
                Log.Select(entry =>
                    entry.Payload == Mute ? Entry(7, Mute with { Kinds = [kind], UntilUnixMs = untilMs }) : entry
                )
            )
            .Reports(new ShownRules(), words)
            .ShouldBeTrue();

    private static Trace Reported(IEnumerable<Entry> folded) =>
        Bootstrapped().Agree(Log).Tell(A, Log[^1].Index, folded);
}
