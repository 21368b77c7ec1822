using System.Text.Json;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Schedulers;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests.Schedulers;

public sealed class SchedulerTests : IDisposable
{
    private static readonly NodeCondition Oops = new(5, "oops", "oops: x", IsCritical: true) { ClearsOnReboot = true };
    private static readonly ClusterNode Healthy = new("n1", Presence.Running);
    private static readonly SchedulerSettings Settings = new() { RebootsPerHour = 1 };

    private readonly string file = Path.GetTempFileName();
    private readonly ConfigurationBoard reports = new(TimeProvider.System);

    public void Dispose() => File.Delete(file);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AnyHistory_KeepsOrdersAndTheCap_AndEndsInTheRightState(bool isSlurm)
    {
        var count = int.TryParse(Environment.GetEnvironmentVariable("CLUSTERRAS_SCHEDULER_SEEDS"), out var more)
            ? more
            : 200;
        HashSet<StepKind> applied = [];
        for (var seed = 0; seed < count; seed++)
        {
            using var run = new ControllerRun(seed, isSlurm, applied);
            var error = await Record.ExceptionAsync(run.RunAsync);
            error.ShouldBeNull($"seed {seed}:\n{string.Join('\n', run.History)}");
        }

        StepKind[] expected =
        [
            StepKind.Mark,
            StepKind.Drain,
            StepKind.Release,
            isSlurm ? StepKind.Reboot : StepKind.Publish,
        ];
        applied.ShouldBe(expected, ignoreOrder: true);
    }

    // The states and reasons are those that the sources of Slurm 22.05 and 26.05 produce.
    [Theory]
    [InlineData("healthy", "IDLE+DRAIN", "ClusterRas condition 5: [6864aa] oops: x : reboot issued", "release")]
    [InlineData("healthy", "DOWN+NOT_RESPONDING", "ClusterRas incident 4: [196754] panic : Not responding", "release")]
    [InlineData("healthy", "MIXED+DRAIN+REBOOT_REQUESTED", "ClusterRas condition 5: [6864aa] oops: x", "")]
    [InlineData("healthy", "DOWN+DRAIN+REBOOT_ISSUED", "ClusterRas condition 5: [6864aa] oops: x : reboot issued", "")]
    [InlineData("healthy", "DOWN", "ClusterRas condition 5: [6864aa] oops: x : reboot issued : reboot complete", "")]
    [InlineData(
        "healthy",
        "DOWN+DRAIN",
        "ClusterRas condition 5: [6864aa] oops: x : reboot issued : reboot timed out",
        ""
    )]
    [InlineData("healthy", "MIXED+DRAIN+POWER_DOWN", "ClusterRas condition 5: [6864aa] oops: x", "")]
    [InlineData("healthy", "IDLE+DRAIN", "ClusterRas condition 5: [6864aa] oops: x\n          do not touch", "")]
    [InlineData("healthy", "IDLE+DRAIN", "ClusterRas condition 500: [7147a2] newer than this server's log", "")]
    [InlineData("healthy", "IDLE", "ClusterRas condition 5: [6864aa] oops: x", "")]
    [InlineData("critical", "IDLE", "ClusterRas condition 5: [6864aa] oops: x", "drain")]
    [InlineData("critical", "MIXED+REBOOT_REQUESTED", "reboot requested", "drain")]
    [InlineData("critical", "MIXED+DRAIN+REBOOT_REQUESTED", "Reboot ASAP", "")]
    [InlineData("critical", "IDLE+POWERED_DOWN", "", "")]
    [InlineData("critical", "MIXED+CLOUD+NOT_RESPONDING+POWERING_UP", "", "")]
    [InlineData("critical", "IDLE+CLOUD+POWERING_UP", "", "drain")]
    [InlineData("critical", "MIXED+CLOUD", "", "drain")]
    [InlineData("quarantined", "ALLOCATED+POWERING_UP", "", "")]
    [InlineData("quarantined", "ALLOCATED+POWERED_DOWN", "", "")]
    [InlineData("quarantined", "IDLE+POWERED_DOWN", "", "drain")]
    [InlineData("critical", "IDLE+FAIL", "failing", "")]
    [InlineData("critical", "IDLE+DRAIN", "ClusterRas condition 5: [6864aa] oops: x", "reboot")]
    [InlineData("critical", "IDLE+DRAIN", "ClusterRas condition 5: [6864aa] oops: x : reboot issued", "drain")]
    [InlineData("critical", "IDLE+BLOCKED+DRAIN", "ClusterRas condition 5: [6864aa] oops: x", "")]
    [InlineData("healthy", "DOWN+DRAIN", "Node unexpectedly rebooted", "")]
    [InlineData("critical", "IDLE+COMPLETING+DRAIN", "ClusterRas condition 5: [6864aa] oops: x", "")]
    [InlineData("critical", "IDLE+DRAIN+MAINTENANCE+RESERVED", "ClusterRas condition 5: [6864aa] oops: x", "")]
    [InlineData("panic", "MIXED+DRAIN+REBOOT_REQUESTED", "Reboot ASAP", "mark")]
    [InlineData("panic", "ALLOCATED+DRAIN", "bad DIMM", "mark")]
    [InlineData("panic", "IDLE+DRAIN", "bad DIMM", "")]
    [InlineData("panic", "IDLE+POWERING_UP", "", "mark")]
    [InlineData("reboot", "IDLE+POWERING_UP", "", "")]
    [InlineData("reboot", "IDLE+POWERING_DOWN", "", "")]
    [InlineData("reboot", "DOWN+POWERED_DOWN", "ClusterRas incident 4: [08d519] reboot", "release")]
    public void ASlurmState_GetsItsStep(string health, string state, string reason, string action)
    {
        var node = health switch
        {
            "healthy" => Healthy,
            "critical" => Healthy with { Conditions = [Oops] },
            "quarantined" => Healthy with { Conditions = [new(6, "quarantine", "q", true)] },
            _ => Failed(Enum.Parse<FailureKind>(health, ignoreCase: true)),
        };

        Actions(node, Slurm(state, reason)).ShouldBe(action);
    }

