using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>Where an audit channel continues after the masters' channels have changed.</summary>
public sealed class AuditPositionTests
{
    private readonly Known known = new();
    private readonly LogIndex start;
    private bool peersHaveEveryChannel;

    public AuditPositionTests()
    {
        known.Log(new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported));
        start = Master(Channel("old"))["old"].AuditSent!.Value;
        Act();
    }

    private ClusterState State => known.Status().State;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RenamedChannel_GetsTheBacklog_AndNoLaterChannelDoes(bool isRolling)
    {
        peersHaveEveryChannel = isRolling;
        Master(Channel("new"))["new"].AuditSent.ShouldBe(start);
        peersHaveEveryChannel = false;
        Master(Channel("new"));

        State.NotificationRules.ActiveChannels.ShouldBe(["new"]);
        AuditPositions.Abandoned(State, "old").ShouldBeNull();
        var now = Act();
        Master(Channel("new"), Channel("chat"))["chat"].AuditSent.ShouldBe(now);
    }

    [Theory]
    [InlineData("old")]
    [InlineData("new")]
    public void RemovedChannel_IsShownAsAbandoned_UntilItOrANewOneContinues(string next)
    {
        Master();
        State.NotificationRules.ActiveChannels.ShouldBeEmpty();
        AuditPositions.Abandoned(State, "old").ShouldBe(start);

        Master(Channel(next))[next].AuditSent.ShouldBe(start);

        AuditPositions.Abandoned(State, "old").ShouldBeNull();
    }

    [Fact]
    public void MasterWhoseFileLacksAudit_LeavesThePositionToTheNext()
    {
        Master(Channel("old", sendsAudit: false))["old"].AuditSent.ShouldBeNull();
        Act();

        Master(Channel("old"))["old"].AuditSent.ShouldBe(start);
    }

    [Fact]
    public void SecondChannel_BeginsNow_AndItsRemovalWithNothingWaitingAbandonsNothing()
    {
        var now = Act();
        Master(Channel("old"), Channel("chat"))["chat"].AuditSent.ShouldBe(now);

        Master(Channel("old"));
        Act();

        AuditPositions.Abandoned(State, "chat").ShouldBeNull();
    }

    [Fact]
    public void ChannelThatOnlyAFollowerHad_BeginsAtItsDeclaration()
    {
        var declared = known.Log(new EntryPayload.ChannelDeclared("siem"));
        Act();

        Master(Channel("old"), Channel("siem"))["siem"].AuditSent.ShouldBe(new LogIndex(declared));
    }

    [Fact]
    public void ChannelThatTheLedgerHasLost_BeginsWithTheLoss()
    {
        var loss = known.Log(new EntryPayload.LedgerLost(new("n01", "", 1)));
        Act();

        Master(Channel("old"), Channel("siem"))["siem"].AuditSent.ShouldBe(new LogIndex(loss - 1));
    }

    private static NotificationChannel Channel(string name, bool sendsAudit = true) =>
        new(name, [], true, new NotificationFixture(new())) { Policy = new() { SendsAudit = sendsAudit } };

    private LogIndex Act() => new(known.Log(new EntryPayload.Audited("rotate", Known.Node(2), "", new("ana", "", 1))));

    /// <summary>A new master with these channels records them.</summary>
    private IReadOnlyDictionary<string, ChannelCoverage> Master(params NotificationChannel[] channels)
    {
        var dependencies = new NotificationDependencies
        {
            ReadAsync = () => Task.FromResult(known.Status()),
            RecordAsync = (entry, _) =>
            {
                known.Log(entry);
                return Task.FromResult("");
            },
            MayPeerHaveChannel = (_, _) => peersHaveEveryChannel,
        };
        var recorder = new CoverageRecorder(channels, new(dependencies, TimeProvider.System), dependencies, () => { });
        recorder.Reset(State, known.Status().CommitIndex);
        recorder.Update(known.Status(), CancellationToken.None);
        return recorder.Coverage;
    }
}
