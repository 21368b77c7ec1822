namespace ClusterRas.Processes;

/// <summary>A program to start, and how to treat its standard streams.</summary>
/// <param name="Program">A path, or a name to look up in PATH.</param>
/// <param name="Arguments">Passed unchanged. Every user of the machine can read them, so they hold no secrets.</param>
public sealed record ProcessCommand(string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>Variables to set, which may be secret. Enumerated once, on the thread that starts the program.</summary>
    public IEnumerable<(string Name, string Value)> Environment { get; init; } = [];

    /// <summary>If false, the program gets only <see cref="Environment"/>.</summary>
    public bool InheritsEnvironment { get; init; } = true;

    /// <summary>Null: that of this process.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>Written to standard input, which is then closed. May be secret.</summary>
    public string Input { get; init; } = "";

    /// <summary>How much of standard output to keep. Null: the program writes to this process's.</summary>
    public OutputLimit? Output { get; init; } = OutputLimit.Default;

    /// <summary>How much of standard error to keep. Null: the program writes to this process's.</summary>
    public OutputLimit? Error { get; init; } = OutputLimit.Default;

    /// <summary>How long to wait, after the program has exited, for background children to close its output.</summary>
    public TimeSpan OutputWait { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Wait for a killed program to exit, without a limit: one that is blocked on a hung mount does not.</summary>
    public bool WaitsAfterKill { get; init; }

    /// <summary>Has /bin/sh exec the program, with the same arguments and process id. Use it for a site's own programs.</summary>
    /// <remarks>
    /// While an exec blocks, the runtime starts no other process, sees none exit and handles no signal, and no timeout applies.
    /// The shell is in memory, so a program on a hung disk blocks only itself. A start error becomes exit code 126 or 127.
    /// </remarks>
    /// <param name="command">The program and its arguments.</param>
    public static ProcessCommand ViaShell(IEnumerable<string> command) =>
        new("/bin/sh", ["-c", "exec \"$0\" \"$@\"", .. command]);

    /// <summary>The command line, without the input and the environment.</summary>
    public override string ToString() => string.Join(' ', [Program, .. Arguments]);
}

/// <summary>The part of an output stream that is kept. The rest is read and discarded, so the program never blocks.</summary>
/// <param name="KeepsTail">Keep the last bytes, not the first.</param>
public readonly record struct OutputLimit(int Bytes, bool KeepsTail = false)
{
    /// <summary>The first 16 KiB.</summary>
    public static OutputLimit Default => new(16 << 10);
}
