using System.Diagnostics;
using System.Text.RegularExpressions;

namespace ClusterRas.E2e.Fixture;

/// <summary>Collects the lines of a console or log.</summary>
internal sealed class LineLog(string name, bool echo = false)
{
    private const int TailLines = 30;
    private readonly List<string> lines = [];
    private readonly List<long> arrivals = [];

    public string Name => name;

    /// <summary>Starts a process whose output goes here.</summary>
    public Launch Launch =>
        new()
        {
            OnLine = Add,
            KeepsInputOpen = true,
            KillsTree = true,
        };

    public string[] Lines
    {
        get
        {
            lock (lines)
            {
                return [.. lines];
            }
        }
    }

    /// <summary>A guest console must not control the reader's terminal.</summary>
    public static string Printable(string line) => string.Concat(line.Select(c => char.IsControl(c) ? ' ' : c));

    /// <summary>Prints the tail of each log and saves the whole logs.</summary>
    public static void Dump(string scenario, IEnumerable<LineLog> logs)
    {
        var target = Path.Combine(Paths.Logs, scenario);
        if (Directory.Exists(target))
        {
            Directory.Delete(target, recursive: true);
        }

        Directory.CreateDirectory(target);
        foreach (var log in logs)
        {
            File.WriteAllLines(Path.Combine(target, $"{log.Name}.log"), log.Lines);
            foreach (var line in log.Lines.TakeLast(TailLines))
            {
                Console.WriteLine($"    {log.Name} | {line}");
            }
        }

        Console.WriteLine($"    full logs: {target}");
    }

    public Match? Find(string pattern, int from = 0) =>
        Lines.Skip(from).Select(line => Regex.Match(line, pattern)).FirstOrDefault(match => match.Success);

    /// <summary>The <see cref="Stopwatch"/> timestamp of the first matching line, which must exist.</summary>
    public long ArrivalOf(string pattern)
    {
        lock (lines)
        {
            return arrivals[lines.FindIndex(line => Regex.IsMatch(line, pattern))];
        }
    }

    public async Task ReadAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        try
        {
            while (await reader.ReadLineAsync() is { } raw)
            {
                Add(raw);
            }
        }
        catch (IOException)
        {
            // A reset connection is the end of the log.
        }
    }

    private void Add(string raw)
    {
        var line = Printable(raw);
        lock (lines)
        {
            lines.Add(line);
            arrivals.Add(Stopwatch.GetTimestamp());
        }

        if (echo)
        {
            Console.WriteLine($"    {name} | {line}");
        }
    }
}
