using ClusterRas.Evidence.Conditions;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Node.Tests;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Conditions.Tests;

/// <summary>A node whose fault does not repeat, while the servers lose history. The parameter restarts its rasd at each loss.</summary>
public sealed class LostConditionTests : IDisposable
{
    private const string Gpu = "gpu-failed";

    private readonly Scratch scratch = new();
    private LedgerCopy ledger = LedgerCopy.Bootstrap(1);
    private ConditionTable table = new(new([], []));
    private long now = TrackedCondition.Hour;

    public static TheoryData<bool> Restarts => [false, true];

    private static BootId Boot => LedgerCopy.FirstBoot.Id;

    private IEnumerable<string> Active =>
        ledger.State.Conditions.Active.Select(one => $"{one.Condition.Type} x{one.Condition.Count}");

    public void Dispose() => scratch.Dispose();

    [Theory]
    [MemberData(nameof(Restarts))]
    public void ALostCondition_IsReportedAgain_AfterEachRestore(bool restarts)
    {
        var backup = ledger;
        Fail();
        Fail();

        Replace(backup.Restore(), restarts);
        Active.ShouldBe([$"{Gpu} x2"]);
        Replace(backup.Restore(LedgerCopy.NowUnixMs + 1000), restarts);
        Active.ShouldBe([$"{Gpu} x2"]);
    }

    [Theory]
    [MemberData(nameof(Restarts))]
    public void EmptiedServers_GetItAgain_AlthoughTheirLogHasPassedItsNumber(bool restarts)
    {
        Fail();

        Replace(LedgerCopy.Bootstrap(2).Append(new EntryPayload.NoOp()).Append(new EntryPayload.NoOp()), restarts);

        Active.ShouldBe([$"{Gpu} x1"]);
    }

    [Theory]
    [MemberData(nameof(Restarts))]
    public void AClearInTheBackup_Stands_EvenIfEmptiedServersHadTheConditionMeanwhile(bool restarts)
    {
        Fail();
        var backup = ledger.Clear(Gpu);

        Replace(LedgerCopy.Bootstrap(2).NotificationLoss(), restarts);
        Active.ShouldBe([$"{Gpu} x1"]);
        Replace(backup.Restore(LedgerCopy.NowUnixMs + 1000), restarts);
        Active.ShouldBeEmpty();
    }

    [Theory]
    [MemberData(nameof(Restarts))]
    public void ARepeatAfterTheBackupsClear_IsReportedAgain(bool restarts)
    {
        Fail();
        var backup = ledger = ledger.Clear(Gpu);
        Fail();

        Replace(backup.Restore(), restarts);

        Active.ShouldBe([$"{Gpu} x1"]);
    }

    [Fact]
    public void AClearAfterTheRestore_Stands()
    {
        var backup = ledger;
        Fail();
        Replace(backup.Restore(), restarts: false);

        Replace(ledger.Clear(Gpu), restarts: true);

        Active.ShouldBeEmpty();
    }

    [Fact]
    public void AConditionThatHasEndedSinceTheBackup_EndsAgain()
    {
        table.Add(new("fs-failed", "sda", "r"), 1, now, now);
        Run();
        var backup = ledger;
        table.Recover(new("fs-failed", "sda"), 2, now);
        Run();

        Replace(backup.Restore(), restarts: false);

        backup.State.Conditions.ActiveCount.ShouldBe(1);
        Active.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void AFileWithoutReceipts_IsTrustedOnlyIfNothingWasLost(bool isRestored, int count)
    {
        table.Restore(new(Boot.Value, [], [new(new(Gpu, "", "Xid 79"), 1, Confirmed: 1, 0)]), Boot, now);

        Replace(isRestored ? ledger.Restore() : ledger, restarts: false);

        Active.Count().ShouldBe(count);
    }

    private void Fail()
    {
        table.Add(new(Gpu, "", "Xid 79"), null, now, now);
        Run();
    }

    private void Replace(LedgerCopy next, bool restarts)
    {
        if (restarts)
        {
            var file = new ConditionFile(scratch.Path("state"), NullLogger.Instance);
            file.Write(file.Changed(table.Save(Boot))!);
            table = new(new([], []));
            table.Restore(file.Load()!, Boot, now);
        }

        ledger = next;
        table.OnHistory(HistoryId.Of(ledger.State));
        Run();
    }

    /// <summary>Until the table has nothing more to do.</summary>
    private void Run()
    {
        for (var steps = 0; ; steps++)
        {
            steps.ShouldBeLessThan(100);
            switch (table.Next(now))
            {
                case ConditionStep.Wait(TrackedCondition.Never):
                    return;
                case ConditionStep.Wait(var until):
                    now = until;
                    break;
                case ConditionStep.Read(var incidents):
                    table.OnRead(ConditionLog.Of(ledger.Status, LedgerCopy.Agent, incidents), now);
                    break;
                case ConditionStep.Write(var condition, _):
                    ledger = ledger.Set(condition with { Boot = Boot });
                    table.OnWritten(
                        condition,
                        ConditionLog.Of(ledger.Status, LedgerCopy.Agent, []).Active.Single().Incident,
                        now
                    );
                    break;
                case ConditionStep.Clear(var type, _):
                    ledger = ledger.Clear(type, by: "");
                    break;
            }
        }
    }
}
