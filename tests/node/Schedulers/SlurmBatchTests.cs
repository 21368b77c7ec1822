using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>Reads and changes that come while an scontrol runs share the next one.</summary>
public sealed class SlurmBatchTests
{
    private readonly ModelSlurm model = new(["n1", "n2", "n3", "n4"]);
    private readonly List<string> commands = [];
    private readonly TaskCompletionSource firstStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource firstMayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ManualTime time = new();
    private readonly SlurmNodeReader reader;
    private readonly SlurmNodeWriter writer;
    private string refused = "none";

    public SlurmBatchTests()
    {
        reader = new(RunAsync);
        writer = new(RunAsync, reader, time);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Reads_ShareAHostList_AndAMissingNodeFailsNoOther()
    {
        var reads = await BehindTheFirstAsync(name => reader.ReadAsync(name, Stop), "n2", "gone", "n3");

        (await Task.WhenAll(reads)).Select(node => node?.Name).ShouldBe(["n2", null, "n3"]);
        commands.Skip(1).ShouldBe(["--all show node n2,gone,n3", "--all show nodes"]);
    }

    [Fact]
    public async Task Releases_ShareAHostList()
    {
        await Task.WhenAll(
            await BehindTheFirstAsync(name => writer.UpdateAsync(name, "RESUME", null, Stop), "n2", "n3")
        );

        commands.Skip(1).ShouldBe(["update NodeName=n2,n3 State=RESUME\n", "--all show node n2,n3"]);
    }

    [Fact]
    public async Task ADrainThatFailsInAScript_IsCheckedAgain_AndThenTellsItsOwnError()
    {
        refused = "n3";

        var drains = await BehindTheFirstAsync(DrainAsync, "n2", "n3", "n4");

        await Task.WhenAll(drains[0], drains[2]);
        (await Should.ThrowAsync<SchedulerException>(drains[1])).IsConflict.ShouldBeTrue();
        (await Should.ThrowAsync<SchedulerException>(DrainAsync("n3"))).Message.ShouldBe("refused");
        (await reader.ListAsync(Stop)).Select(node => node.Reason).ShouldBe(["for-n1", "for-n2", "", "for-n4"]);
    }

    [Fact]
    public async Task AChangeThatHasWaitedLong_IsCheckedAgainInsteadOfWritten()
    {
        var first = DrainAsync("n1");
        await firstStarted.Task;
        var late = DrainAsync("n2");
        time.Advance(TimeSpan.FromSeconds(10));
        firstMayEnd.SetResult();

        await first;
        (await Should.ThrowAsync<SchedulerException>(late)).IsConflict.ShouldBeTrue();
        model.Nodes[1].TakesWork.ShouldBeTrue();
    }

    private Task DrainAsync(string name) => writer.UpdateAsync(name, "DRAIN", $"for-{name}", Stop);

    private async Task<T[]> BehindTheFirstAsync<T>(Func<string, T> call, params string[] names)
        where T : Task
    {
        var first = call("n1");
        await firstStarted.Task;
        var queued = Array.ConvertAll(names, name => call(name));
        firstMayEnd.SetResult();
        await first;
        return queued;
    }

    private async Task<string> RunAsync(IReadOnlyList<string> arguments, string input, CancellationToken stop)
    {
        commands.Add(string.Join(' ', arguments) + input);
        firstStarted.TrySetResult();
        await firstMayEnd.Task;
        switch (arguments.ToArray())
        {
            case ["--all", "show", "node", var hosts]:
                return hosts.Contains("gone", StringComparison.Ordinal)
                    ? throw new SchedulerException("the last line of another node")
                    : string.Concat(hosts.Split(',').Select(name => model.Run(["--all", "show", "node", name], "")));
            case []:
                var changes =
                    from line in input.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    let words = line.Split(' ')
                    from name in words[1]["NodeName=".Length..].Split(',')
                    where name != refused
                    select model.Run(["update", $"NodeName={name}", .. words[2..]], "");
                return string.Concat(changes);
            default:
                return arguments.Contains($"NodeName={refused}")
                    ? throw new SchedulerException("refused")
                    : model.Run(arguments, input);
        }
    }
}
