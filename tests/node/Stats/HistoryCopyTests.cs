using ClusterRas.Beds.History;
using ClusterRas.Node.Stats;
using ClusterRas.Protocol;
using ClusterRas.Storage.History;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests;

/// <summary>Histories of one synthetic log, as servers that have seen different parts of it have them.</summary>
public sealed class HistoryCopyTests
{
    private const int ClosedMax = 10;

    private readonly IReadOnlyList<Entry> log = new SyntheticSite(10).Log.Entries;

    [Fact]
    public void Messages_CarryEveryField()
    {
        var history = Replayed(log.Count);
        history.Extent = history.Extent with { CompleteFrom = 1, GapFrom = 2, GapUntil = 3 };
        history.Put(new BootRow(-7, new(1), new(UInt128.MaxValue), 4, 5, new("k", ulong.MaxValue, "m", "f")));
        history.Put(new OutageRow(7, new(1), -7, true, 6, OutageKind.Planned, true, "s", "c") { LostJobs = 8 }, -1);
        var rows = history.ToRows();

        var read = HistoryWire.Read(
            HistoryWire
                .Parts(rows)
                .Prepend(new() { Summary = HistoryWire.Summary(history, 0) })
                .Select(part => V1.HistoryPart.Parser.ParseFrom(part.ToByteArray()))
        );

        read.Extent.ShouldBe(rows.Extent);
        read.Boots.ShouldBe(rows.Boots);
        read.Outages.ShouldBe(rows.Outages);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    public void ServerThatSkippedToASnapshot_TakesAWholeHistory_ButNotTheOtherWayRound(int seen)
    {
        var (whole, skipped) = (Replayed(log.Count), Skipped(seen, log.Count));

        Takes(skipped, whole).ShouldBeTrue();
        Takes(whole, skipped).ShouldBeFalse();
        HistoryChoice.Covers(skipped, whole).ShouldBeFalse();
    }

    [Fact]
    public void HistoryThatLacksOtherRows_IsOlder_OrOfAnotherCluster_IsNotTaken()
    {
        var (ours, foreign) = (Skipped(200, log.Count), Replayed(log.Count));
        foreign.Extent = foreign.Extent with { Cluster = new(99) };

        HistoryChoice.Covers(Skipped(50, 400), ours).ShouldBeFalse();
        HistoryChoice.Covers(Replayed(log.Count - 1), ours).ShouldBeFalse();
        HistoryChoice.Covers(foreign, ours).ShouldBeFalse();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task EntriesThatCommitDuringTheCopy_CountOnce(int peerAhead)
    {
        var (folder, at) = (Directory.CreateTempSubdirectory(), log.Count - 100);
        using var stop = new CancellationTokenSource();
        using var keeper = new HistoryKeeper(folder.FullName, NullLogger.Instance);
        var running = keeper.RunAsync(stop.Token);
        try
        {
            keeper.Follow(new Effect.Restored(SnapshotAt(at)));

            var isReplaced = await keeper.TryReplaceAsync(
                async index =>
                {
                    keeper.Follow(new Effect.Committed([.. log.Skip(at)], log[^1].Index));
                    await keeper.UseAsync(static _ => true, stop.Token);
                    return Replayed((int)index + peerAhead);
                },
                stop.Token
            );

            isReplaced.ShouldBeTrue();
            (await keeper.UseAsync(Report, stop.Token)).ShouldBe(Report(Replayed(log.Count)));
        }
        finally
        {
            await stop.CancelAsync();
            await running;
            folder.Delete(recursive: true);
        }
    }

    private static V1.StatsReport Report(SiteHistory history) =>
        StatsBuilder.Build(history, 0, history.Extent.Newest, 100, _ => true, node => $"{node}");

    private static bool Takes(SiteHistory ours, SiteHistory theirs) =>
        HistoryChoice.MayBeBetter(
            HistoryWire.Summary(theirs, ours.Extent.Index),
            HistoryWire.Summary(ours, ours.Extent.Index),
            isFromSnapshot: false
        ) && HistoryChoice.Covers(theirs, ours);

    private SiteHistory Replayed(int count)
    {
        var history = new SiteHistory();
        new HistoryRecorder(history).Apply(log.Take(count));
        return history;
    }

    /// <summary>Has seen the log's start, a snapshot, and all after that.</summary>
    private SiteHistory Skipped(int seen, int snapshotAt)
    {
        var history = Replayed(seen);
        var recorder = new HistoryRecorder(history) { ClosedMax = ClosedMax };
        recorder.Restore(SnapshotAt(snapshotAt));
        recorder.Apply(log);
        return history;
    }

    private Snapshot SnapshotAt(int count)
    {
        var entries = log.Take(count).ToList();
        var (_, retained) = entries
            .Aggregate(IncidentBook.Empty, (all, entry) => all.Apply(entry, Instant.Zero))
            .Retain(ClosedMax);
        return new(entries[^1].Index, new(1), [.. entries.Where(entry => retained.Contains(entry.Index))]);
    }
}
