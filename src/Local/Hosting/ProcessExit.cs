using System.Diagnostics.CodeAnalysis;

namespace ClusterRas.Local;

/// <summary>Ends the process at once, for failures after which an orderly stop cannot be trusted.</summary>
public sealed class ProcessExit(ILoggerFactory logs)
{
    [DoesNotReturn]
    public void Fail(string reason, int exitCode = 3)
    {
        logs.CreateLogger("rasd").Failed(reason);

        // Flushes the log, whose thread an exit does not wait for.
        logs.Dispose();
        Environment.Exit(exitCode);
    }
}
