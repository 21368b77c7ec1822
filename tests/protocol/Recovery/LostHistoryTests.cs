using static ClusterRas.Protocol.Tests.RecoveryScenario;

namespace ClusterRas.Protocol.Tests;

/// <summary>S21: after a restore, a quorum recovery or an empty start, no index is used again.</summary>
public sealed class LostHistoryTests
{
    private const long June2027 = 1_811_808_000_000;

    private static readonly int[] All = [0, 1, 2];
    private static readonly EntryPayload Noticed = new EntryPayload.LedgerLost(
        new("rasd", "cn1 knew another", June2027)
    );

    [Theory]
    [InlineData(June2027)]
    [InlineData(0)]
    [InlineData(-5)]
    [InlineData(long.MaxValue)]
    public void FirstEntry_FollowsTheLastOne_FarAhead_AndFitsAJsonNumber(long unixMs)
    {
        var entry = LostHistory.FirstEntryAfter(new(40), new(2), new EntryPayload.NoOp(), unixMs);

        entry.Previous.ShouldBe(new LogIndex(40));
        entry.Index.Value.ShouldBeInRange(1_000_000_000, 1L << 53);
    }

    [Fact]
    public void OneBackupRestoredTwice_AndThenAnOlderOne_NeverRepeatAnId()
    {
        var cluster = GroupTests.Joined(3, 3);
        var older = cluster.Disks[0].State;
        List<long> ids = [Drill(cluster)];
        var newer = cluster.Disks[0].State;
        ids.Add(Drill(cluster));

        foreach (var (second, backup) in new[] { newer, newer, older }.Index())
        {
            var at = June2027 + (1000 * second);
            Restart(cluster, () => cluster.Restore(backup, new("anna", "", at)));
            var lost = cluster.Status(2).State.LostHistory;
            ids.Select(lost.IsLost).ShouldBe(ids.Select(id => id > backup.Entries[^1].Index.Value));
            lost.CredentialsEndedUnixMs.ShouldBe(at);
            ids.Add(Drill(cluster));
            lost.IsLost(ids[^1]).ShouldBeFalse();
        }

        ids.ShouldBe(ids.Distinct().Order());
    }

    [Fact]
    public void QuorumRecovery_SkipsAhead_AndLeavesTokensValid()
    {
        var (cluster, lost, newest, behind) = OneSurvivorIsBehind();
        var last = cluster.Status(newest).LastIndex;

        Recover(cluster, [newest, behind], lost);
        cluster.Run(3);

        var history = cluster.Status(behind).State.LostHistory;
        (history.Latest!.Previous, history.IsLost(last.Value), history.IsLost(last.Value + 1)).ShouldBe(
            (last, false, true)
        );
        history.CredentialsEndedUnixMs.ShouldBe(0);
    }

    [Fact]
    public void QuorumRecovery_FromABackupOnANewDisk_IsARestore()
    {
        var cluster = GroupTests.Joined(3, 3);
        Lose(cluster, All);
        cluster.Disks[0].Id = new(77);
        cluster.Start(0);
        cluster.Run(4);

        Recover(cluster, [0], [1, 2]);

        cluster.Status(0).State.LostHistory.CredentialsEndedUnixMs.ShouldBe(Anna.UnixMs);
    }

    [Fact]
    public void NoticedLoss_IsRecordedOnce_AndLastsThroughSnapshotsAndRestarts_UntilItIsAccepted()
    {
        var cluster = new MiniCluster(3, options: new() { LogEntriesMax = 16 });
        cluster.Run(3);
        var early = Drill(cluster);
        cluster.Stop(2);
        cluster.Run(3);
        Ask(cluster, Noticed);
        var resumedAt = cluster.Status(cluster.Master).State.LostHistory.ResumedAt;
        Ask(cluster, new EntryPayload.LedgerLost(new("rasd", "cn2 too", June2027 + 5)));
        CompactAndRestart();

        var history = cluster.Status(2).State.LostHistory;
        (history.IsUnconfirmed, history.ResumedAt, history.IsLost(early)).ShouldBe((true, resumedAt, true));

        Ask(cluster, new EntryPayload.LedgerLossAccepted(Anna));
        CompactAndRestart();
        Ask(cluster, Noticed);

        history = cluster.Status(2).State.LostHistory;
        (history.IsUnconfirmed, history.ResumedAt, history.CredentialsEndedUnixMs).ShouldBe(
            (false, resumedAt, June2027)
        );

        void CompactAndRestart()
        {
            var before = cluster.Status(cluster.Master).CommitIndex.Value;
            while (!(cluster.Disks[0].State.Snapshot?.LastIndex.Value > before))
            {
                Drill(cluster);
            }

            Restart(cluster, static () => { });
        }
    }

    private static void Restart(MiniCluster cluster, Action meanwhile)
    {
        Lose(cluster, [.. cluster.Running]);
        meanwhile();
        Array.ForEach(All, cluster.Start);
        cluster.Run(8);
        cluster.Status(cluster.Master).Voters.Count.ShouldBe(3);
    }

    private static void Ask(MiniCluster cluster, EntryPayload request)
    {
        var nonce = (ulong)cluster.Effects.Count;
        cluster.Give(cluster.Running.First(node => node != cluster.Master), new Input.Asked(nonce, request));
        cluster.RunUntil(() => Answer(cluster, nonce) is not null).ShouldBeTrue();
        Answer(cluster, nonce).ShouldBe("");
        cluster.Run(0.5);
    }

    /// <returns>The id of a new incident.</returns>
    private static long Drill(MiniCluster cluster)
    {
        var id = ReportId.ForNonce(
            new(0),
            cluster.BootOf(0).Id,
            ReportOrigin.Said,
            EventKind.MemoryFault,
            (UInt128)cluster.Now.Nanoseconds
        );
        var report = new EventReport(
            id,
            null,
            null,
            new(0),
            cluster.BootOf(0).Id,
            cluster.BootOf(0).Counter,
            Waiter.Nobody,
            null,
            null
        );
        cluster.Give(0, new Input.Raised(new(report, cluster.Now, null), new DeviceRef(0, 1)));
        cluster.Run(1);
        return cluster.Status(0).State.FindByReport(id).ShouldNotBeNull().Id.Index.Value;
    }
}
