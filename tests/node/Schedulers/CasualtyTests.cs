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
    private int lists;

    public CasualtyTests() => finder = new(new SlurmJobs(SqueueAsync, Scontrol), TimeProvider.System);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task NodesThatFailTogether_ShareTheList_AndTheirCommonJobIsToldAndCountedOnce()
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

        var results = await Task.WhenAll(
            marks.Select(one => finder.FinishAsync(one.survey, one.mark, tells: true, isMarked: false, Stop))
        );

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
        await finder.FinishAsync(finder.Begin(Mark(1), Stop), Mark(1), tells: false, isMarked: false, Stop);
        jobs = [];

        var (lost, _) = await finder.FinishAsync(
            finder.Begin(Mark(1), Stop),
            Mark(1),
            tells: false,
            isMarked: true,
            Stop
        );

        lost!.Text(1).ShouldBe("job 1 \"train\" of alice");
        updates.ShouldBeEmpty();
    }

    [Fact]
    public async Task ListThatHangsOrFails_DoesNotStopTheMark()
    {
        var survey = finder.Begin(Mark(1), Stop);
        var overdue = survey with { At = survey.At - (60 * TimeProvider.System.TimestampFrequency) };
        (await finder.FinishAsync(overdue, Mark(1), tells: true, isMarked: false, Stop)).ShouldBe(
            (null, "; its jobs or pods are unknown: no answer within 5 s")
        );

        answer.SetException(new SchedulerException("squeue: refused"));
        (await finder.FinishAsync(survey, Mark(1), tells: true, isMarked: false, Stop)).Problem.ShouldEndWith(
            "squeue: refused"
        );
    }

    [Theory]
    [InlineData("other", null, "; its jobs or pods are unknown: it was marked before")]
    [InlineData("cn1", 1, "; some of its jobs or pods are unknown: it was marked before")]
    public async Task MarkOfAnEarlierMaster_SaysThatTheListIsIncomplete(string node, int? count, string note)
    {
        jobs = [Job("1", node)];
        answer.SetResult();

        var (lost, problem) = await finder.FinishAsync(
            finder.Begin(Mark(1), Stop),
            Mark(1),
            tells: true,
            isMarked: true,
            Stop
        );

        (lost?.Count).ShouldBe(count);
        problem.ShouldStartWith(note);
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
            ["25", "25", user, "PENDING", submitted, "N/A", restarts, "", "(null)", title],
        ];
        answer.SetResult();

        (await new SlurmJobs(SqueueAsync, Scontrol).HoldAsync(run, Stop)).ShouldBe(isHeld);

        updates.ShouldBe(isHeld ? ["hold 25"] : []);
    }

    private static Step Mark(int node) => new(StepKind.Mark, $"cn{node}", $"cn{node}", (ulong)node, "panic: f [nic]");

    private static string[] Job(string id, string nodes, string comment = "(null)") =>
        [id, id, "alice", "RUNNING", "90", "100", "0", nodes, comment, "train"];

    private async Task<string> SqueueAsync(IReadOnlyList<string> arguments, string input, CancellationToken stop)
    {
        lists++;
        await answer.Task;
        var separator = arguments[^1].Split(":0")[^1];
        return string.Concat(jobs.Select(job => $"{string.Join(separator, job)}{separator}\n"));
    }

    private Task<string> Scontrol(IReadOnlyList<string> arguments, string input, CancellationToken stop)
    {
        updates.AddRange($"{string.Join(' ', arguments)}{input}".Split('\n', StringSplitOptions.RemoveEmptyEntries));
        return Task.FromResult("");
    }
}
