using System.Text;
using System.Threading.Channels;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Tests.Consoles;

public sealed class SysRqTests
{
    [Theory]
    [InlineData('m', "login: [ 1.0] sysrq: Show Memory\r\n", "m", SysRqOutcome.Confirmed)]
    [InlineData('m', "\0m|sysrq: SysRq : Show Memory", "mm", SysRqOutcome.Confirmed)]
    [InlineData('m', "sysrq: Show State||", "mmm", SysRqOutcome.NoEcho)]
    [InlineData('m', "sysrq: This sysrq operation is disabled.", "m", SysRqOutcome.Disabled)]
    [InlineData('d', "sysrq: HELP : loglevel(0-9)", "d", SysRqOutcome.Unsupported)]
    [InlineData('c', "|sysrq: HELP :|sysrq: HELP :\nsysrq: Trigger a crash", "hhc", SysRqOutcome.Confirmed)]
    [InlineData('c', "|||", "hhhc", SysRqOutcome.NoEcho)]
    public async Task OnlyHarmlessKeysAreRepeated(char key, string answers, string sent, SysRqOutcome outcome)
    {
        var console = new ScriptedConsole(answers.Split('|'));
        (await console.SendAsync(key)).Outcome.ShouldBe(outcome);
        console.Keys.ShouldBe(sent);
    }

    [Theory]
    [InlineData("[ 9.1] task:rasd            state:D stack:0     pid:7", null)]
    [InlineData("[ 9.1] rasd            R  running task        0   7", null)]
    [InlineData("[ 9.1] task:rasd            state:T stack:0", "rasd is stopped by a signal or a debugger")]
    [InlineData("[ 9.1] task:rasd            state:Z stack:0", "the task list shows no rasd")]
    [InlineData("[ 9.1] task:rasdaemon       state:S stack:0", "the task list shows no rasd")]
    public async Task TaskList_IsJudgedBeyondTheSizeLimit(string line, string? objection)
    {
        var probe = new HangProbe();
        var others = string.Concat(Enumerable.Repeat("[ 9.0] task:makedumpfile    state:S\n", 10_000));
        var result = await new ScriptedConsole([$"sysrq: Show State\n{others}{line}\n"]).SendAsync('t', probe.ReadTask);

        probe.Objection.ShouldBe(objection);
        result.Output.Length.ShouldBeLessThan(Attachment.MaxTextBytes);
        result.Output.ShouldEndWith("more lines dropped]\n");
    }

    [Fact]
    public void Policy_ActsOnlyOnAnUnexplainedSilence()
    {
        Objection(Silent()).ShouldBeNull();
        Objection(With(AttachmentTypes.Console)).ShouldBeNull();
        Objection(With(AttachmentTypes.CrashKernel)).ShouldBe("the node has started a dump");
        Objection(With(AttachmentTypes.Dump)).ShouldBe("the node has started a dump");
        Objection(With(AttachmentTypes.Watchdog)).ShouldNotBeNull();
        Objection(Silent() with { Kind = EventKind.Panic }).ShouldNotBeNull();
        Objection(Silent() with { Closed = CloseReason.Operator }).ShouldNotBeNull();
        Objection(Silent() with { Hold = new(HoldState.Pending) }).ShouldNotBeNull();
        Objection(Silent() with { Hold = new(HoldState.Held) }).ShouldNotBeNull();
        Objection(Silent() with { Hold = new(HoldState.None, new LogIndex(99)) }).ShouldBeNull();
        Objection(Silent(), NodeHealth.AgentDown).ShouldNotBeNull();
        Objection(Silent(), NodeHealth.Degraded).ShouldNotBeNull();

        static Incident With(string type) => Silent() with { Attachments = [new(new(9), new(type, "any", 0, ""))] };

        static string? Objection(Incident incident, NodeHealth health = NodeHealth.Unheard) =>
            HangRules.Objection(incident, health, NotificationRules.Empty, 0);
    }

