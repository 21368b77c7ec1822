using System.Collections.Concurrent;

namespace ClusterRas.Harness.Core;

/// <summary>Launches rasd, for all tests, benchmarks and the demo.</summary>
public static class Rasd
{
    /// <param name="arguments">The whole command line; nothing is added.</param>
    /// <param name="program">Another executable than <see cref="Programs.Rasd"/>.</param>
    public static ChildProcess Start(IEnumerable<string> arguments, Launch? launch = null, string? program = null) =>
        new([program ?? Programs.Rasd, .. arguments], launch);

    /// <summary>Runs a rasd that exits by itself, and returns the exit code and the lines of both output streams.</summary>
    public static async Task<(int Status, IReadOnlyList<string> Said)> RunAsync(params IEnumerable<string> arguments)
    {
        var lines = new ConcurrentQueue<string>();
        using var rasd = Start(arguments, new() { OnLine = lines.Enqueue });
        return (await rasd.WaitAsync(), [.. lines]);
    }

    /// <summary>Writes a new boot id to a file for <c>--boot-id-file</c>.</summary>
    public static Guid NewBootId(string path)
    {
        var id = Guid.NewGuid();
        File.WriteAllText(path, $"{id}\n");
        return id;
    }
}
