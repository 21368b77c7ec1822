using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Unicode;

namespace ClusterRas.EvidenceBench;

/// <summary>The time from report to ack while the master receives a netconsole flood.</summary>
/// <remarks>The sender shares the machine with the cluster, so a control run floods a socket that nobody reads.</remarks>
internal static class FloodBench
{
    private const int DatagramsPerSecond = 50_000;
    private const int EventsPerRound = 100;

    public static async Task RunAsync(string rasd, string home, bool isQuick)
    {
        using var fleet = new BenchCluster(3, home);
        var port = Ports.Next();
        foreach (var machine in fleet.Machines)
        {
            machine.Options.Add($"--netconsole-receiver={machine.Node.Name}:{port}");
        }

        fleet.Start(rasd);
        var master = await fleet.SettledAsync(CancellationToken.None);
        if (
            !File.ReadLines(master.LogPath).Any(line => line.Contains("netconsole.listening", StringComparison.Ordinal))
        )
        {
            throw new FixtureFailedException($"the master does not listen on UDP port {port}");
        }

        var witness = fleet.Machines.First(machine => machine != master);
        using var unread = Bind(master);
        using var sender = Bind(witness);
        (string Name, EndPoint? Target, List<long> Times, List<double> Rates)[] runs =
        [
            ("none", null, [], []),
            ("to an unread socket", unread.LocalEndPoint, [], []),
            ("to the master", new IPEndPoint(AddressOf(master), port), [], []),
        ];
        await ReportAsync(witness, EventsPerRound);
        long sequence = 0;

        // Alternating rounds give each run its share of the disk's slow spells.
        foreach (var run in Enumerable.Repeat(runs, isQuick ? 1 : 20).SelectMany(round => round))
        {
            using var stop = new CancellationTokenSource();
            var flood = Task.Factory.StartNew(
                () => run.Target is null ? 0 : Flood(sender, run.Target.Serialize(), ref sequence, stop.Token),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
            run.Times.AddRange(await ReportAsync(witness, EventsPerRound));
            await stop.CancelAsync();
            run.Rates.Add(await flood);
        }

        Console.WriteLine(
            "| netconsole flood (aim: p99 at most doubles) | datagrams/s | acks | p50, ms | p99, ms | p99 ratio |\n|---|---|---|---|---|---|"
        );
        foreach (var (name, _, times, rates) in runs)
        {
            var acks = Quantiles.Of(times);
            Console.WriteLine(
                $"| {name} | {rates.Average():0} | {acks.Count} | {acks.P50Ms:0.00} | {acks.P99Ms:0.00} | {acks.P99Ms / Quantiles.Of(runs[0].Times).P99Ms:0.00} |"
            );
        }

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var metrics = (await http.GetStringAsync($"http://{master.Node.Dies[0].Grpc}/metrics")).Split('\n');
        var counters = Array.FindAll(metrics, line => line.Contains("\"netconsole\"", StringComparison.Ordinal));
        Console.WriteLine($"\n{string.Join('\n', counters)}\n");
        if (!counters.Any(line => line.Contains("datagrams", StringComparison.Ordinal)))
        {
            throw new FixtureFailedException("the master received no netconsole datagram");
        }
    }

    private static IPAddress AddressOf(BenchNode machine) => IPAddress.Parse(machine.Node.Dies[0].Grpc.Host);

    private static Socket Bind(BenchNode machine)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(AddressOf(machine), 0));
        return socket;
    }

    private static async Task<List<long>> ReportAsync(BenchNode witness, int count)
    {
        List<long> times = [];
        while (times.Count < count)
        {
            await Task.Delay(10);
            times.Add((await witness.Calls.SayAsync(CancellationToken.None)).Lasted);
        }

        return times;
    }

    /// <returns>Datagrams per second.</returns>
    private static double Flood(Socket socket, SocketAddress target, ref long sequence, CancellationToken stop)
    {
        var (buffer, clock, sent) = (new byte[256], Stopwatch.StartNew(), 0L);
        while (!stop.IsCancellationRequested)
        {
            if (sent > clock.Elapsed.TotalSeconds * DatagramsPerSecond)
            {
                Thread.Sleep(1);
                continue;
            }

            Utf8.TryWrite(
                buffer,
                $"3,{++sequence},{sequence * 20},-;I/O error, dev sda, sector {sent++} op 0x0:(READ) flags 0x0 phys_seg 1 prio class 2\n",
                out var length
            );
            socket.SendTo(buffer.AsSpan(0, length), SocketFlags.None, target);
        }

        return sent / clock.Elapsed.TotalSeconds;
    }
}
