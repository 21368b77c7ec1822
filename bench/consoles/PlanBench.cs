using System.Diagnostics;
using System.Globalization;
using ClusterRas.Evidence.ConmanFiles;

namespace ClusterRas.ConsolesBench;

/// <summary>Times one <c>rasctl console plan</c>, from process start to exit, and reads its files back.</summary>
internal static class PlanBench
{
    public static void Run(string directory, int count)
    {
        File.WriteAllLines(
            $"{directory}/inventory.csv",
            Enumerable.Range(0, count).Select(Row).Prepend("name,type,address,user,password")
        );
        var (clock, before) = (Stopwatch.StartNew(), ChildSeconds());
        using var plan = Process.Start(
            new ProcessStartInfo(
                Programs.Rasctl,
                ["console", "plan", $"{directory}/inventory.csv", "--out", $"{directory}/plan"]
            )
            {
                RedirectStandardOutput = true,
            }
        )!;
        plan.StandardOutput.ReadToEnd();
        plan.WaitForExit();
        var (elapsed, cpu) = (clock.Elapsed.TotalSeconds, ChildSeconds() - before);

        var files = plan.ExitCode == 0 ? Directory.GetFiles($"{directory}/plan", "conman-*.conf") : [];
        var planned = files.Sum(file => ConmanConf.Load(file).Consoles.Count);
        if (planned != count)
        {
            throw new InvalidDataException($"the plan has {planned} of {count} consoles");
        }

        Console.WriteLine(
            $"plan {count} consoles on {files.Length} daemons: {cpu:F2} s CPU, {elapsed:F2} s elapsed (target for 10000: 1 s)"
        );
    }

    private static string Row(int node) =>
        (node % 4) switch
        {
            0 => $"n{node},telnet,ts{node / 48}:{7000 + (node % 48)},,",
            1 => $"n{node},ipmitool,bmc{node},admin,secret{node}",
            _ => $"n{node},ipmi,bmc{node},admin,secret{node}",
        };

    // cutime and cstime, in ticks of 10 ms.
    private static double ChildSeconds() =>
        File.ReadAllText("/proc/self/stat")
            .Split(") ")[^1]
            .Split(' ')[13..15]
            .Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / 100.0;
}
