using ClusterRas.Protocol;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>The cost and the failures of listing jobs. tests/schedulers checks the commands against real Slurm.</summary>
public sealed class CasualtyTests
{
    private const int NodeCount = 2000;

    private readonly TaskCompletionSource answer = new();
    private readonly List<string> updates = [];
    private readonly CasualtyFinder finder;
    private List<string[]> jobs = [];
    private Func<List<string[]>> jobsAfterMark = () => [];
    private int lists;

    public CasualtyTests() => finder = new(new SlurmJobs(SqueueAsync, Scontrol), TimeProvider.System);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task NodesThatFailTogether_ShareTheList_AndTheirCommonJobIsReportedAndCountedOnce()
    {
        jobs =
        [
            Job("1", $"CN[1-{NodeCount}]"),
            Job("2", "cn7", "theirs ClusterRas=\"incident 3 on x: old\" too"),
            Job("3", "other"),
        ];
        var marks = Enumerable
            .Range(1, NodeCount)
            .Select(Mark)
            .Select(mark => (mark, survey: finder.Begin(mark, Stop)))
            .ToList();
        answer.SetResult();

        var results = await Task.WhenAll(marks.Select(one => MarkAsync(one.mark, one.survey)));

        lists.ShouldBeLessThanOrEqualTo(2);
        (results.Sum(one => one.Lost!.Count), results.Sum(one => one.Lost!.NewCount)).ShouldBe((NodeCount + 1, 2));
        updates.Count.ShouldBe(2);
        updates.ShouldContain(
            "update JobId=2 AdminComment=theirs too ClusterRas=\"incident 7 on cn7: panic: f [nic]\""
        );
    }

    [Fact]
    public async Task RepeatedMark_KeepsTheJobsThatTheFirstHasEnded()
    {
        jobs = [Job("1", "cn1")];
        answer.SetResult();
        await MarkAsync(Mark(1), tells: false);
        jobs = [];

        var (lost, _) = await MarkAsync(Mark(1), tells: false, isMarked: true);

        lost!.Text(1).ShouldBe("job 1 \"train\" of alice");
        updates.ShouldBeEmpty();
    }

    [Fact]
    public async Task ListThatHangsOrFails_DoesNotStopTheMark()
    {
        var survey = finder.Begin(Mark(1), Stop);
        var overdue = survey with { At = survey.At - (60 * TimeProvider.System.TimestampFrequency) };
        (await MarkAsync(Mark(1), overdue)).ShouldBe((null, "; its jobs or pods are unknown: no answer within 5 s"));

        answer.SetException(new SchedulerException("squeue: refused"));
        (await MarkAsync(Mark(1), survey)).Note.ShouldEndWith("squeue: refused");
    }

    [Theory]
    [InlineData("other", null, "; its jobs or pods are unknown: it was marked before")]
    [InlineData("cn1", 1, "; some of its jobs or pods are unknown: it was marked before")]
    public async Task MarkOfAnEarlierMaster_SaysThatTheListIsIncomplete(string node, int? count, string note)
    {
        jobs = [Job("1", node)];
        answer.SetResult();

        var (lost, problem) = await MarkAsync(Mark(1), isMarked: true);

        (lost?.Count).ShouldBe(count);
        problem.ShouldStartWith(note);
    }

    [Theory]
    [InlineData("""{"machine":"big","price":3}""", "JSON")]
    [InlineData(""" [{"a": 1}]""", "JSON")]
    [InlineData("caf\uFFFD", "not UTF-8")]
    [InlineData("[ticket 5]", null)]
    public async Task Comment_ThatTheCauseWouldDamage_IsLeft_AndTheTimelineSaysSo(string comment, string? kind)
    {
        jobs = [Job("1", "cn1", comment)];
        answer.SetResult();

        var (_, note) = await MarkAsync(Mark(1));

        updates.Count.ShouldBe(kind is null ? 1 : 0);
        note.ShouldBe(
            kind is null ? "" : $"; the AdminComment of job 1 \"train\" of alice is {kind}, and was left as it is"
        );
    }

