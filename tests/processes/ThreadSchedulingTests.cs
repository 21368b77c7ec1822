using System.Globalization;

namespace ClusterRas.Processes.Tests;

public sealed class ThreadSchedulingTests
{
    private const int CapSysNice = 23;

    [Fact]
    public void PreferredThread_HasALowerNiceValue_ButNotTheThreadsThatItStarts()
    {
        var (before, preferred, child) = (0, 0, 0);

        OnNewThread(() =>
        {
            before = Nice();
            ThreadScheduling.PreferCurrent();
            preferred = Nice();
            OnNewThread(() => child = Nice());
        });

        preferred.ShouldBe(MayRaisePriority() ? Math.Max(-20, before - 10) : before);
        child.ShouldBe(Math.Max(0, preferred));
    }

    private static void OnNewThread(ThreadStart work)
    {
        var thread = new Thread(work);
        thread.Start();
        thread.Join();
    }

    // Field 19 of proc_pid_stat(5). The second field is the name, which may have spaces.
    private static int Nice() =>
        int.Parse(
            File.ReadAllText("/proc/thread-self/stat").Split(") ")[^1].Split(' ')[16],
            CultureInfo.InvariantCulture
        );

    private static bool MayRaisePriority()
    {
        var effective = File.ReadLines("/proc/self/status")
            .First(line => line.StartsWith("CapEff:", StringComparison.Ordinal));
        var isInUserNamespace = !File.ReadAllText("/proc/self/uid_map")
            .Contains("4294967295", StringComparison.Ordinal);
        return !isInUserNamespace && (Convert.ToInt64(effective.Split('\t')[1], 16) >> CapSysNice & 1) == 1;
    }
}
