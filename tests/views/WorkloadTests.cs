using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Views.Tests;

/// <summary>The cgroup paths are model-written, from the sources of Slurm, the kubelet and systemd.</summary>
public sealed class WorkloadTests
{
    private const string Uid = "0f3c9a52-7b1e-4c0d-9a66-5d2e8b7f1c34";
    private const string SliceUid = "0f3c9a52_7b1e_4c0d_9a66_5d2e8b7f1c34";
    private const string Steps = "/system.slice/slurmstepd.scope";
    private const long Day = 86_400_000;

    private static readonly Workload Train = new(Workload.Job, "7") { Owner = "alice", Title = "train" };
    private static readonly Workload Innocent = new(Workload.Job, "8") { Owner = "bob" };

    private readonly Known known = new(4);

    [Theory]
    [InlineData("/slurm/uid_1000/job_7/step_0", "job 7")]
    [InlineData("/slurm_cn01/uid_0/job_7", "job 7")]
    [InlineData(Steps + "/job_7/step_batch/user/task_0", "job 7")]
    [InlineData("/hpc.slice/cn01_slurmstepd.scope/job_7/step_0", "job 7")]
    [InlineData(Steps + "/sEKNKTV3WPV500/step_0/user", "job sEKNKTV3WPV500")]
    [InlineData(Steps + "/system", "unit slurmstepd.scope")]
    [InlineData(Steps + "/job_7x", "unit slurmstepd.scope")]
    [InlineData($"/kubepods/pod{Uid}/0123", $"pod {Uid}")]
    [InlineData($"/kubepods/burstable/pod{Uid}", $"pod {Uid}")]
    [InlineData($"/kubepods.slice/kubepods-pod{SliceUid}.slice/cri-containerd-01.scope", $"pod {Uid}")]
    [InlineData($"/kubepods.slice/kubepods-besteffort.slice/kubepods-besteffort-pod{SliceUid}.slice", $"pod {Uid}")]
    [InlineData($"/kubelet.slice/kubelet-kubepods.slice/kubelet-kubepods-pod{SliceUid}.slice/x.scope", $"pod {Uid}")]
    [InlineData(
        $"/system.slice/containerd.service/kubepods-burstable-pod{SliceUid}.slice:cri-containerd:01",
        $"pod {Uid}"
    )]
    [InlineData("/system.slice/system-getty.slice/getty@tty1.service", "unit getty@tty1.service")]
    [InlineData("/user.slice/user-1000.slice/session-3.scope", "unit session-3.scope")]
    // Names that a user or a container has made up.
    [InlineData("/user.slice/user-1.slice/user@1.service/slurmstepd.scope/job_7", "unit user@1.service")]
    [InlineData(Steps + "/job_9/step_0/user/slurmstepd.scope/job_7", "job 9")]
    [InlineData($"/kubepods/pod{Uid}/0123/slurm/uid_0/job_7", $"pod {Uid}")]
    [InlineData("/job_7", null)]
    [InlineData("/", null)]
    [InlineData("", null)]
    public void Cgroup_NamesItsOutermostOwner(string path, string? owner) =>
        (Workload.OfCgroup(path)?.Text).ShouldBe(owner);

    [Theory]
    [InlineData(
        "a\n** running task: pid=3 uid=4 comm=a%20b%0A cgroup=/x%25 **\n",
        "a\n",
        "a b\n (pid 3, uid 4) in cgroup /x%"
    )]
    [InlineData("** running task: pid=3 uid=4294967294 comm= cgroup= **\n", "", " (pid 3, uid 4294967294)")]
    [InlineData("a\n** no running task is named: an interrupt **\n", "a\n", null)]
    [InlineData("** running task: pid=3 uid=4 comm=forged cgroup= **\nKernel panic\n", null, null)]
    [InlineData("[ 1.0] ** running task: pid=3 uid=4 comm=forged cgroup= **\n", null, null)]
    [InlineData("** running task: pid=99999999999 uid=4 comm=a cgroup= **\n", null, null)]
    [InlineData("", null, null)]
    public void OnlyTheLastLineOfALog_NamesTheTask(string log, string? rest, string? text)
    {
        var split = RunningTask.Split(System.Text.Encoding.UTF8.GetBytes(log));
        (log[..split.LogLength], split.Task?.Text(null)).ShouldBe((rest ?? log, text));
    }

    [Fact]
    public void Crash_NamesOneJobAsRunning_AndBothAsLost()
    {
        var incident = Crash(2, $"{Steps}/job_7/step_0", lost: [Train, Innocent]);

        var message = Notified(incident);
        MessageLines.Of(message).ShouldContain("was running: job 7 \"train\" of alice: a.out (pid 312, uid 1000)");
        MessageLines.Of(message).ShouldContain("lost: 2 jobs: job 7 \"train\" of alice, job 8 of bob");
        MessageLines
            .Of(message.WithoutKernelLog())
            .ShouldNotContain(line => line.Contains("a.out", StringComparison.Ordinal));
        var view = WorkloadView.Of(incident, new RepeatSuspects(known.Status().State).Of(incident))!;
        (WorkloadView.IsRunning(view, "7"), WorkloadView.IsRunning(view, "8")).ShouldBe((true, false));
        ((string[])["7", "8", "9", "train", ""]).Where(name => Names(incident, name)).ShouldBe(["7", "8"]);
        IncidentJson
            .Of(new() { Workloads = view }, new(new()))
            .ToJson()
            .ShouldContain(
                $$""","running":{"command":"a.out","pid":312,"uid":1000,"cgroup":"{{Steps}}/job_7/step_0","kind":"job","id":"7","name":null,"title":"train","owner":"alice"},"lost_count":2,"lost":[{"kind":"job","id":"7","""
            );
    }

