using System.Text;
using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Evidence.Tests.KernelLogs;

/// <summary>Runs the logs of synthetic-crashes.txt, which explains its fields.</summary>
public sealed class SyntheticCrashTests
{
    private static readonly Dictionary<string, Sample> Samples = File.ReadAllText(
            $"{AppContext.BaseDirectory}/Data/KernelLogs/synthetic-crashes.txt"
        )
        .Split("\n=== ")[1..]
        .Select(text => text.Split('\n', 6))
        .ToDictionary(lines => lines[0], Sample.Parse);

    public static TheoryData<string> Names => [.. Samples.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void ALog_GivesItsCauseAndFrames(string name)
    {
        var sample = Samples[name];
        var crashes = CrashesOf(sample.Log, KernelLogClassifier.BuiltIn);
        crashes[^1].Cause.ShouldBe(sample.Cause);
        crashes[^1].Frames.ShouldBe(sample.Frames);
        $"{crashes.Count}".ShouldBe(sample.Crashes);
        KernelLogClassifier.BuiltIn.Analyze(sample.Log).Cause.ShouldBe(sample.Cause);
        crashes[^1].Signature.ShouldBe(sample.Signature);
    }

    [Fact]
    public void ARuleForASignature_GivesItsNote()
    {
        var sample = Samples["buddy detector"];
        var classifier = new KernelLogClassifier([new("rule", null, sample.Signature, "warning", "known")]);
        classifier.Analyze(sample.Log).Note.ShouldBe("known");
    }

    [Theory]
    [InlineData("buddy detector", "SDEI in a softirq, quiet console")]
    [InlineData("buddy detector", "EL7 hard lockup, quiet console")]
    [InlineData("buddy detector", "ppc64le hard lockup")]
    [InlineData("x86 soft lockup", "hang policy: lockup, task list, SysRq c")]
    [InlineData("Lustre assertion with a panic", "Lustre assertion without a panic")]
    [InlineData("ZFS assertion with spl_panic_halt", "ZFS assertion, then a hung task")]
    public void OneBug_HasOneSignature(string one, string other) => SignatureOf(one).ShouldBe(SignatureOf(other));

    [Theory]
    [InlineData("/build/linux-Zy9/linux-5.4.0/include/linux/mm.h", "include/linux/mm.h")]
    [InlineData("./include/linux/mm.h", "include/linux/mm.h")]
    [InlineData("../kernel/sched/core.c", "kernel/sched/core.c")]
    [InlineData("/srv/net/kernel/linux/arch/x86/kernel/traps.c", "arch/x86/kernel/traps.c")]
    [InlineData("/srv/kernel/mm/slub.c", "mm/slub.c")]
    [InlineData("/var/lib/dkms/xnet/1.2/build/ring.c", "ring.c")]
    public void TheBuildDirectory_DoesNotChangeTheSignature(string path, string relative)
    {
        string Of(string file) => KernelLogClassifier.BuiltIn.Analyze($"kernel BUG at {file}:1!").Signature;
        Of(path).ShouldBe(Of(relative));
        Of(path).ShouldNotBe(Of($"{path}pp"));
    }

    internal static List<CrashReport> CrashesOf(string log, KernelLogClassifier classifier, bool isLive = false)
    {
        List<CrashReport> crashes = [];
        var analyzer = new CrashAnalyzer(classifier, crashes.Add, isLive);
        var lines = new LineSplitter(analyzer.Add) { SplitsAtCarriageReturn = !isLive };
        lines.Write(Encoding.UTF8.GetBytes(log));
        lines.Flush();
        analyzer.EndBoot();
        return crashes;
    }

    private static string SignatureOf(string name) => KernelLogClassifier.BuiltIn.Analyze(Samples[name].Log).Signature;

    private sealed record Sample(string Crashes, string Cause, string[] Frames, string Signature, string Log)
    {
        public static Sample Parse(string[] lines)
        {
            return new(Value(1), Value(2), Words(3), Value(4), lines[5]);

            string Value(int line) => lines[line].Split(':', 2)[1].Trim();

            string[] Words(int line) => Value(line).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        }
    }
}