    [Theory]
    [InlineData("$", "", true)]
    [InlineData("$", " : reboot issued", true)]
    [InlineData("$", " : Not responding : reboot issued", true)]
    [InlineData("$", " -- KEEP OUT, RMA 4711", false)]
    [InlineData("$", " : KEEP OUT", false)]
    [InlineData("$", " : reboot issued, KEEP OUT", false)]
    [InlineData("$", " KEEP OUT : reboot issued", false)]
    [InlineData("$", " : reboot issued : reboot complete", false)]
    [InlineData("^", "KEEP OUT ", false)]
    [InlineData("oops: x", "RMA 4711", false)]
    [InlineData(" oops: x", "", false)]
    [InlineData("5: ", "5: KEEP OUT ", false)]
    [InlineData("5: ", "5: keep out ", false)]
    public void AReason_IsOurs_UntilAnAdministratorEditsIt(string where, string edit, bool isOurs)
    {
        var reason = System.Text.RegularExpressions.Regex.Replace(
            SlurmReason.Of(new(false, 5, Oops.Text)),
            where,
            edit
        );
        var target = Slurm("IDLE+DRAIN", reason);

        Actions(Healthy, target).ShouldBe(isOurs ? "release" : "");
        (Actions(Healthy with { Conditions = [Oops] }, target).Length > 0).ShouldBe(isOurs);
        Blocked(Healthy, target).Contains("until an administrator resumes it").ShouldBe(!isOurs);
    }

    [Theory]
    [InlineData("Reboot ASAP", "RESUME", false, true)]
    [InlineData("try a reboot", "RESUME", false, true)]
    [InlineData("ClusterRas condition 5: [6864aa] oops: x", "RESUME", false, true)]
    [InlineData("ClusterRas condition 5: [6864aa] oops: x", "RESUME", true, false)]
    [InlineData("ClusterRas condition 5: [6864aa] oops: x", "DOWN", false, false)]
    public void ARebootThatWillResumeAnUnhealthyNode_IsShown_IfRebootsAreNotMarked(
        string reason,
        string next,
        bool clears,
        bool isShown
    )
    {
        var node = Healthy with { Conditions = [Oops with { ClearsOnReboot = clears }] };
        var target = Slurm($"MIXED+DRAIN+REBOOT_REQUESTED Weight=1\n   NextState={next}\n  ", reason);

        Actions(node, target).ShouldBe("");
        Blocked(node, target).ShouldNotContain("use nextstate=DOWN");
        var unmarked = Planner.Make(
            new(100, 1_000_000, [node]),
            [target],
            Settings with
            {
                Mark = [FailureKind.Panic],
            }
        );
        unmarked
            .Obstacles.Any(one => one.Reason.Contains("use nextstate=DOWN", StringComparison.Ordinal))
            .ShouldBe(isShown);
    }

