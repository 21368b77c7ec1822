using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Evidence.Tests.KernelLogs;

/// <summary>The files are captures of Debian's kernel under QEMU. Inline logs are composed from the kernel's formats.</summary>
public sealed class CrashAnalyzerTests
{
    private const string X86Interrupt =
        "Call Trace:| <IRQ>| dump_stack_lvl+| panic+| watchdog_timer_fn.cold+| hrtimer_interrupt+| </IRQ>| <TASK>| asm_sysvec_apic_timer_interrupt+|RIP: 0010:a+| ? stale+| b.isra.0+| c+| d+";
    private const string Arm64Interrupt =
        "Call trace:| dump_backtrace+| show_stack+| panic+| watchdog_timer_fn+| el1_interrupt+| el1h_64_irq_handler+| el1h_64_irq+| a+ (P)| b+| c+";
    private const string Lockup = "watchdog: BUG: soft lockup - CPU#3 stuck for 26s! [x:4]|";
    private const string LockupPanic = "Kernel panic - not syncing: softlockup: hung tasks|";

    private static readonly string Boot = File.ReadAllText($"{AppContext.BaseDirectory}/Data/KernelLogs/boot-6.1.txt");
    private static readonly string Oops = File.ReadAllText($"{AppContext.BaseDirectory}/Data/KernelLogs/oops-6.1.txt");

    [Theory]
    [InlineData("$0")]
    [InlineData("")]
    [InlineData("<4>$0")]
    [InlineData("2026-11-20 17:40:44 \e[0m$0")]
    [InlineData("[$1.$2][    C0] ")]
    [InlineData("[$1.$2] [   T17] ")]
    [InlineData("[Fri Nov 20 17:40:44 2026] ")]
    [InlineData("6.1.0-56,4,7,$1$2,-,caller=C0;")]
    [InlineData("n3 login: $0")]
    public void OneCrash_HasOneSignature_InEveryFormat(string prefix)
    {
        var log = Regex.Replace(Boot + Oops, @"(?m)^\[ *(\d+)\.(\d+)\] ", prefix).ReplaceLineEndings("\r\n");

        // With kdump, the log ends before the panic. Site rules and old incidents depend on the value.
        foreach (var text in new[] { log, log[..log.IndexOf("---[ end trace", StringComparison.Ordinal)], log + Boot })
        {
            var crash = Analyze(text);
            crash.Cause.ShouldBe("BUG: kernel NULL pointer dereference, address: 0000000000000000 in crash");
            crash.Signature.ShouldBe("490648a5e5644e26");
            crash.Trace.ShouldNotContain("Linux version");
        }
    }

    [Theory]
    [InlineData(
        Lockup + "RIP: 0010:a+|Call Trace:| b+| c+|" + LockupPanic + X86Interrupt,
        Lockup + LockupPanic + X86Interrupt
    )]
    [InlineData(LockupPanic + Arm64Interrupt, Lockup + "RIP: 0010:a+|Call Trace:| b+| c+")]
    [InlineData(
        "Unable to handle kernel paging request at virtual address ffff1|Internal error: Oops: 96000004 [#1] SMP|pc : a+ [m]|lr : z+|Call trace:| a+ [m]| b+| c+",
        "BUG: unable to handle kernel paging request at ffff2|RIP: 0010:[<ffff>]  [<ffff>] a+|Call Trace:| <IRQ>  [<ffff>] b+| [<ffff>] ? z+| [<ffff>] c+"
    )]
    [InlineData(
        "general protection fault: 0000 [#1] SMP|RIP: 0010:a+|Call Trace:| b+| c+|kernel BUG at later.c:1!|RIP: 0010:z+|Kernel panic - not syncing: Fatal exception",
        "Oops: general protection fault, probably for non-canonical address 0xdead: 0000 [#1] SMP|RIP: 0010:a+|Call Trace:| b+| c+"
    )]
    [InlineData(
        "INFO: task x:1 blocked for more than 120 seconds.|Call Trace:| __schedule+| schedule+| __mutex_lock.constprop.0+| a+| b+| c+|Kernel panic - not syncing: hung_task: blocked tasks|Call Trace:| watchdog+",
        "INFO: task y:2 blocked for more than 241 seconds.|Call trace:| __switch_to+| a+| b+| c+"
    )]
    [InlineData(
        "rcu: INFO: rcu_sched self-detected stall on CPU|Call Trace:| rcu_gp_kthread+|NMI backtrace for cpu 1|CPU: 1|"
            + X86Interrupt,
        "Kernel panic - not syncing: RCU Stall|" + Arm64Interrupt
    )]
    public void TheSameBug_HasTheSameSignature_AndAnotherFunctionChangesIt(string one, string other)
    {
        Composed(one).Frames.ShouldBe(["a", "b", "c"]);
        Composed(other).Signature.ShouldBe(Composed(one).Signature);
        Composed(one.Replace(" c+", " e+", StringComparison.Ordinal)).Signature.ShouldNotBe(Composed(one).Signature);
    }

    [Theory]
    [InlineData("[1.000000] WARNING: CPU: 0 PID: 1 at a.c:1 a+", "")]
    [InlineData("<8>[1.000000] Kernel panic - not syncing: user", "")]
    [InlineData("[1.000000] kernel BUG at a.c:1!|[900.000000] survived", "")]
    [InlineData(
        "[1.000000] kernel BUG at a.c:1!|[900.000000] kernel BUG at b.c:2!|[926.000000] " + Lockup,
        "kernel BUG at b.c:2!"
    )]
    [InlineData(
        "[1.000000] kernel BUG at a.c:1!|[2.000000] Kernel panic - not syncing: sysrq triggered crash",
        "sysrq triggered crash"
    )]
    [InlineData("[1.000000] ---[ end Kernel panic - not syncing: only the end ]---", "only the end")]
    public void TheCause_IsWhatEndedTheBoot(string log, string cause) => Composed(log).Cause.ShouldBe(cause);

    [Fact]
    public void AnOrdinaryBoot_HasNoCrash() => Analyze(Boot).ShouldBe(CrashReport.None);

    [Fact]
    public void ALongReport_LeavesRoomForItsPanic()
    {
        var tasks = string.Concat(Enumerable.Repeat("[1.000000] a task|", 5000));
        var trace = Composed(
            $"[1.000000] x invoked oom-killer: gfp_mask=0|{tasks}[1.000000] Kernel panic - not syncing: Out of memory|{tasks}"
        ).Trace;
        trace.ShouldContain("Kernel panic");
        trace.AsSpan().Count('\n').ShouldBe(600);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(100_000)]
    public void Lines_AreCleanedAndBounded_WhereverReadsEnd(int readSize)
    {
        byte[] bytes =
        [
            .. "\uFEFFé\r\n\r\ec\e[1;31mred^[[0m\n\n"u8,
            0,
            0xff,
            .. Encoding.ASCII.GetBytes($"a\n{new string('x', 20_000)}\nend"),
        ];
        List<string> lines = [];
        var splitter = new LineSplitter(line => lines.Add(line.ToString()));
        bytes.Chunk(readSize).ToList().ForEach(chunk => splitter.Write(chunk));
        splitter.Flush();
        lines.ShouldBe(["é", "red", "", "a", new string('x', 8192), "end"]);
        (splitter.LongLines, splitter.NoisyLines).ShouldBe((1, 1));
    }

    private static CrashReport Analyze(string log) => KernelLogClassifier.BuiltIn.Analyze(log);

    private static CrashReport Composed(string log) =>
        Analyze(log.Replace('|', '\n').Replace("+", $"+0x{log.Length:x}/0xfff", StringComparison.Ordinal));
}
