using System.Diagnostics;
using System.Globalization;

namespace ClusterRas.Mutants;

/// <summary>The simulator, with a process of its own for each change.</summary>
internal sealed class SweepJudge(string folder, string program, int runs) : Judge("simulator", folder)
{
    public override void Dispose() { }

    protected override string? Try(string assembly, int number, int place)
    {
        Place(assembly);
        var start = new ProcessStartInfo(
            Path.Combine(Folder, program),
            ["--from", "1", "--count", runs.ToString(CultureInfo.InvariantCulture), "--first"]
        )
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Folder,
            Environment = { [Schemata.Variable] = number.ToString(CultureInfo.InvariantCulture) },
        };
        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
        var story = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        if (!process.WaitForExit(Patience))
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            return "it hangs";
        }

        Task.WaitAll(story, errors);
        return process.ExitCode == 0 ? null : First(story.Result) ?? $"exit code {process.ExitCode}";
    }

    private static string? First(string text) =>
        text.Split('\n').FirstOrDefault(line => line.StartsWith("seed ", StringComparison.Ordinal)) is { } line
            ? line[..Math.Min(line.Length, 160)]
            : null;
}