    [Theory]
    [InlineData("DOWN+DRAIN+REBOOT_ISSUED", "RESUME", true, true)]
    [InlineData("DOWN+REBOOT_ISSUED", "", true, true)]
    [InlineData("DOWN+DRAIN+REBOOT_ISSUED", "RESUME", false, false)]
    [InlineData("DOWN+DRAIN+REBOOT_ISSUED", "DOWN", true, false)]
    [InlineData("DOWN+DRAIN+REBOOT_ISSUED", "", true, false)]
    public void ARebootThatWouldSkipTheChecks_IsReplacedByAMark(
        string state,
        string next,
        bool hasChecks,
        bool isReplaced
    )
    {
        var node = Failed(FailureKind.Reboot) with { MayHaveChecks = hasChecks };
        var target = Slurm(
            next.Length > 0 ? $"{state} Weight=1\n   NextState={next}\n  " : state,
            "Reboot ASAP : reboot issued"
        );

        Planner
            .Make(new(100, 1_000_000, [node]), [target], Settings)
            .Steps.Any(step => step.EndsReboot)
            .ShouldBe(isReplaced);
    }

    [Theory]
    [InlineData("IDLE", "", null)]
    [InlineData("DOWN", "Node unexpectedly rebooted", "Foreign down Person scontrol update NodeName=n1 State=RESUME")]
    [InlineData("MIXED+DRAIN", "bad DIMM", "Foreign draining Jobs scontrol update NodeName=n1 State=RESUME")]
    [InlineData("IDLE+DRAIN+REBOOT_REQUESTED", "Reboot ASAP", "Foreign drained Reboot ")]
    [InlineData("MIXED+DRAIN", "ClusterRas condition 5: [6864aa] oops: x", "Ours draining Jobs ")]
    public void ASlurmState_IsObserved(string state, string reason, string? observed)
    {
        var found = Planner
            .Make(new(100, 1_000_000, [Healthy]), [Slurm(state, reason)], Settings)
            .Observed.GetValueOrDefault("n1")
            ?.State;

        (found is null ? null : $"{found.Hold} {found.State} {found.WaitsFor} {found.Command}").ShouldBe(observed);
    }

    [Fact]
    public void TheLinesOfAKernelMessage_AreJoinedWithASpace() => PlainText.Of(@"one\x0atwo").ShouldBe("one two");

    [Fact]
    public void AMarkWithoutItsChecksumOrAnnotation_IsLeftToTheAdministrator_AndShown()
    {
        const string Spec = """{"taints": [{"key": "clusterras/drained", "value": "5", "effect": "NoSchedule"}]}""";
        SchedulerNode[] targets = [Slurm("IDLE+DRAIN", "ClusterRas condition 5: oops: x"), Kubernetes("spec", Spec)];

        foreach (var target in targets)
        {
            Actions(Healthy, target).ShouldBe("");
            Blocked(Healthy, target).ShouldContain("until an administrator resumes it");
        }
    }

    [Fact]
    public void WithoutTheDrainSetting_OnlyAQuarantineDrains()
    {
        ClusterNode[] nodes =
        [
            Healthy with
            {
                Conditions = [Oops],
            },
            new("n2", Presence.Running) { Conditions = [new(6, "quarantine", "q", true)] },
        ];

        var plan = Planner.Make(new(100, 0, nodes), [new("n1"), new("n2")], new() { Drain = false });

        plan.Steps.Select(step => $"{step.Action} {step.Name}").ShouldBe(["drain n2"]);
    }

    [Fact]
    public void ANodeThatHasBootedSinceItsFailure_IsNotMarked()
    {
        Actions(Failed(FailureKind.Panic), Slurm("MIXED", "", bootTime: 999)).ShouldBe("mark");
        Actions(Failed(FailureKind.Panic), Slurm("MIXED", "", bootTime: 1001)).ShouldBe("");
    }

