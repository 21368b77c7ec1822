using System.Diagnostics;
using System.Text;

namespace ClusterRas.Evidence.Doctor;

internal sealed record ProgramOutput(int ExitCode, string Out, string Error)
{
    /// <summary>Why it failed, on one line.</summary>
    public string Reason =>
        HostFiles.Words(Error.Length > 0 ? Error : Out) is { Length: > 0 } words
            ? string.Join(' ', words)
            : $"exit code {ExitCode}";
}

/// <summary>Runs a live machine's system programs and kills them at the deadline. Calls block.</summary>
internal sealed class HostPrograms(HostFiles files, bool isLive, CancellationToken deadline)
{
    private const string SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private const int OutputCharsMax = 2 << 20;

    public string? Find(string name) =>
        SearchPath.Split(':').Select(directory => Path.Combine(directory, name)).FirstOrDefault(files.IsExecutable);

    public ProgramOutput Run(string name, params string[] arguments)
    {
        if (!isLive)
        {
            throw new FindingException(Machine.NeedsLive($"running {name}"));
        }

        deadline.ThrowIfCancellationRequested();
        var path =
            Find(name) ?? throw new FindingException(Finding.Unknown($"{name} is not installed", $"install {name}"));
        var start = new ProcessStartInfo(files.Resolve(path), arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        // The crash kernel has no ssh-agent either, and messages must not be translated.
        start.Environment.Clear();
        start.Environment["PATH"] = SearchPath;
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var output = Task.WhenAll(ReadAsync(process.StandardOutput), ReadAsync(process.StandardError));
        try
        {
            Task.WhenAll(output, process.WaitForExitAsync(deadline)).GetAwaiter().GetResult();
            return new(process.ExitCode, output.Result[0], output.Result[1]);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            // An unkillable child keeps its check blocked, which stops later runs from starting another.
            process.WaitForExit();
            throw;
        }
    }

    private async Task<string> ReadAsync(StreamReader reader)
    {
        var text = new StringBuilder();
        var chunk = new char[4096];
        while (await reader.ReadAsync(chunk, deadline).ConfigureAwait(false) is > 0 and var count)
        {
            text.Append(chunk, 0, Math.Min(count, OutputCharsMax - text.Length));
        }

        return text.ToString().Trim();
    }
}