    [Fact]
    public async Task NoKillJob_IsLostOnlyWithTheNodeThatEndsIt()
    {
        jobs = [Job("1", "cn[1-3]"), Job("2", "cn[1-2]")];
        jobsAfterMark = () => [Job("1", "cn[2-3]"), Job("2", "cn2", state: "COMPLETING")];
        answer.SetResult();

        var (first, note) = await MarkAsync(Mark(1));
        (jobs, jobsAfterMark) = (jobsAfterMark(), () => []);
        var (second, _) = await MarkAsync(Mark(2));

        (first!.Listed.Single().Id, first.Count, first.NewCount).ShouldBe(("2", 1, 1));
        note.ShouldBe("; job 1 \"train\" of alice runs on without it");
        (second!.Listed.Single().Id, second.NewCount).ShouldBe(("1", 1));
    }

    [Fact]
    public async Task SecondListThatFails_CountsEveryJob_AndSaysSo()
    {
        jobs = [Job("1", "cn[1-2]")];
        jobsAfterMark = () => throw new SchedulerException("squeue: refused");
        answer.SetResult();

        var (lost, note) = await MarkAsync(Mark(1));

        lost!.Count.ShouldBe(1);
        note.ShouldEndWith("although it runs on: squeue: refused");
    }

    [Fact]
    public async Task Sluid_IsListed_WhereSqueuePrintsOne()
    {
        jobs = [Job("1", "cn1", sluid: "s5K2Q8ZT7WB400"), Job("2", "cn1")];
        answer.SetResult();

        var (lost, _) = await MarkAsync(Mark(1));

        lost!.Listed.Select(job => job.CgroupId).ShouldBe(["s5K2Q8ZT7WB400", ""]);
    }

    [Theory]
    [InlineData("alice", "train", "90", "0", true)]
    [InlineData("alice", "train", "200", "1", true)]
    [InlineData("alice", "train", "200", "0", false)]
    [InlineData("alice", "other", "200", "1", false)]
    [InlineData("bob", "train", "200", "1", false)]
    public async Task Hold_SparesAnotherJobWithTheSuspectsNumber(
        string user,
        string title,
        string submitted,
        string restarts,
        bool isHeld
    )
    {
        var run = new Workload(Workload.Job, "25")
        {
            Owner = "alice",
            Title = "train",
            SubmittedUnixMs = 90_000,
        };
        jobs =
        [
            ["25", "25", user, "PENDING", submitted, "N/A", restarts, "", "(null)", title, ""],
        ];
        answer.SetResult();

        (await new SlurmJobs(SqueueAsync, Scontrol).HoldAsync(run, Stop)).ShouldBe(isHeld);

        updates.ShouldBe(isHeld ? ["hold 25"] : []);
    }

    private static Step Mark(int node) => new(StepKind.Mark, $"cn{node}", $"cn{node}", (ulong)node, "panic: f [nic]");

    private static string[] Job(
        string id,
        string nodes,
        string comment = "(null)",
        string state = "RUNNING",
        string sluid = ""
    ) => [id, id, "alice", state, "90", "100", "0", nodes, comment, "train", sluid];

    private async Task<(Casualties? Lost, string Note)> MarkAsync(
        Step mark,
        CasualtyFinder.Survey? survey = null,
        bool tells = true,
        bool isMarked = false
    )
    {
        var before = await finder.PrepareAsync(survey ?? finder.Begin(mark, Stop), mark, tells, isMarked, Stop);
        var (lost, after) = await finder.CountAsync(mark.Incident, Stop);
        return (lost, before + after);
    }

    private async Task<string> SqueueAsync(IReadOnlyList<string> arguments, string input, CancellationToken stop)
    {
        var isBeforeMark = !arguments.Contains("--states=RUNNING,SUSPENDED,STOPPED");
        lists += isBeforeMark ? 1 : 0;
        await answer.Task;
        string[][] ofSibling = arguments.Contains("--local") ? [] : [Job("67108865", "cn1")];
        var shown = (isBeforeMark ? jobs : jobsAfterMark()).Concat(ofSibling);
        var separator = arguments[^1].Split(":0")[^1];
        return string.Concat(shown.Select(job => $"{string.Join(separator, job)}{separator}\n"));
    }

    private Task<string> Scontrol(IReadOnlyList<string> arguments, string input, CancellationToken stop)
    {
        updates.AddRange($"{string.Join(' ', arguments)}{input}".Split('\n', StringSplitOptions.RemoveEmptyEntries));
        return Task.FromResult("");
    }
}