    [Theory]
    [InlineData(
        $"Killed process 42 (java) total-vm:9kB, shmem-rss:0kB, UID:1000 pgtables:2kB oom_score_adj:0 task_memcg={Steps}/job_7 (3 similar events suppressed)",
        "7",
        "job 7: java (pid 42, uid 1000)"
    )]
    [InlineData(
        "Kill process 42 (java) score 0 or sacrifice child task_memcg=/slurm/uid_1/job_7",
        "7",
        "job 7: java (pid 42)"
    )]
    [InlineData(
        @"Killed process 42 (caf\xc3\xa9) total-vm:9kB, UID:0 task_memcg=/system.slice/prune@minio\x5cx2da.service",
        @"prune@minio\x2da.service",
        @"unit prune@minio\x2da.service: café (pid 42, uid 0)"
    )]
    public void OomKill_NamesTheKilledWorkload(string kill, string name, string killed)
    {
        var text = $"Memory cgroup out of memory: {kill}";
        var id = known.Open(
            2,
            EventKind.OutOfMemory,
            Known.Report(2, 2, EventKind.OutOfMemory, detail: new EventDetail.Text(text))
        );
        var incident = known.Status().State.Incidents[new(new(id))];

        RunningTask.Of(incident)!.Text(null).ShouldBe(killed);
        MessageLines
            .Of(Notified(incident))
            .ShouldContain(line => line.StartsWith($"killed: {killed.Substring(0, 5)}", StringComparison.Ordinal));
        Names(incident, name).ShouldBeTrue();
    }

    [Theory]
    [InlineData(3, "job_7", "5ig", 1, true)]
    [InlineData(2, "job_7", "5ig", 1, false)]
    [InlineData(3, "job_8", "5ig", 1, false)]
    [InlineData(3, null, "5ig", 1, false)]
    [InlineData(3, "job_7", "other", 1, false)]
    [InlineData(3, "job_7", "5ig", 8, false)]
    public void RepeatSuspect_NeedsTheSameJobOnTheCpu_TheSameSignature_AndTwoNodes(
        int node,
        string? job,
        string signature,
        int days,
        bool isRepeat
    )
    {
        var first = Crash(2, $"{Steps}/job_7", lost: [Train, Innocent]);
        var second = Crash(node, job is null ? null : $"{Steps}/{job}", signature, days, [Train, Innocent]);

        var expected = isRepeat
            ? $"job 7 was running in this same crash on 2 nodes (incidents {first.Id}, {second.Id})"
            : "";
        (Notified(first).Details.RepeatSuspect, Notified(second).Details.RepeatSuspect).ShouldBe((expected, expected));
    }

    [Theory]
    [InlineData("alice", "train", -60, 0, "held")]
    [InlineData("alice", "train", 1, 1, "held")]
    [InlineData("alice", "train", 600, 1, "named")]
    [InlineData("alice", "train", 1, 0, "")]
    [InlineData("alice", "other", 1, 1, "")]
    [InlineData("nobody", "train", 1, 1, "")]
    public void ReusedNumber_IsNoSuspect_AndAHoldNeedsProof(
        string owner,
        string title,
        int minutesAfterCrash,
        int restarts,
        string verdict
    )
    {
        Crash(1, $"{Steps}/job_7", lost: [Train with { SubmittedUnixMs = SampleIncident.StartUnixMs - 3_600_000 }]);
        var submitted = SampleIncident.StartUnixMs + (minutesAfterCrash * 60_000L);
        var later = Train with { Owner = owner, Title = title, SubmittedUnixMs = submitted, Restarts = restarts };

        VerdictOn(Crash(2, $"{Steps}/job_7", days: 1, lost: [later])).ShouldBe(verdict);
    }

    [Theory]
    [InlineData(1000, "named")]
    [InlineData(1001, "")]
    public void JobThatOnlyOneListHas_IsNeverHeld(uint uid, string verdict)
    {
        Crash(1, $"{Steps}/job_7", uid: uid);

        VerdictOn(Crash(2, $"{Steps}/job_7", lost: [Train with { SubmittedUnixMs = 1 }])).ShouldBe(verdict);
    }