    // The failure is at 00:16:40, which is also the present.
    [Theory]
    [InlineData(FailureKind.Panic, "08:06:40", "", true)]
    [InlineData(FailureKind.Panic, "00:16:50", "", false)]
    [InlineData(FailureKind.Panic, "00:16:50", "00000000-0000-0000-0000-0000000000ab", true)]
    [InlineData(FailureKind.Panic, "00:16:50", "00000000-0000-0000-0000-0000000000cd", false)]
    [InlineData(FailureKind.Reboot, "00:16:50", "00000000-0000-0000-0000-0000000000ab", false)]
    public void AKubeletsClock_CannotBlockAMark(FailureKind kind, string readySince, string boot, bool isMarked)
    {
        var ready = $$"""[{"type": "Ready", "status": "True", "lastTransitionTime": "1970-01-01T{{readySince}}Z"}]""";
        var target = Kubernetes("status", $$"""{"conditions": {{ready}}, "nodeInfo": {"bootID": "{{boot}}"} }""");

        Actions(Failed(kind) with { Boot = $"{0xab:x32}" }, target).Split(' ').Contains("mark").ShouldBe(isMarked);
    }

    [Fact]
    public void Events_NameTheirObjects_AsKubectlEventsSelectsThem()
    {
        var lost = Casualties.Of([new(Workload.Pod, "0f") { Name = "ml/trainer-0" }], 1);
        var step = new Step(StepKind.Announce, "n1", "n1", 7, "panic") { Lost = lost };

        var events = KubernetesPatches.CrashEvents(new("n1", "1"), step);

        events
            .Select(one => one["involvedObject"]!)
            .Select(one => $"{one["apiVersion"]} {one["kind"]} {one["name"]}")
            .ShouldBe(["v1 Pod trainer-0", "v1 Node n1"]);
    }

    [Theory]
    [InlineData("22.05.8", "none", "/bin/true", "n3", "IDLE", true)]
    [InlineData("22.05.8", "jobs", "/bin/true", "n1", "IDLE+CLOUD", true)]
    [InlineData("22.05.8", "none", "/bin/true", "n1", "IDLE", false)]
    [InlineData("22.05.8", "none", "/bin/true", "login1", "IDLE+CLOUD", false)]
    [InlineData("22.05.8", "none", "(null)", "n3", "IDLE", false)]
    [InlineData("22.05.8", "cloud,jobs", "/bin/true", "n3", "IDLE", false)]
    [InlineData("23.02.0", "none", "/bin/true", "n3", "IDLE", false)]
    public async Task HiddenCloudNodes_AreNoticed(
        string version,
        string privateData,
        string resume,
        string ours,
        string stateOfN1,
        bool isHiding
    )
    {
        var slurm = new SlurmScheduler(
            (arguments, _, _) =>
                Task.FromResult(
                    arguments[^1] switch
                    {
                        "config" =>
                            $"PrivateData    = {privateData}\nResumeProgram  = {resume}\nSLURM_VERSION  = {version}\n",
                        "partitions" => "PartitionName=all\n   AllocNodes=login1\n   Nodes=N1,n[2-3]\n",
                        _ => $"NodeName=N1\n   State={stateOfN1}\n",
                    }
                ),
            TimeProvider.System
        );

        (await slurm.HidesCloudNodesAsync([ours], TestContext.Current.CancellationToken)).ShouldBe(isHiding);
    }

    [Theory]
    [InlineData((int)V1.NodeState.PoweredOff, true)]
    [InlineData((int)V1.NodeState.Off, true)]
    [InlineData((int)V1.NodeState.ShuttingDown, true)]
    [InlineData((int)V1.NodeState.NeverJoined, false)]
    [InlineData(99, true)]
    [InlineData((int)V1.NodeState.Unknown, false)]
    public void ANodeThatIsOffOrHasNeverJoined_IsNeitherDrainedNorReleased(int state, bool hasJoined)
    {
        var node = ClusterNode.Of(
            new()
            {
                Name = "n1",
                State = (V1.NodeState)state,
                Life = hasJoined ? new() : null,
            }
        );

        Actions(node with { Conditions = [Oops] }, Slurm("IDLE", "")).ShouldBe("");
        Actions(node, Slurm("IDLE+DRAIN", "ClusterRas condition 5: [6864aa] oops: x")).ShouldBe("");
        Actions(node with { Conditions = [new(6, "quarantine", "q", true)] }, Slurm("IDLE", "")).ShouldBe("drain");
    }

