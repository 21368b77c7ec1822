using ClusterRas.Evidence.Conditions;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Options;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using static ClusterRas.Evidence.Conditions.TrackedCondition;
using static ClusterRas.Protocol.ConditionSeverity;

namespace ClusterRas.Node.Conditions.Tests;

/// <summary>The table against a dictionary in place of the cluster's log, on a clock that the test moves.</summary>
public sealed class ConditionTableTests : IDisposable
{
    private static readonly CheckSetting[] Checks = [new("nhc", ["/nhc"])];

    private readonly Scratch scratch = new();
    private readonly Dictionary<(string, string), Condition> log = [];
    private ConditionTable table = new(new([], Checks));
    private BootId boot = new(1);
    private long now = Hour;
    private int writes;
    private int reads;
    private bool isRefusing;

    private Condition Only => log.Values.ShouldHaveSingleItem();

    private IEnumerable<string> Types => log.Values.Select(one => one.Type).Order();

    private ConditionFile StateFile => new(scratch.Path("state"), NullLogger.Instance);

    public void Dispose() => scratch.Dispose();

    [Fact]
    public void AMillionRepeats_AreOneConditionWithACount_AndFewWrites()
    {
        Add("oops", reason: "first");
        Run();
        Only.Count.ShouldBe(1);
        for (var second = 0; second < 1000; second++)
        {
            for (var repeat = 0; repeat < 1000; repeat++)
            {
                Add("oops");
            }

            Run(1000);
        }

        Run(Hour);

        (Only.Count, Only.Reason).ShouldBe((1_000_001, "first"));
        writes.ShouldBeLessThan(9);
        reads.ShouldBeLessThan(50);
        table.Next(now).ShouldBe(new ConditionStep.Wait(Never));
    }

    [Fact]
    public void TheQuietTime_RunsFromTheLastRepeat_AlsoAcrossARestart()
    {
        Add("nic-timeout");
        Run(Hour - 1);
        Add("nic-timeout");
        Run(Minute);
        Restart();
        Run(Hour - Minute - 1);
        Only.Count.ShouldBe(2);
        Run(1);
        log.ShouldBeEmpty();
    }

    [Fact]
    public void OfAnOldBacklog_OnlyWhatStillHoldsIsSet()
    {
        table.Add(new("hung-task", "", "r"), 1, at: 0, now);
        table.Add(new("oops", "", "r"), 2, at: 0, now);
        Run();

        Types.ShouldBe(["oops"]);
    }

