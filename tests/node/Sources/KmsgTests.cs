using System.Text;
using System.Text.Json;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Local;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.Kmsg;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Sources.Tests;

public sealed class KmsgTests : IDisposable
{
    private readonly Scratch scratch = new();
    private readonly FeatureSupervisor supervisor = new(TimeProvider.System, NullLoggerFactory.Instance);

    public void Dispose() => scratch.Dispose();

    [Fact]
    public void Rules_ClassifyTheSamples()
    {
        using var file = JsonDocument.Parse(
            File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "kernel-log-lines.json"))
        );
        var samples = file.RootElement.GetProperty("lines");
        samples.GetArrayLength().ShouldBeGreaterThan(50);
        foreach (var sample in samples.EnumerateArray())
        {
            var text = sample.GetProperty("text").GetString()!;
            (KernelLogRule.Find(text)?.Name).ShouldBe(sample.GetProperty("rule").GetString(), text);
            KernelLogRule.Find($"audit: {text}").ShouldBeNull();
        }
    }

    [Fact]
    public async Task OnlyKernelRecordsOfEnabledKinds_AreReported_OncePerKill()
    {
        var host = await RunAsync(
            new Host(
                "6,0,0,-;oom-kill:constraint=CONSTRAINT_NONE,task=awk,pid=1,uid=0\n",
                "3,1,0,-,caller=T1;Out of memory: Killed process 1 (a;\\x1b)\n " + Kill(9),
                "3,2,9,-;Out of memory: Killed process 1 (a;\\x1b)\n",
                "11,3,9,-;Out of memory: Killed process 3 (written by user space)\n",
                "4,4,9,-;EDAC MC0: 1 UE memory read error\n",
                "junk\n;\n3,99999999999999999999,0,-;x\n"
            )
        );

        host.Reports.ShouldHaveSingleItem().Text.ShouldBe("Out of memory: Killed process 1 (a;\\x1b)");
        host.Warnings.ShouldBeEmpty();
    }

    [Fact]
    public async Task Kill_KeepsTheCgroupOfItsOwnVictim_InWholeNames()
    {
        var host = await RunAsync(
            new Host(
                "6,0,0,-;oom-kill:constraint=CONSTRAINT_NONE,global_oom,task_memcg=/a/b,task=,task_memcg=/x,pid=1,uid=0\n",
                "3,1,0,-;Out of memory: Killed process 1 (a)\n",
                "3,2,0,-;Out of memory: Killed process 2 (b)\n",
                $"6,3,0,-;oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=/j,task_memcg=/j/{new string('k', 500)},task=c,pid=3,uid=0\n",
                "3,4,0,-;Memory cgroup out of memory: Killed process 3 (c)\n"
            )
        );

        host.Reports.Select(report => report.Text.Split("process ")[1])
            .ShouldBe(["1 (a) task_memcg=/a/b", "2 (b)", "3 (c) task_memcg=/j"]);
    }

    [Theory]
    [InlineData(1, "2 (b) task_memcg=/g")]
    [InlineData(10, "2 (b)")]
    public async Task GroupKill_NamesTheGroup_UnlessTheStartOfAnotherOomMayBeSuppressed(int summaries, string member)
    {
        const string Killed = "Memory cgroup out of memory: Killed process";
        (int At, string Text)[] lines =
        [
            .. Enumerable.Repeat(
                (0, "oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=/g,task_memcg=/g/a,task=a,pid=1,uid=0"),
                summaries
            ),
            (0, $"{Killed} 1 (a)"),
            (0, "Tasks in /g are going to be killed due to memory.oom.group set"),
            (0, $"{Killed} 1 (a)"),
            (0, $"{Killed} 2 (b)"),
            (2, $"{Killed} 3 (c)"),
            (9, "Tasks in /h are going to be killed due to memory.oom.group set"),
            (9, "d invoked oom-killer: gfp_mask=0xd0, order=0"),
            (9, $"{Killed} 4 (d)"),
            (9, "Task in /old/e killed as a result of limit of /old"),
            (9, "Memory cgroup out of memory: Kill process 5 (e) score 0"),
            (9, $"{Killed} 6 (f)"),
        ];

        var host = await RunAsync(
            new Host([.. lines.Select((line, at) => $"3,{at},{line.At * 1_000_000},-;{line.Text}\n")])
        );

        host.Reports.Select(report => report.Text.Split("process ")[1])
            .ShouldBe(["1 (a) task_memcg=/g/a", member, "3 (c)", "4 (d)", "5 (e) score 0 task_memcg=/old/e", "6 (f)"]);
    }

    [Fact]
    public async Task Overrun_IsLoggedWithItsSize_AndReadingContinues()
    {
        var host = await RunAsync(new Host(Kill(0), null, Kill(8)));

        host.Reports.Count.ShouldBe(2);
        host.Warnings.ShouldHaveSingleItem().ShouldContain("overwrote 7 log records");
    }

    [Fact]
    public async Task Storm_IsLimited_AndCountedInTheNextReportEvenAfterARestart()
    {
        string[] storm = [.. Enumerable.Range(0, 1000).Select(sequence => Kill(sequence))];

        var first = await RunAsync(new Host(storm));
        var second = await RunAsync(new Host([.. storm, Kill(1000, seconds: 59), Kill(1001, seconds: 60)]));

        first.Reports.Count.ShouldBe(50);
        first.Warnings.ShouldHaveSingleItem().ShouldContain("Too many oom-kill events");
        second.Reports.ShouldHaveSingleItem().Text.ShouldEndWith("1001 (awk) (951 similar events suppressed)");
    }

    [Fact]
    public async Task Restart_ResubmitsUnackedReportsUnchanged_AndANewBootStartsOver()
    {
        var first = await RunAsync(new Host(Kill(0)) { Acks = false });
        var second = await RunAsync(new Host(Kill(1)));

        second.Reports[0].ShouldBe(first.Reports.ShouldHaveSingleItem());
        second.Reports.Select(report => report.Origin).ShouldBe([ReportOrigin.KernelLog, ReportOrigin.KernelLog]);
        (await RunAsync(new Host(Kill(0), Kill(1)))).Reports.ShouldBeEmpty();
        (await RunAsync(new Host(Kill(0)), boot: 2)).Reports.Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("{}")]
    [InlineData("""{"boot":1,"next":5,"pending":[null]}""")]
    public async Task DamagedCursor_IsLogged_AndLosesNothing(string content)
    {
        File.WriteAllText(scratch.Path("cursor"), content);

        var host = await RunAsync(new Host(Kill(0)));

        host.Reports.Count.ShouldBe(1);
        host.Warnings.ShouldHaveSingleItem().ShouldContain("may be reported again");
    }

    [Fact]
    public async Task ReportThatThrows_IsAFailureOfTheFeature()
    {
        await RunAsync(new Host(Kill(0)) { Throws = true });

        supervisor.Recent.ShouldHaveSingleItem().Feature.ShouldBe("kmsg source");
    }

    private static string Kill(int sequence, long seconds = 0) =>
        $"3,{sequence},{seconds * 1_000_000},-;Out of memory: Killed process {sequence} (awk)\n";

    private async Task<Host> RunAsync(Host host, uint boot = 1)
    {
        using var stop = new CancellationTokenSource(Eventually.Patience);
        host.CaughtUp = stop.Cancel;
        var cursor = new KmsgCursor(scratch.Path("cursor"), new BootId(boot), host);
        var faults = new KernelFaultWatch([], new Conditions.Tests.RecordedFaults(), isOwnLog: false);
        await new KmsgSource(
            () => host,
            new HashSet<EventKind> { EventKind.OutOfMemory },
            cursor,
            host,
            new(),
            faults,
            supervisor,
            host
        ).RunAsync(stop.Token);
        return host;
    }

    /// <summary>The source's surroundings. Each string is the result of one read; null is EPIPE.</summary>
    private sealed class Host(params string?[] reads) : IKmsgDevice, IHostReporter, ILogger
    {
        private readonly Queue<string?> left = new(reads);

        public bool Acks { get; init; } = true;
        public bool Throws { get; init; }
        public Action? CaughtUp { get; set; }
        public List<HostReport> Reports { get; } = [];
        public List<string> Warnings { get; } = [];

        public int Read(Span<byte> buffer, out int errno)
        {
            errno = left.TryDequeue(out var text) ? Errno.BrokenPipe : Errno.TryAgain;
            return text is null ? -1 : Encoding.ASCII.GetBytes(text, buffer);
        }

        public void Wait() => CaughtUp?.Invoke();

        public void Dispose() { }

        public Task<bool> ReportAsync(HostReport report, CancellationToken stop)
        {
            Reports.Add(report);
            return Throws ? throw new FormatException() : Task.FromResult(Acks);
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => Warnings.Add(formatter(state, exception));
    }
}
