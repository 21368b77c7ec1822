using System.Diagnostics;
using System.Text;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;

namespace ClusterRas.ConsolesBench;

/// <summary>Runs rasd's log follower in this process, because a cluster has too few nodes. A child process writes the logs.</summary>
internal sealed class LogBench(int count, int seconds)
{
    private const int LinesPerSecond = 10;

    // Enough to fill every buffer before the measurement.
    private const int OldLines = 400;

    public async Task FollowAsync(string directory, string[] options)
    {
        var nodes = Enumerable.Range(0, count).Select(id => new TopologyNode(new(id), $"n{id}", null, [])).ToList();
        var old = Enumerable.Range(0, OldLines).SelectMany(Line).ToArray();
        nodes.ForEach(node => File.WriteAllBytes($"{directory}/{node.Name}.log", old));

        // No incident opens, so the sink is never used.
        var output = new ConsoleOutput(sink: null!, KernelLogClassifier.BuiltIn);
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stop = new CancellationTokenSource();
        var polling = new ConsoleLogPoller(
            directory,
            () => nodes,
            output,
            new EvidenceCounters(),
            _ => opened.TrySetResult(),
            problem => opened.TrySetException(new InvalidDataException(problem))
        ).RunAsync(stop.Token);
        await opened.Task;

        // The follower drops the carriage returns.
        var bytes = (Line(0).Length - 1) * seconds * LinesPerSecond;
        var pending = nodes
            .Select(node => output.Find(node.Id)!)
            .Select(buffer => (buffer, End: buffer.Read(0).Cursor + bytes))
            .ToList();
        var (clock, before) = (Stopwatch.StartNew(), Environment.CpuUsage.TotalTime);
        using var writer = Process.Start(Environment.ProcessPath!, ["write", directory, .. options]);
        await writer.WaitForExitAsync();
        while (pending.Count > 0)
        {
            await Task.Delay(250);
            pending.RemoveAll(log => log.buffer.Read(log.End).Cursor == log.End);
            if (clock.Elapsed.TotalSeconds > seconds + 120)
            {
                throw new InvalidDataException($"{pending.Count} logs lost or repeated lines");
            }
        }

        var share = (Environment.CpuUsage.TotalTime - before).TotalSeconds / seconds;
        using var self = Process.GetCurrentProcess();
        Console.WriteLine(
            $"follow {count} logs at {LinesPerSecond} lines/s each for {seconds} s (took {clock.Elapsed.TotalSeconds:F1} s, none lost): "
                + $"{share * 100:F1} % of a core, {self.PeakWorkingSet64 >> 20} MiB peak resident (target for 1000: 20 %, 100 MiB)"
        );
        await stop.CancelAsync();
        await polling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Write(string directory)
    {
        var files = Directory
            .GetFiles(directory, "*.log")
            .Select(path => new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0))
            .ToList();
        var clock = Stopwatch.StartNew();
        for (var number = 0; number < seconds * LinesPerSecond; number++)
        {
            var line = Line(OldLines + number);
            Thread.Sleep((int)Math.Max(0, (number * 1000 / LinesPerSecond) - clock.ElapsedMilliseconds));
            files.ForEach(file => file.Write(line));
        }

        files.ForEach(file => file.Dispose());
    }

    private static byte[] Line(int number) =>
        Encoding.ASCII.GetBytes(
            $"2026-01-01 12:00:00 [{number, 5}.000000] mlx5_core 0000:3b:00.0 eth0: receive queue {number % 8} restarted\r\n"
        );
}