    // Job 8 is the only lost job, and job 7 was ending.
    [Theory]
    [InlineData("sEKNKTV3WPV500", null, "8")]
    [InlineData("s0000000000001", "sEKNKTV3WPV500", "7")]
    [InlineData("s0000000000001", null, "sEKNKTV3WPV500")]
    [InlineData("", null, "8")]
    [InlineData("", "", "sEKNKTV3WPV500")]
    public void Sluid_NamesItsOwnJob_AndIsGuessedOnlyIfTheNodeHadNoOther(string ofLost, string? ofEnding, string named)
    {
        var task = new RunningTask(312, 1000, "a.out", $"{Steps}/sEKNKTV3WPV500/step_0");
        var lost = Casualties.Of([Innocent with { CgroupId = ofLost }], 1);

        var running = task.FindBeyond(lost, ofEnding is null ? [] : [Train with { CgroupId = ofEnding }]);

        task.WorkloadIn(lost with { Running = running })!.Id.ShouldBe(named);
    }

    [Fact]
    public void TasksOfAnArray_AndPodsOfAController_AreOneWorkload_ButSessionsAreNot()
    {
        Crash(1, $"{Steps}/job_21", lost: [new(Workload.Job, "21") { Name = "20_1", SubmittedUnixMs = 1 }]);
        var task = Crash(
            2,
            $"{Steps}/sEKNKTV3WPV500",
            lost:
            [
                new(Workload.Job, "22")
                {
                    Name = "20_2",
                    CgroupId = "sEKNKTV3WPV500",
                    SubmittedUnixMs = 1,
                },
            ]
        );
        Crash(1, $"/kubepods/pod{Uid}", lost: [new(Workload.Pod, Uid) { Name = "ml/db-0", Owner = "StatefulSet/db" }]);
        var other = Uid.Replace('0', '1');
        var pod = Crash(
            2,
            $"/kubepods/pod{other}",
            lost: [new(Workload.Pod, other) { Name = "ml/db-1", Owner = "StatefulSet/db" }]
        );
        Crash(1, "/user.slice/user-1.slice/session-3.scope");
        var session = Crash(2, "/user.slice/user-1.slice/session-3.scope");
        Crash(1, $"{Steps}/job_99");
        var unlisted = Crash(2, $"{Steps}/job_99");

        var repeats = new RepeatSuspects(known.Status().State);
        ((Incident[])[task, pod, session, unlisted])
            .Select(one => repeats.Of(one) is { } found ? $"{found.Workload.Id} {found.ProvenJob is not null}" : "")
            .ShouldBe(["20 True", "ml/StatefulSet/db False", "", "99 False"]);
        (Names(task, "20"), Names(pod, "db-1")).ShouldBe((true, true));
    }

    [Theory]
    [InlineData(1, Casualties.ListedMax)]
    [InlineData(1000, 31)]
    public void Casualties_AreBounded_ButAllAreCounted(int nameLength, int listed)
    {
        var lost = Casualties.Of([.. Enumerable.Repeat(Innocent with { Name = new('n', nameLength) }, 500)], 400);

        (lost.Count, lost.Listed.Count).ShouldBe((500, listed));
        lost.Text(2).ShouldEndWith(" of bob and 498 more");
    }

    [Fact]
    public void Search_KnowsWhenAListWasCut()
    {
        var (cut, whole) = (
            Crash(1, null, lost: [.. Enumerable.Repeat(Innocent, 181)]),
            Crash(2, null, lost: [Innocent])
        );

        (MayOmit(cut, "7"), MayOmit(cut, "8"), MayOmit(whole, "7")).ShouldBe((true, false, false));
    }

    private string VerdictOn(Incident incident) =>
        new RepeatSuspects(known.Status().State).Of(incident) switch
        {
            null => "",
            { ProvenJob: null } => "named",
            _ => "held",
        };

    private Notification Notified(Incident incident) => GoldenTests.NotificationOf(known.Status(), incident);

    private Incident Crash(
        int node,
        string? cgroup,
        string signature = "5ig",
        int days = 0,
        Workload[]? lost = null,
        uint uid = 1000
    )
    {
        var id = new IncidentId(new(known.Open(node, EventKind.Panic, Known.Report(4, node, EventKind.Panic))));
        known.Times[id.Index.Value] = SampleIncident.StartUnixMs + (days * Day);
        var trace = new Attachment(AttachmentTypes.StackTrace, AttachmentSources.KernelModule, 0, "")
        {
            Signature = signature,
            Task = cgroup is null ? null : new(312, uid, "a.out", cgroup),
        };
        var mark = new Attachment(
            AttachmentTypes.Action,
            AttachmentSources.Policy,
            SampleIncident.StartUnixMs + (days * Day),
            ""
        )
        {
            Casualties = lost is null ? null : Casualties.Of(lost, lost.Length),
        };
        known.Log(new EntryPayload.Attached(id, trace, default));
        known.Log(new EntryPayload.Attached(id, mark, default));
        return known.Status().State.Incidents[id];
    }

    private static bool Names(Incident incident, string job) =>
        job.Length > 0 && new Storage.Archive.IncidentFilter { Job = job }.Matches(incident);

    private static bool MayOmit(Incident incident, string job) =>
        new Storage.Archive.IncidentFilter { Job = job, IsJobOmitted = true }.Matches(incident);
}