    [Fact]
    public void InAStorm_TheOldestConditionsFillTheCap()
    {
        var nodes = Enumerable
            .Range(1, 2000)
            .Select(at => new ClusterNode($"cn{at}", Presence.Running)
            {
                Conditions = at > 1500 ? [Oops with { Incident = (ulong)(2001 - at) }] : [],
            })
            .ToList();
        var listed = nodes.Select(node => new SchedulerNode(node.Name.ToUpperInvariant())).ToList();

        var plan = Planner.Make(new(500, 0, nodes), listed, Settings with { DrainMaxPercent = 2 });

        plan.Steps.Select(step => step.Name).ShouldBe(Enumerable.Range(1961, 40).Select(at => $"CN{at}"));
        plan.CapProblem.ShouldBe(
            "460 unhealthy nodes stay in service (next: cn1960): drain_max_percent allows 40 of 2000"
        );
    }

    [Fact]
    public void BetweenPlans_OnlyFaultsThatFitBelowTheCap_AndQuarantines_AreDrained()
    {
        ClusterNode[] nodes =
        [
            Healthy with
            {
                Conditions = [Oops],
            },
            .. Enumerable.Range(2, 9).Select(at => new ClusterNode($"n{at}", Presence.Running)),
        ];
        var settings = Settings with { DrainMaxPercent = 30 };
        var plan = Planner.Make(new(100, 0, nodes), [.. nodes.Select(node => new SchedulerNode(node.Name))], settings);
        ActiveFault[] faults =
        [
            new("n1", 5, false),
            new("n2", 9, false),
            new("n3", 8, false),
            new("n4", 7, false),
            new("n5", 10, true),
            new("unknown", 6, false),
        ];

        var (next, first) = EarlyDrains.After(plan).Take(faults, settings, countMax: 1);
        var (last, second) = next.Take(faults, settings, countMax: 9);

        first.Select(step => step.Name).ShouldBe(["n4"]);
        second.Select(step => step.Name).ShouldBe(["n3", "n5"]);
        last.Take([new("n6", 11, false)], settings, countMax: 9)
            .Steps.ShouldBeEmpty("cleared faults may still be drained");
    }

    [Fact]
    public void TheView_HasFailuresMaintenanceAndReboots_FromTheLog()
    {
        var site = new SickSite(racks: 3);
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var fault = site.Set(48, new("gpu-failed", "", ConditionSeverity.Critical, "Xid 79", ConditionClearing.Reboot));
        Attach(fault, SchedulerView.RebootAction);

        var (before, later) = (View(now), View(now + 3_600_001));
        Attach(site.Panic, SchedulerView.MarkAction);

        before.Nodes.Count(node => node.InMaintenance).ShouldBe(1);
        before.Nodes.Single(node => node.Failure is not null).Failure!.IsMarked.ShouldBeFalse();
        View(now).Nodes.Single(node => node.Failure is not null).Failure!.IsMarked.ShouldBeTrue();
        (before.RecentReboots, later.RecentReboots).ShouldBe((1, 0));
        later
            .Nodes.SelectMany(node => node.Conditions)
            .Single(one => one.HadReboot)
            .Text.ShouldBe("gpu-failed: Xid 79");

        ClusterSnapshot View(long at) => SchedulerView.Of(site.Site.Status(), reports, null, at);

        void Attach(long incident, string name) =>
            site.Site.Known.Log(
                new EntryPayload.Attached(
                    new(new(incident)),
                    new(AttachmentTypes.Action, AttachmentSources.Policy, now, "") { Name = name },
                    default
                )
            );
    }