    [Theory]
    [InlineData("start", true)]
    [InlineData("start result", false)]
    [InlineData("start crash result", true)]
    public void OfTwoRacingClaims_TheEarlierInTheLogGoesFirst(string steps, bool blocks)
    {
        var (earlier, later) = (Silent(10, steps.Split(' ')), Silent(20, "start"));

        HangRules.Blocker([later, earlier], earlier).ShouldBeNull();
        HangRules.Blocker([later, earlier], later).ShouldBe(blocks ? earlier : null);
        HangRules.Blocker([later, earlier with { Closed = CloseReason.Rebooted }], later).ShouldBeNull();
    }

    [Theory]
    [InlineData("login: ,,,", "answers typing")]
    [InlineData("\e[2J", "answers typing")]
    [InlineData("\b \b", "answers typing")]
    [InlineData("\rCopying data       : [ 41.3 %] |  eta: 9s", "dump in progress")]
    public async Task Probe_FindsBoot(string output, string finding) =>
        (await new ScriptedConsole([output]).ProbeAsync()).ShouldNotBeNull().ShouldContain(finding);

    [Theory]
    [InlineData("<ConMan> Console [n3] is currently disconnected from <bmc>.", "not connected")]
    [InlineData("watchdog: BUG: soft lockup, Kdump: loaded", "closed")]
    public async Task Probe_DoesNotTakeALostConsoleForAHang(string output, string error) =>
        (await Should.ThrowAsync<IOException>(new ScriptedConsole([output]).ProbeAsync)).Message.ShouldContain(error);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Probe_OverIpmi_SurvivesALostFirstPacket_AndNeverSendsOnlyOne(bool losesFirst)
    {
        var console = new EchoingConsole(losesFirst);
        var port = new ConsolePort(AttachmentSources.Ipmi, "", _ => Task.FromResult<IConsoleSession>(console));

        (await HangProbe.FindSignOfLifeAsync(port, TestContext.Current.CancellationToken)).ShouldNotBeNull();

        console.Packets.ShouldBe(2);
    }

    internal static Incident Silent(int index = 1, params string[] steps) =>
        new()
        {
            Id = new(new(index)),
            OpenedIn = default,
            Victim = new(index),
            Boot = default,
            SurvivedIncidents = 0,
            Kind = EventKind.Silent,
            Handlers = [],
            Attachments =
            [
                .. steps.Select((step, at) => new AttachmentRecord(new(index + at + 1), HangRun.Step(step, ""))),
            ],
        };

    private sealed class EchoingConsole(bool losesFirst) : IConsoleSession
    {
        private readonly Channel<byte[]> echoes = Channel.CreateUnbounded<byte[]>();

        public int Packets { get; private set; }

        public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken stop)
        {
            var echo = await echoes.Reader.ReadAsync(stop);
            echo.CopyTo(buffer);
            return echo.Length;
        }

        public ValueTask WriteAsync(ReadOnlyMemory<byte> input, bool afterBreak, CancellationToken stop) =>
            ++Packets == 1 && losesFirst ? default : echoes.Writer.WriteAsync(input.ToArray(), stop);

        public ValueTask DisposeAsync() => default;
    }

    /// <summary>Gives one answer per key, and then closes the session.</summary>
    private sealed class ScriptedConsole(string[] answers) : IConsoleSession
    {
        private MemoryStream answer = new();

        public string Keys { get; private set; } = "";

        public Task<string?> ProbeAsync() =>
            HangProbe.FindSignOfLifeAsync(
                new("conman", "", _ => Task.FromResult<IConsoleSession>(this)),
                TestContext.Current.CancellationToken
            );

        public Task<SysRqResult> SendAsync(char key, Action<string>? observer = null) =>
            SysRqSender.SendAsync(
                new("conman", "", _ => Task.FromResult<IConsoleSession>(this)),
                SysRqKey.Of(key),
                observer,
                TestContext.Current.CancellationToken
            );

        public ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken stop) => answer.ReadAsync(buffer, stop);

        public ValueTask WriteAsync(ReadOnlyMemory<byte> input, bool afterBreak, CancellationToken stop)
        {
            afterBreak.ShouldBe(input.Length == 1);
            answer = new(Encoding.UTF8.GetBytes(answers[Keys.Length]));
            Keys += Encoding.UTF8.GetString(input.Span);
            return default;
        }

        public ValueTask DisposeAsync() => answer.DisposeAsync();
    }
}
