using ClusterRas.Master.Notifications;

namespace ClusterRas.Master.Tests.Notifications;

public sealed class AcksFirstTests
{
    private readonly NotificationFixture clock = new(new ChannelPolicy());
    private bool isBacklogged = true;

    [Fact]
    public void InAStorm_OneMessageGoesOut_AndTheRestFollowTheAcks()
    {
        var rule = new AcksFirst(() => isBacklogged, clock);
        rule.IsHolding.ShouldBeFalse();

        rule.NoteMessage();
        rule.IsHolding.ShouldBeTrue();

        isBacklogged = false;
        rule.IsHolding.ShouldBeFalse();
        isBacklogged = true;
        rule.IsHolding.ShouldBeFalse();
    }

    [Fact]
    public void BacklogThatNeverEnds_SilencesNoChannel()
    {
        var rule = new AcksFirst(() => isBacklogged, clock);
        rule.NoteMessage();

        clock.Run(34);
        rule.IsHolding.ShouldBeTrue();
        clock.Run(1);
        rule.IsHolding.ShouldBeFalse();
    }
}
