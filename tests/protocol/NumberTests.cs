namespace ClusterRas.Protocol.Tests;

/// <summary>Ledgers and frames hold these as numbers: one that changes its own would make another story of old entries.</summary>
public class NumberTests
{
    [Theory]
    [InlineData(
        typeof(EventKind),
        0,
        "None Silent PowerOff KernelReboot Panic OutOfMemory MemoryFault LinkChange Condition Scheduler"
    )]
    [InlineData(typeof(Verdict), 0, "None Recorded Handled Failed Closed UnknownVictim")]
    [InlineData(typeof(ReleaseOutcome), 0, "None Acked Late NoSuchMessage Overtaken Failed NobodyWaits")]
    [InlineData(typeof(CloseReason), 0, "None Rebooted Cancelled Contradicted Operator Noted HeardAgain")]
    [InlineData(typeof(HandlerOutcome), 0, "None Done Failed Absent TimedOut Unknown")]
    [InlineData(typeof(GroupCause), 0, "None Seated Died DiskLost Stopped Undone NonVoter=60")]
    [InlineData(typeof(ReportOrigin), 0, "None Device Said Drill KernelModule Logind KernelLog CrashKernel")]
    [InlineData(typeof(Waiter), 0, "Nobody StockRemote StockLocal Ours")]
    [InlineData(typeof(NotificationMoment), 1, "Opened Closed Escalated Overdue Diagnosed Annotated=19 Reminder=20")]
    [InlineData(typeof(NotificationStage), 1, "Started Sent Failed Unknown Muted Inhibited")]
    public void Numbers_ThatStandInLedgers_AreThoseOfEveryVersion(Type kind, int first, string names)
    {
        Enum.GetNames(kind)
            .Select(name => $"{name}={Convert.ToInt32(Enum.Parse(kind, name), null)}")
            .ShouldBe(names.Split(' ').Select((name, at) => name.Contains('=') ? name : $"{name}={first + at}"));
    }

    [Fact]
    public void Nonce_OfAReport_IsInItsIdInTwoHalves()
    {
        var id = ReportId.ForNonce(default, default, ReportOrigin.Said, EventKind.Panic, new UInt128(5, 7));
        (id.High, id.Low).ShouldBe((5ul, 7ul));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Cluster_ThatWasBootstrappedByOrder_IsKnownByItsId(bool isOrdered, bool areAllBitsSet)
    {
        var id = ClusterId.New(areAllBitsSet ? UInt128.MaxValue : UInt128.MinValue, isOrdered);
        (id.IsNone, id.IsOrdered).ShouldBe((false, isOrdered));
    }

    // Two that were founded by order at once have let in the same nodes, and must tell each other apart.
    [Fact]
    public void Lineage_NamesTheRecoveries_AndAClusterThatWasBootstrappedByOrder()
    {
        var mark = new RecoveryMark(1, new Term(3), new LogIndex(9), default, []);
        Lineage[] all =
        [
            Lineage.Of(new ClusterId(7), []),
            Lineage.Of(new ClusterId(8), []),
            Lineage.Of(new ClusterId(10), []),
            Lineage.Of(new ClusterId(7), [mark]),
            Lineage.Of(new ClusterId(8), [mark]),
            Lineage.Of(new ClusterId(7), [mark, mark with { Epoch = 2 }]),
        ];
        all[0].ShouldBe(default);
        all.ShouldBeUnique();
        Lineage.Of(new ClusterId(9), [mark]).ShouldBe(all[3], "its own id says who it is");
    }
}
