namespace ClusterRas.Processes;

/// <summary>How a program ended, and what it wrote.</summary>
public sealed record ProcessResult
{
    /// <summary>128 plus the signal if one ended it. Null if it timed out or did not start.</summary>
    public int? ExitCode { get; init; }

    /// <summary>It was killed at its timeout.</summary>
    public bool IsTimedOut { get; init; }

    /// <summary>Why it did not start; null if it did.</summary>
    public string? StartError { get; init; }

    /// <summary>Standard output, decoded as UTF-8.</summary>
    public string Output { get; init; } = "";

    /// <summary>Standard error, decoded as UTF-8.</summary>
    public string Error { get; init; } = "";

    /// <summary>A background child kept an output stream open. What the program itself wrote has been read.</summary>
    public bool IsOutputOpen { get; init; }

    /// <summary>The outcome as a message, such as "exit status 3".</summary>
    public string Summary =>
        ExitCode switch
        {
            null => IsTimedOut ? "killed at its timeout" : $"could not be started: {StartError}",
            126 => "exit status 126: the program, or one that it calls, cannot be executed",
            127 => "exit status 127: the program, or one that it calls, was not found",
            _ => FormattableString.Invariant($"exit status {ExitCode}"),
        };
}
