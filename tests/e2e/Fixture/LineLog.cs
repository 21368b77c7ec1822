using System.Text.RegularExpressions;

namespace ClusterRas.E2e.Fixture;

/// <summary>Collects the lines of a console or log.</summary>
internal sealed class LineLog(string name, bool echo = false)
{
    private readonly List<string> lines = [];

    public string Name => name;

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

    public Match? Find(string pattern, int from = 0) =>
        Lines.Skip(from).Select(line => Regex.Match(line, pattern)).FirstOrDefault(match => match.Success);

    public async Task ReadAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        try
        {
            while (await reader.ReadLineAsync() is { } raw)
            {
                // A guest console must not control the reader's terminal.
                var line = string.Concat(raw.Select(c => char.IsControl(c) ? ' ' : c));
                lock (lines)
                {
                    lines.Add(line);
                }

                if (echo)
                {
                    Console.WriteLine($"    {name} | {line}");
                }
            }
        }
        catch (IOException)
        {
            // A reset connection is the end of the log.
        }
    }
}