    [Fact]
    public void WhatAnOperatorCleared_ReturnsOnlyWithANewOccurrence()
    {
        Add("oops", position: 1);
        Run();
        Add("oops", position: 2);
        Run(1000);
        Only.Count.ShouldBe(1);
        log.Clear();
        Run(Hour);
        Restart();
        Add("oops", position: 1);
        Add("oops", position: 2);
        Run(Hour);
        log.ShouldBeEmpty();

        foreach (var position in new[] { 3, 4 })
        {
            Add("oops", position: position, reason: $"{position}");
            Run();
            (Only.Count, Only.Reason).ShouldBe((1, $"{position}"));
            Run(Minute);
            log.Clear();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void AReboot_ClearsByRule_AndARestartClearsNothing(bool wasPublished)
    {
        string[] types = ["disk-error", "hung-task", "machine-check", "oops"];
        Array.ForEach(types, type => Add(type, position: 9));
        Restart();
        if (wasPublished)
        {
            Run();
            Restart();
            Run();
            Types.ShouldBe(types);
            writes.ShouldBe(4);
        }

        Restart(newBoot: 2);
        Run();
        Types.ShouldBe(["disk-error", "machine-check"]);
        Add("oops", position: 1);
        Run(24 * Hour);
        Types.ShouldBe(["machine-check", "oops"]);
    }

    [Fact]
    public void TheSameFaultInTheNextBoot_ReplacesTheOldCondition()
    {
        Add("oops", reason: "old");
        Run();
        Restart(newBoot: 2);
        Add("oops", reason: "new");
        Run();

        (Only.Reason, Only.Boot, Only.Count).ShouldBe(("new", boot, 1));
    }

    [Fact]
    public void ChangedRulesAndRemovedChecks_ApplyToActiveConditions()
    {
        Array.ForEach(["oops", "hung-task", "machine-check"], type => Add(type));
        Fail(Critical);
        Restart(
            checks: [],
            rules: """
            { "name": "oops", "condition": { "severity": "off" } },
            { "name": "machine-check", "condition": { "severity": "info", "clears": "quiet" } },
            { "name": "hung-task", "condition": { "severity": "critical", "clears": "operator" } }
            """
        );
        Add("oops");
        Run(2 * Hour);

        Types.ShouldBe(["hung-task", "machine-check"]);
        log.Values.ShouldAllBe(one => one.Severity == Critical && one.Clearing == ConditionClearing.Operator);
    }

    [Fact]
    public void ManySubjects_LeaveRoomForCriticalConditions()
    {
        string[] types =
        [
            "corrected-error",
            "gpu-reset",
            "disk-error",
            "fs-error",
            "nic-timeout",
            "pcie-fatal",
            "fs-failed",
        ];
        foreach (var type in types)
        {
            Enumerable.Range(0, 500).ToList().ForEach(subject => Add(type, $"d{subject}"));
            Run();
        }

        Add("oops");
        Run();

        Types.Distinct().ShouldBe([.. types, "oops"], ignoreOrder: true);
        log.Count.ShouldBeLessThan(Condition.PerNodeMax);
        table.Save(boot).Conditions.Length.ShouldBe(1 + types.Length * (ConditionTable.SubjectsMax + 1));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(Warning)]
    public void AFlappingCheck_StaysSet_UntilItIsStable(ConditionSeverity? between)
    {
        for (var round = 0; round < 200; round++)
        {
            Fail(Critical);
            _ = between is null ? table.Pass("nhc") : table.Add(new(Fault.Check, "nhc", "r", between), null, now, now);
            Run(Minute);
        }

        Only.Severity.ShouldBe(Critical);
        writes.ShouldBeLessThan(20);
        table.Pass("nhc");
        Run(Hour);
        log.ShouldBeEmpty();
    }

    [Fact]
    public void ACriticalCheck_ImprovesOnlyByAResult_NotByATimeoutOrReboot()
    {
        Fail(Critical);
        Fail(null);
        Restart(newBoot: 2);
        Fail(null);
        Only.Severity.ShouldBe(Critical);
        Fail(Warning);
        Only.Severity.ShouldBe(Warning);
        Restart();
        table.Pass("nhc");
        Run();
        log.ShouldBeEmpty();
    }

    [Fact]
    public void Refusals_AreRetriedSlowly()
    {
        Fail(Critical);
        Add("oops");
        Run();
        Restart(checks: []);
        isRefusing = true;
        Array.ForEach(["oops", "fs-error"], type => Add(type));
        Run(10 * Minute);
        isRefusing = false;
        Run(Minute);

        Types.ShouldBe(["fs-error", "oops"]);
        writes.ShouldBeLessThan(60);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("null")]
    [InlineData("""{"boot":1,"positions":{},"conditions":[null]}""")]
    public void ADamagedFile_IsIgnored(string content)
    {
        File.WriteAllText(scratch.Path("state"), content);

        StateFile.Load().ShouldBeNull();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void WhatAnOperatorClearedWhileTheNodeWasOff_StaysCleared(bool isCleared)
    {
        Add("machine-check");
        Run();
        Add("machine-check");
        Restart(newBoot: 2);
        if (isCleared)
        {
            log.Clear();
        }

        Run(Hour);

        log.Count.ShouldBe(isCleared ? 0 : 1);
        Add("machine-check");
        Run(Minute);
        Only.Count.ShouldBe(isCleared ? 1 : 3);
    }

    [Fact]
    public void AWorseMessage_ReplacesTheReasonAtOnce_AndAMilderOneNever()
    {
        foreach (var (rank, expected) in new[] { (1, 1), (0, 1), (3, 3), (2, 3), (3, 3) })
        {
            table.Add(new("gpu-failed", "", $"{rank}") { Rank = rank }, null, now, now);
            table.Add(new("gpu-failed", "", "mild"), null, now, now);
            Run();
            Only.Reason.ShouldBe($"{expected}");
            Restart();
            Run(Hour);
        }
    }

    [Fact]
    public void ARecovery_DoesNotEndWhatWaitsForAnOperator()
    {
        Restart(rules: """{ "name": "fs-failed", "condition": { "clears": "operator" } }""");
        Add("fs-failed", "sda", position: 1);
        table.Recover(new("fs-failed", "sda"), 2, now);
        Run(Hour);

        Types.ShouldBe(["fs-failed"]);
    }

    [Fact]
    public void ARecovery_ThatTheClusterHasNotTaken_OutlastsARestart()
    {
        Add("fs-failed", "sda", position: 1);
        Run();
        isRefusing = true;
        table.Recover(new("fs-failed", "sda"), 2, now);
        Run();
        Restart();
        isRefusing = false;
        Run();
        Add("fs-failed", "sda", position: 1);
        table.Recover(new("fs-failed", "sda"), 2, now);
        Run();

        log.ShouldBeEmpty();
    }

    /// <summary>More volumes than a type has subjects, and restarts that read the log again from its start.</summary>
    [Fact]
    public void ANode_IsCritical_ExactlyWhileAVolumeHasNotRecovered()
    {
        List<(string Volume, bool Fails)> messages = [];
        HashSet<string> broken = [];
        for (var seed = 0u; seed < 30; seed++)
        {
            log.Clear();
            messages.Clear();
            broken.Clear();
            Restart(newBoot: seed + 2);
            (reads, writes) = (0, 0);
            var random = new Random((int)seed);
            for (var step = 0; step < 80; step++)
            {
                var fails = step < 25 || random.Next(6) == 0;
                var volume =
                    fails || broken.Count == 0 ? $"v{random.Next(14)}" : broken.ElementAt(random.Next(broken.Count));
                messages.Add((volume, fails));
                _ = fails ? broken.Add(volume) : broken.Remove(volume);
                Read(step, random.Next(2) * 3 * Minute);
                if (random.Next(40) == 0)
                {
                    Restart();
                    Enumerable.Range(0, step + 1).ToList().ForEach(position => Read(position, 0));
                }

                if (broken.Count == 0)
                {
                    Run(3 * Minute);
                    log.ShouldBeEmpty($"seed {seed}");
                }
            }
        }

        void Read(int position, long pause)
        {
            var (volume, fails) = messages[position];
            _ = fails
                ? table.Add(new("fs-failed", volume, "r"), position, now, now)
                : table.Recover(new("fs-failed", volume), position, now);
            Run(pause);
            var subjects = log.Values.Select(one => one.Subject).ToList();
            (subjects.Contains(ConditionTable.OtherSubjects) || broken.IsSubsetOf(subjects)).ShouldBeTrue(
                $"boot {boot}"
            );
        }
    }

    [Fact]
    public void TheFileOfRelease030_IsRead_AndItsConditionsCanRecover()
    {
        File.WriteAllText(
            scratch.Path("state"),
            """
            {"boot":1,"positions":{"fs-failed":7},"conditions":[{"fault":{"type":"fs-failed","subject":"sda","reason":"r",
            "severity":null,"signature":"","location":"","trace":null},"count":1,"confirmed":0,"seen_at":5}]}
            """
        );
        table.Restore(StateFile.Load()!, boot, now);
        table.Recover(new("fs-failed", "sda"), 6, now);
        Run();
        Only.Subject.ShouldBe("sda");
        table.Recover(new("fs-failed", "sda"), 8, now);
        Run();
        log.ShouldBeEmpty();
    }

    [Fact]
    public void AReload_LeavesActiveConditionsAlone_AndDoesNotBringBackAClearedOne()
    {
        Add("oops", position: 1);
        Add("fs-failed", "sda", position: 2);
        Fail(Critical);
        log.Remove(("fs-failed", "sda"));
        var before = writes;

        table.Use(new([], [Checks[0] with { IntervalSeconds = 5 }, new("new", ["/new"])]));
        Run(Minute);

        Types.ShouldBe(["check", "oops"]);
        log[("check", "nhc")].Severity.ShouldBe(Critical);
        writes.ShouldBe(before);
    }

    [Fact]
    public void AReload_ClearsWhatWasRemoved_AndRegradesInPlace()
    {
        Add("oops", position: 1);
        Add("fs-failed", "sda", position: 2);
        Fail(Critical);
        var before = writes;

        var rules = """
            { "name": "oops", "condition": { "severity": "info" } }, { "name": "fs-failed", "condition": { "severity": "off" } }
            """;
        table.Use(new(RecordedFaults.Rules(rules), []));
        Run();

        (Only.Type, Only.Severity, Only.Count).ShouldBe(("oops", Info, 1));
        writes.ShouldBe(before + 3);
    }

    [Fact]
    public void ACheckThatIsRemovedDuringItsWrite_IsClearedAfterIt()
    {
        Run();
        table.Add(new(Fault.Check, "nhc", "r", Critical), null, now, now);
        var written = table.Next(now).ShouldBeOfType<ConditionStep.Write>().Condition;

        table.Use(new([], []));
        log[written.Key] = written with { Boot = boot };
        table.OnWritten(written, null, now);
        Run();

        log.ShouldBeEmpty();
    }

    private void Add(string type, string subject = "", long? position = null, string reason = "r") =>
        table.Add(new(type, subject, reason), position, now, now);

    private void Fail(ConditionSeverity? severity)
    {
        table.Add(new(Fault.Check, "nhc", "r", severity), null, now, now);
        Run(Minute);
    }

    private void Restart(uint? newBoot = null, string rules = "", CheckSetting[]? checks = null)
    {
        StateFile.Write(StateFile.Changed(table.Save(boot)) ?? []);
        (boot, now) = newBoot is { } id ? (new(id), 1000) : (boot, now);
        table = new(new(RecordedFaults.Rules(rules), checks ?? Checks));
        if (StateFile.Load() is { } saved)
        {
            table.Restore(saved, boot, now);
        }
    }

    private void Run(long duration = 0)
    {
        for (var end = now + duration; ; (reads + writes).ShouldBeLessThan(10_000))
        {
            switch (table.Next(now))
            {
                case ConditionStep.Wait(var until):
                    until.ShouldBeGreaterThan(now);
                    now = Math.Min(until, end);
                    if (until > end)
                    {
                        return;
                    }

                    break;
                case ConditionStep.Read:
                    reads++;
                    table.OnRead(new(boot, [.. log.Values.Select(one => (one, (ConditionIncident?)null))]), now);
                    break;
                case ConditionStep.Write(var condition, _) when Accepts(condition.Type, condition.Subject):
                    log[condition.Key] = condition with { Boot = boot };
                    table.OnWritten(condition, null, now);
                    break;
                case ConditionStep.Clear(var type, var subject) when Accepts(type, subject):
                    log.Remove((type, subject));
                    break;
            }
        }
    }

    private bool Accepts(string type, string subject)
    {
        writes++;
        if (isRefusing)
        {
            table.OnRefused(type, subject, now);
        }

        return !isRefusing;
    }
}
