using System.Diagnostics;
using ClusterRas.Storage.Archive;

namespace ClusterRas.ArchiveBench;

/// <summary>Measures one size of archive, and adds a column to the table.</summary>
internal sealed class Trial(int incidents, int agents, int runs, string rasd, Table table, CancellationToken stop)
{
    private const double MiB = 1 << 20;

    public static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);

    /// <param name="sites">Where generated sites are kept.</param>
    /// <param name="home">An empty directory for the copy that is measured.</param>
    public async Task RunAsync(string sites, string home)
    {
        var site = Path.Combine(sites, $"synthetic-{incidents}-{agents}");
        var rate = await GenerateAsync(site);
        var data = Directory.CreateDirectory(Path.Combine(home, "data")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(site, "data")))
        {
            using var source = File.OpenRead(file);
            using var target = File.Create(Path.Combine(data, Path.GetFileName(file)));
            await source.CopyToAsync(target, stop);

            // Otherwise the server's first sync would write it all.
            RandomAccess.FlushToDisk(target.SafeFileHandle);
        }

        var bytes = new FileInfo(ArchiveFile.PathIn(data)).Length;
        table.Add("Synthetic incidents", $"{incidents:N0}");
        table.Add("archive.db, MiB", $"{bytes / MiB:0.0}");
        table.Add("Archived per second / per CPU second", rate);
        await ServeAsync(home);
        Prune(data, bytes);
    }

    /// <returns>The rate at which it was archived, now or by an earlier run.</returns>
    private async Task<string> GenerateAsync(string site)
    {
        var done = Path.Combine(site, "rate");
        if (!File.Exists(done))
        {
            await Console.Error.WriteLineAsync($"generating {site}");
            if (Directory.Exists(site))
            {
                Directory.Delete(site, recursive: true);
            }

            var data = Directory.CreateDirectory(Path.Combine(site, "data")).FullName;
            var (wall, cpu) = await SiteWriter.WriteAsync(new(incidents, agents), data, stop);
            var rate = $"{incidents / wall.TotalSeconds:0} / {incidents / cpu.TotalSeconds:0}";
            await File.WriteAllTextAsync(done, rate, stop);
        }

        return await File.ReadAllTextAsync(done, stop);
    }

    private async Task ServeAsync(string home)
    {
        var topology = BenchCluster.CreateTopology(1, Ports.Next());
        var (wall, cpu) = (new List<double>(), new List<double>());
        for (var run = 1; run <= runs; run++)
        {
            using var server = new Server(home, topology, rasd, stop);
            wall.Add((await server.StartedAsync()).TotalMilliseconds);
            cpu.Add(server.Usage.CpuMs);
            if (run == runs)
            {
                table.Add("Start, ms / CPU ms", $"{Median(wall):0} / {Median(cpu):0}");
                await server.IdleAsync();
                AddMemory("after the start", server.Usage);
                await new Queries(server, agents, runs, table).RunAsync();
                AddMemory("after the queries", server.Usage);
            }
        }
    }

    private void AddMemory(string when, ProcessUsage usage) =>
        table.Add($"Resident / anonymous MiB {when}", $"{usage.RssMiB:0} / {usage.AnonymousMiB:0}");

    /// <summary>As when the archive has just grown beyond its limit.</summary>
    private void Prune(string data, long bytes)
    {
        using var archive = new ArchiveFile(data);
        var (count, cpu) = (archive.Summary.Archive.IncidentCount, Environment.CpuUsage.TotalTime);
        var watch = Stopwatch.StartNew();
        archive.Prune(new(Days: 3650, bytes * 995 / 1000), nowUnixMs: null);
        var cpuMs = (Environment.CpuUsage.TotalTime - cpu).TotalMilliseconds;
        var deleted = count - archive.Summary.Archive.IncidentCount;
        table.Add("Prune at the size limit", $"{watch.ElapsedMilliseconds} / {cpuMs:0} ({deleted})");
    }
}
