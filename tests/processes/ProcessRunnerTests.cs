using System.Runtime.Versioning;

namespace ClusterRas.Processes.Tests;

/// <summary>The process runner, with real programs.</summary>
[SupportedOSPlatform("linux")]
public sealed class ProcessRunnerTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private readonly TempFolder folder = new();
    private readonly ManualTimeout time = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("exit 0", 0)]
    [InlineData("exit 2", 2)]
    [InlineData("kill -KILL $$", 137)]
    public void Run_ReturnsTheExitCodeAndBothStreams(string ending, int code) =>
        ProcessRunner
            .Run(Shell($"echo out; echo err >&2; {ending}"), Long, Stop)
            .ShouldBe(
                new()
                {
                    ExitCode = code,
                    Output = "out\n",
                    Error = "err\n",
                }
            );

    [Fact]
    public async Task Arguments_ReachTheProgramUnchanged()
    {
        var result = await RunAsync(ProcessCommand.ViaShell(["printf", "[%s]", "a b", "", "$HOME;*", "\"'\\"]));

        result.Output.ShouldBe("[a b][][$HOME;*][\"'\\]");
    }

    [Fact]
    public async Task Environment_CanReplaceTheInheritedOne_AndSecretsStayOutOfTheText()
    {
        var command = new ProcessCommand("/usr/bin/env", ["-0"])
        {
            Environment = [("PASSWORD", "hunter2")],
            Input = "password=hunter2",
        };

        (await RunAsync(command with { Output = new(1 << 20) })).Output.ShouldContain("PATH=");
        (await RunAsync(command with { InheritsEnvironment = false })).Output.ShouldBe("PASSWORD=hunter2\0");
        command.ToString().ShouldBe("/usr/bin/env -0");
    }

    [Theory]
    [InlineData("cat", true)]
    [InlineData("true", false)]
    [InlineData("exec 3<&0; (until [ ! -e $PWD ]; do sleep 0.05; done) <&3 >/dev/null 2>&1 &", false)]
    public async Task Input_LargerThanAPipe_NeverBlocks(string script, bool isEchoed)
    {
        var text = new string('ü', 300_000);

        var result = await RunAsync(Shell(script) with { Input = text, Output = new(1 << 20) });

        result.ShouldBe(new() { ExitCode = 0, Output = isEchoed ? text : "" });
    }

    [Fact]
    public async Task OutputFlood_IsCutAtTheLimit()
    {
        const string Flood = "echo first; head -c 5000000 /dev/zero; echo last";

        var result = await RunAsync(
            Shell($"{Flood}; ({Flood}) >&2") with
            {
                Output = new(6),
                Error = new(5, KeepsTail: true),
            }
        );

        (result.ExitCode, result.Output, result.Error).ShouldBe((0, "first\n", "last\n"));
    }

    [Fact]
    public async Task Timeout_EndsAnEndlessFlood()
    {
        var result = await ProcessRunner.RunAsync(new("yes", []), TimeSpan.FromMilliseconds(50), Stop);

        (result.IsTimedOut, result.ExitCode).ShouldBe((true, null));
        result.Output.Length.ShouldBeLessThanOrEqualTo(OutputLimit.Default.Bytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Timeout_KillsDescendants_AndKeepsTheOutput(bool waitsAfterKill)
    {
        var run = RunAsync(Tree() with { WaitsAfterKill = waitsAfterKill });
        var grandchild = GrandchildOfTree();

        time.Expire();

        var result = await run;
        (result.IsTimedOut, result.ExitCode, result.Output).ShouldBe((true, null, "started\n"));
        Until.True(() => IsGone(grandchild), "the grandchild's end");
    }

    [Fact]
    public async Task Cancellation_KillsDescendants_AndThrows()
    {
        using var stop = new CancellationTokenSource();
        var run = ProcessRunner.RunAsync(Tree(), Long, stop.Token);
        var grandchild = GrandchildOfTree();

        await stop.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(run);
        Until.True(() => IsGone(grandchild), "the grandchild's end");
    }

    [Fact]
    public async Task Timeout_AppliesToAProgramOnAHungDisk()
    {
        using var hanging = new HangingProgram();
        var run = RunAsync(ProcessCommand.ViaShell([hanging.Path]));
        hanging.UntilItIsToBegin();

        time.Expire();

        (await run).IsTimedOut.ShouldBeTrue();
    }

    // With no wait at all, the reader is stopped as early as it can be on a loaded machine.
    [Fact]
    public async Task GrandchildThatHoldsThePipe_NeitherDelaysTheResultNorCutsIt()
    {
        var command = Shell("(until [ ! -e $PWD ]; do sleep 0.05; done) & head -c 300000 /dev/zero; echo 42; exit 3");

        var result = await RunAsync(command with { Output = new(3, KeepsTail: true), OutputWait = TimeSpan.Zero });

        (result.ExitCode, result.Output, result.IsOutputOpen).ShouldBe((3, "42\n", true));
    }

    [Fact]
    public async Task Reader_ThatIsStoppedBeforeItRuns_StillReturnsWhatWasWritten()
    {
        using var process = ProcessRunner.Start(Shell("echo 42") with { Error = null });
        await process.WaitForExitAsync(Stop);
        var reader = new OutputReader((System.IO.Pipes.PipeStream)process.StandardOutput.BaseStream, new(10));

        (await reader.ReadAsync(new CancellationToken(canceled: true))).Text.ShouldBe("42\n");
    }

    [Theory]
    [InlineData("/nowhere/check", "No such file or directory (2)", 127)]
    [InlineData("/etc/passwd", "Permission denied (13)", 126)]
    public async Task ProgramThatCannotStart_IsReported(string program, string error, int shellCode)
    {
        (await RunAsync(new(program, []))).ShouldBe(new() { StartError = error });
        (await RunAsync(ProcessCommand.ViaShell([program]))).ExitCode.ShouldBe(shellCode);
    }

    [Fact]
    public void InfiniteTimeout_IsRejected() =>
        Should.Throw<ArgumentOutOfRangeException>(() => ProcessRunner.Run(Shell(""), Timeout.InfiniteTimeSpan, Stop));

    public void Dispose() => folder.Dispose();

    private static bool IsGone(string pid)
    {
        try
        {
            // An orphan stays a zombie where nothing reaps it.
            return File.ReadAllText($"/proc/{pid}/stat").Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return true;
        }
    }

    private Task<ProcessResult> RunAsync(ProcessCommand command) =>
        ProcessRunner.RunAsync(command, Long, Stop, time).WaitAsync(Long, Stop);

    private ProcessCommand Shell(string script) =>
        new("/bin/sh", ["-c", script]) { WorkingDirectory = folder.Path, OutputWait = Long };

    private ProcessCommand Tree() => Shell("echo started; sh -c 'sleep 600 & echo $! >new; mv new pid; wait' & wait");

    private string GrandchildOfTree()
    {
        var file = Path.Combine(folder.Path, "pid");
        Until.True(() => File.Exists(file), "the grandchild's start");
        return File.ReadAllText(file).Trim();
    }

    private sealed class ManualTimeout : TimeProvider
    {
        private ITimer? timer;

        public void Expire() => timer!.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            timer = base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
