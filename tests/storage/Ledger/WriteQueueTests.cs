using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Storage.Tests;

public sealed class WriteQueueTests
{
    private static readonly Entry Opened = new(
        new(1),
        new(1),
        new EntryPayload.Opened(default, default, 0, EventKind.Silent, null, 0, null, [])
    );
    private static readonly Entry Other = new(new(2), new(1), new EntryPayload.NoOp());

    private readonly WriteQueue queue = new(new LedgerOptions { Folder = "", ShowWithin = TimeSpan.FromHours(1) });

    [Fact]
    public void TheCommitIndex_WaitsForTheNextLogWrite_AndSharesItsTransaction()
    {
        var (commit, write) = (new LedgerWork.Committed(Opened.Index), Append(Other));
        queue.Add(commit);
        queue.DueIn.ShouldBeGreaterThan(TimeSpan.Zero);
        queue.Add(write).ShouldBeTrue();
        queue.DueIn.ShouldBeLessThanOrEqualTo(TimeSpan.Zero);

        Take().ShouldBe([commit, write]);
        Take().ShouldBeEmpty();
    }

    [Fact]
    public void ACopyOfTheLog_BatchesEvents_ButNotOtherEntries()
    {
        var copy = new WriteQueue(
            new LedgerOptions
            {
                Folder = "",
                ShowWithin = TimeSpan.FromHours(1),
                IsCopy = true,
            }
        );

        copy.Add(Append(Opened));
        copy.DueIn.ShouldBeGreaterThan(TimeSpan.Zero);
        copy.Add(Append(Other));
        copy.DueIn.ShouldBeLessThanOrEqualTo(TimeSpan.Zero);
    }

    [Fact]
    public void Wakeup_IsNeverLost()
    {
        Wakeup[] wakeups = [new(), new()];
        var turn = 0;
        var players = Enumerable
            .Range(0, 2)
            .Select(self => new Thread(() => Play(self)) { IsBackground = true })
            .ToList();

        players.ForEach(player => player.Start());

        players.ShouldAllBe(player => player.Join(TimeSpan.FromMinutes(1)));

        void Play(int self)
        {
            for (var mine = self; mine < 4000; mine += 2)
            {
                while (Volatile.Read(ref turn) != mine)
                {
                    wakeups[self].Wait(TimeSpan.MaxValue);
                }

                Interlocked.Increment(ref turn);
                wakeups[1 - self].Set();
            }
        }
    }

    private static LedgerWork.Write Append(Entry entry) => new(default, new(null, null, [entry], null, [], []));

    private List<LedgerWork> Take()
    {
        List<LedgerWork> group = [];
        queue.Fill(group, 100);
        return group;
    }
}
