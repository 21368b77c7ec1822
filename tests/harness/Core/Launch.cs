using System.Collections.Immutable;
using System.Diagnostics;

namespace ClusterRas.Harness.Core;

/// <summary>How a process is started. Every property is optional.</summary>
public sealed record Launch
{
    /// <summary>A command that execs its remaining arguments, such as <c>nsenter --net=FILE</c>.</summary>
    public IReadOnlyList<string> Wrapper { get; init; } = [];

    /// <summary>Added to this process's environment.</summary>
    public ImmutableDictionary<string, string> Environment { get; init; } = [];

    public string? WorkingDirectory { get; init; }

    /// <summary>Receives each line of both output streams of a <see cref="ChildProcess"/>, possibly on two threads.</summary>
    public Action<string>? OnLine { get; init; }

    /// <summary>The process appends both output streams to this file itself, which costs a benchmark no CPU time.</summary>
    /// <remarks><see cref="OnLine"/> then receives nothing.</remarks>
    public string? LogFile { get; init; }

    /// <summary>Standard input of a <see cref="ChildProcess"/> stays open instead of being empty.</summary>
    public bool KeepsInputOpen { get; init; }

    /// <summary>Killing the process also kills its descendants.</summary>
    public bool KillsTree { get; init; }

    public Launch With(string variable, string value) =>
        this with
        {
            Environment = Environment.SetItem(variable, value),
        };

    /// <summary>Starts the command with all three streams redirected. It does not outlive this process.</summary>
    internal Process Start(IEnumerable<string> command)
    {
        string[] logging = LogFile is null ? [] : ["/bin/sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", LogFile];
        string[] all = [.. logging, .. Wrapper, .. command];
        var start = new ProcessStartInfo(all[0], all[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = WorkingDirectory,
        };

        // A .NET process that is killed would leave its diagnostics socket behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        foreach (var (variable, value) in Environment)
        {
            start.Environment[variable] = value;
        }

        var process = Process.Start(start)!;
        Reaper.Watch(process);
        return process;
    }
}
