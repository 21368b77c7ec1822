namespace ClusterRas.Ctl;

/// <summary>Ends the command: a message for the operator, who was asked, what was found, what to do.</summary>
internal sealed class RefusedException(int exitCode, string message, Exception? cause = null)
    : Exception(message, cause)
{
    /// <summary>Of <see cref="Ctl.ExitCode"/>.</summary>
    public int ExitCode { get; } = exitCode;

    /// <summary>The command line or the map is wrong.</summary>
    public static RefusedException Usage(string message) => new(Ctl.ExitCode.Usage, message);

    /// <summary>The cluster says no, or nothing.</summary>
    public static RefusedException No(string message, Exception? cause = null) =>
        new(Ctl.ExitCode.Refused, message, cause);

    /// <summary>The answer would rest on the copy of a server that may be behind.</summary>
    public static RefusedException Unconfirmed(string server, string claim) =>
        No(
            $"{server} cannot confirm with a master that {claim}; nothing was changed.\n  check rasctl status, and try again or ask another server with --node"
        );
}
