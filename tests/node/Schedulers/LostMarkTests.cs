using ClusterRas.Fabric;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Schedulers;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>The view, the planner and the real adapters against a model scheduler, while the servers lose history.</summary>
public sealed class LostMarkTests
{
    private static readonly Condition Quarantine = Condition.OfQuarantine("bad DIMM");
    private static readonly Condition Oops = new(
        "oops",
        "",
        ConditionSeverity.Critical,
        "BUG",
        ConditionClearing.Reboot
    );
    private static readonly SchedulerSettings Settings = new() { RebootsPerHour = 1 };

    private readonly Dictionary<ulong, NodeId> archived = [];
    private LedgerCopy ledger = LedgerCopy.Bootstrap(1);
    private ModelScheduler model = new ModelSlurm(["cn1"]);
    private string name = "slurm";
    private long now = LedgerCopy.NowUnixMs;

    public static TheoryData<string> Schedulers => ["slurm", "kubernetes"];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private bool TakesWork => model.Nodes[0].TakesWork;

    [Theory]
    [MemberData(nameof(Schedulers))]
    public async Task ALostMark_OutlastsLaterHolds_UntilAPersonRunsTheCommandInHealth(string scheduler)
    {
        Use(scheduler);
        var backup = ledger;
        await SettleAsync(ledger.Set(Quarantine));

        await ShouldStayAsync(backup.Restore());
        await ShouldStayAsync(ledger.Set(Quarantine));
        await ShouldStayAsync(ledger.Clear(Condition.Quarantine));
        await ShouldStayAsync(ledger.Set(Oops));
        await ShouldStayAsync(ledger.Clear(Oops.Type));
        await ShouldStayAsync(ledger.Panic());
        await ShouldStayAsync(ledger.Reboot().Panic());
        var lost = await ShouldStayAsync(ledger.Reboot());
        lost.Mark.Cause.ShouldContain("quarantine: bad DIMM");

        model.RunByHand(lost.Command(name));
        (await SettleAsync(ledger)).LostMarks.ShouldBeEmpty();
        (TakesWork, model.Nodes[0].Mark).ShouldBe((true, null));
    }

    [Theory]
    [MemberData(nameof(Schedulers))]
    public async Task AMarkWhoseIncidentIsInTheBackup_MayHideALostQuarantine(string scheduler)
    {
        Use(scheduler);
        await SettleAsync(ledger.Panic());
        var backup = ledger;
        await SettleAsync(ledger.Set(Quarantine));

        (await ShouldStayAsync(backup.Restore().Reboot())).Mark.IsFailure.ShouldBeTrue();
    }

    [Theory]
    [MemberData(nameof(Schedulers))]
    public async Task AQuarantineInTheBackup_IsReleasedAsUsual(string scheduler)
    {
        Use(scheduler);
        await SettleAsync(ledger.Set(Quarantine));

        (await SettleAsync(ledger.Restore())).LostMarks.ShouldBeEmpty();
        TakesWork.ShouldBeFalse();
        await SettleAsync(ledger.Clear(Condition.Quarantine));
        TakesWork.ShouldBeTrue();
    }

    [Theory]
    [MemberData(nameof(Schedulers))]
    public async Task ANewMark_ForAnIncidentInTheBackup_IsReleasedAsUsual(string scheduler)
    {
        Use(scheduler);
        await SettleAsync(ledger.Set(Oops));
        model.RunByHand((await ShouldStayAsync(ledger.Restore())).Command(name));

        (await SettleAsync(ledger)).LostMarks.ShouldBeEmpty();
        TakesWork.ShouldBeFalse();
        await SettleAsync(ledger.Clear(Oops.Type, by: ""));
        TakesWork.ShouldBeTrue();
    }

    [Theory]
    [MemberData(nameof(Schedulers))]
    public async Task EmptiedServers_DoNotReleaseAMark_WhoseNumberAndNodeTheyRepeat(string scheduler)
    {
        Use(scheduler);
        await SettleAsync(ledger.Set(Quarantine));
        var (number, repeated) = (ledger.Last, LedgerCopy.Bootstrap(2).Set(Quarantine));

        repeated.Last.ShouldBe(number);
        await ShouldStayAsync(repeated.Clear(Condition.Quarantine));
    }

    [Fact]
    public async Task AnIncidentThatIsNotInTheWorkingSet_ReleasesItsMarkOnlyIfTheArchiveHasIt()
    {
        await SettleAsync(ledger.Set(Quarantine));
        var (incident, released) = (ledger.Last, ledger.Clear(Condition.Quarantine));

        await ShouldStayAsync(new(released.Status with { State = released.State.Without([incident]) }));
        archived[(ulong)incident.Index.Value] = LedgerCopy.Agent;
        await SettleAsync(ledger);
        TakesWork.ShouldBeTrue();
    }

    [Fact]
    public async Task UntilALossIsConfirmed_EvenANewMarkStays()
    {
        await SettleAsync(ledger.NotificationLoss().Set(Quarantine));

        await SettleAsync(ledger.Clear(Condition.Quarantine));
        TakesWork.ShouldBeFalse();
        await SettleAsync(ledger.ConfirmLoss());
        TakesWork.ShouldBeTrue();
    }

    [Fact]
    public async Task TheRebootBudget_CountsAsUsed_ForAnHourAfterALoss()
    {
        (await SettleAsync(ledger.Restore().Set(Oops))).Steps.ShouldBeEmpty();

        now += TimeSpan.MillisecondsPerHour;
        (await SettleAsync(ledger)).Steps.ShouldHaveSingleItem().Kind.ShouldBe(StepKind.Reboot);
    }