    [Fact]
    public void AMarkOfALostLedger_IsNotReleased_EvenOnceTheLogHasPassedItsNumber()
    {
        var site = new SickSite(racks: 3);
        var condition = new Condition("oops", "", ConditionSeverity.Info, "BUG", ConditionClearing.Reboot);
        var (own, ofAnother) = (site.Set(1, condition), site.Set(2, condition));
        var agent = KnownSite.Agent(1);
        reports.Take(agent, new() { BootLow = (ulong)Known.BootOf(agent.Value + 1).Id.Value });

        IsReleased(own).ShouldBeTrue();
        IsReleased(ofAnother).ShouldBeFalse();
        IsReleased(5).ShouldBeFalse();

        bool IsReleased(long incident)
        {
            var target = new SchedulerNode("cn1") { Mark = new(false, (ulong)incident, "x"), IsOutOfService = true };
            var plan = Planner.Make(SchedulerView.Of(site.Site.Status(), reports, null, 0), [target], Settings);
            return plan.Steps.Any(step => step.Kind == StepKind.Release);
        }
    }

    [Fact]
    public void TheSettingsOfRelease030_AreAllRead()
    {
        var read = SchedulerFile
            .Load(Path.Combine(Harness.Core.Programs.Root, "tests/fixtures/0.3.0/schedulers.json"))
            .Settings.ShouldNotBeNull();

        (read.Drain, read.DrainMaxPercent, read.CheckTimeout.TotalSeconds, read.MaxAge.TotalSeconds).ShouldBe(
            (true, 25, 30, 90)
        );
        read.Check.ShouldBe(["/usr/local/sbin/check-node", "--quick"]);
    }

    [Theory]
    [InlineData("", "the file is empty")]
    [InlineData("{\r\n\"drain\" true}", ":2:9: unusable: not JSON")]
    [InlineData("{\"chek\": []}", "\"check\"")]
    [InlineData("{\"check\": [\"relative\"]}", "an absolute path")]
    [InlineData("\uFEFF{\"mark\": [\"oom\"]} \r\n", "panic, reboot or silent")]
    [InlineData("{\"check\": \"x\"}", "an absolute path and its arguments")]
    [InlineData("{\"drain\": \"no\"}", "true or false")]
    [InlineData("{\"drain_max_percent\": 0}", "1 to 100")]
    [InlineData("{\"reboots_per_hour\": 1.5}", "a whole number, 0 to 1000")]
    public void BadSettings_AreRefused_WithTheFileAndTheFault(string text, string fault)
    {
        File.WriteAllText(file, text);

        var (read, error) = SchedulerFile.Load(file);

        read.ShouldBeNull();
        error.ShouldStartWith(file);
        error.ShouldContain(fault);
    }

    [Fact]
    public void Settings_ThatAreLeftOut_HaveTheirDefaults()
    {
        File.WriteAllText(file, "{ // no marks\n \"mark\": [], }");

        var read = SchedulerFile.Load(file).Settings.ShouldNotBeNull();

        read.Mark.ShouldBeEmpty();
        (read with { Mark = default }).ShouldBe(new SchedulerSettings { Mark = default });
    }

    private static ClusterNode Failed(FailureKind kind) =>
        new("n1", Presence.Missing) { OpenIncident = 7, Failure = new(7, kind, "text", 1_000_000) };

    private static SlurmNode Slurm(string state, string reason, int bootTime = 0)
    {
        var lines = reason.Split('\n', 2);
        var why = reason.Length == 0 ? "" : $"   Reason={lines[0]} [root@1700000000]\n{lines.ElementAtOrDefault(1)}\n";
        return SlurmNode
            .Parse($"NodeName=n1 Arch=x86_64\n   State={state} Weight=1\n   BootTime={bootTime} X=1\n{why}")
            .Single();
    }

    private static KubernetesNode Kubernetes(string part, string json) =>
        KubernetesNode.Parse(
            JsonElement.Parse($$"""{"metadata": {"name": "n1", "resourceVersion": "1"}, "{{part}}": {{json}} }""")
        );

    private static string Blocked(ClusterNode node, SchedulerNode target) =>
        Planner.Make(new(100, 1_000_000, [node]), [target], Settings).Obstacles.SingleOrDefault()?.Reason ?? "";

    private static string Actions(ClusterNode node, SchedulerNode target) =>
        string.Join(
            ' ',
            Planner.Make(new(100, 1_000_000, [node]), [target], Settings).Steps.Select(step => step.Action)
        );
}