    [Fact]
    public async Task ALostMark_IsNotReleasedByPowerSaving_AndIsNamedEvenIfItsNodeIsUnknown()
    {
        await SettleAsync(ledger.Panic());
        var target = (await ListAsync()).Single() with { IsPoweredDown = true };
        Make(target).Steps.ShouldHaveSingleItem().Kind.ShouldBe(StepKind.Release);

        ledger = LedgerCopy.Bootstrap(1).Restore();

        Make(target).Steps.ShouldBeEmpty();
        Make(target with { Name = "cn9" }).LostMarks.ShouldHaveSingleItem().Name.ShouldBe("cn9");
    }

    [Fact]
    public void ADeadNode_StaysEvicted_WhenItsDeathGetsASecondIncident()
    {
        var backup = ledger;
        var mark = new Mark(true, (ulong)ledger.Panic().Last.Index.Value, "panic")
        {
            History = HistoryId.Of(ledger.State),
        };
        var target = new SchedulerNode("cn1")
        {
            Mark = mark,
            IsOutOfService = true,
            IsEvicted = true,
        };

        ledger = backup.Restore().Panic();
        Make(target).Steps.ShouldNotContain(step => step.Kind == StepKind.EndEviction);
        ledger = ledger.Reboot();
        Make(target).Steps.ShouldHaveSingleItem().Kind.ShouldBe(StepKind.EndEviction);
    }

    [Fact]
    public void ANodeCondition_StaysTrue_BesideALostMark()
    {
        ledger = ledger.Restore();
        var target = new SchedulerNode("cn1")
        {
            Mark = new(false, 900, "x"),
            Published = [new("ClusterRasQuarantine", true, "Critical", "")],
        };

        Make(target with { IsOutOfService = true }).Steps.ShouldBeEmpty();
        Make(target).Steps.Select(step => step.Action).ShouldBe(["release", "publish"]);
    }

    [Fact]
    public void AMarkOfRelease050_IsReleased_OnlyIfThatReleaseWasMasterOfThisHistory()
    {
        var known = ledger.State with { FeatureLevel = FeatureLevels.HistoryLoss - 1 };
        var old = new LedgerCopy(ledger.Status with { State = known }).Set(Oops).Clear(Oops.Type);
        var upgraded = old.Append(new EntryPayload.FeatureLevelRaised(FeatureLevels.HistoryLoss));
        var number = (ulong)old.State.Incidents.Keys.Single().Index.Value;
        LedgerCopy[] ledgers = [old, upgraded, upgraded.Restore(), ledger.Set(Oops).Clear(Oops.Type)];

        ledgers.Select(IsReleased).ShouldBe([true, true, false, false]);

        bool IsReleased(LedgerCopy copy)
        {
            ledger = copy;
            return Make(new("cn1") { Mark = new(false, number, "x"), IsOutOfService = true }).Steps.Count == 1;
        }
    }

    [Fact]
    public void OurReason_IsThatOfRelease050_WithALongerText()
    {
        var mark = new Mark(false, 5, "oops: x") { History = new(0xab, new(12_345_678_901)) };

        SlurmReason.Of(mark).ShouldBe(SlurmReason.Of(new(false, 5, "oops: x (cluster 000000ab.12345678901)")));
        SlurmReason
            .Read($"{SlurmReason.Of(mark)} : reboot issued")
            .ShouldBe(mark with { Text = "oops: x : reboot issued" });
    }

    private void Use(string scheduler) =>
        (name, model) = (scheduler, scheduler == "slurm" ? model : new ModelKubernetes(["cn1"]));

    private IScheduler Adapter() => model.Adapt((arguments, input, _) => Task.FromResult(model.Run(arguments, input)));

    private Task<IReadOnlyList<SchedulerNode>> ListAsync() => Adapter().ListAsync(Stop);

    private Plan Make(SchedulerNode target)
    {
        var reports = new ConfigurationBoard(TimeProvider.System);
        reports.Take(
            LedgerCopy.Agent,
            new() { BootLow = (ulong)ledger.State.NodeBoots[LedgerCopy.Agent].Current.Id.Value }
        );
        return Planner.Make(SchedulerView.Of(ledger.Status, reports, null, now, archived), [target], Settings);
    }

    private async Task<LostMark> ShouldStayAsync(LedgerCopy next)
    {
        var plan = await SettleAsync(next);
        TakesWork.ShouldBeFalse();
        return plan.LostMarks.ShouldHaveSingleItem();
    }

    /// <summary>Applies marks, drains and releases until none is planned.</summary>
    private async Task<Plan> SettleAsync(LedgerCopy next)
    {
        ledger = next;
        for (var round = 0; ; round++)
        {
            round.ShouldBeLessThan(5);
            var target = (await ListAsync()).Single();
            var plan = Make(target);
            if (
                plan.Steps.FirstOrDefault(one => one.Kind is StepKind.Mark or StepKind.Drain or StepKind.Release)
                is not { } step
            )
            {
                return plan;
            }

            await Adapter().ApplyAsync(step, target, Settings, Stop);
            if (step.Kind == StepKind.Mark)
            {
                var record = new Attachment(AttachmentTypes.Action, AttachmentSources.Policy, now, "")
                {
                    Name = SchedulerView.MarkAction,
                };
                ledger = ledger.Append(new EntryPayload.Attached(new(new((long)step.Incident)), record, default));
            }
        }
    }
}
