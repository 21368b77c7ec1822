using System.Runtime.InteropServices;

namespace ClusterRas.Node;

/// <summary>The agent linked without the server, which the packages install beside rasd.</summary>
internal static partial class AgentProgram
{
    // It is also called rasd, so that the process keeps its name.
    private const string RelativePath = "../libexec/clusterras/agent/rasd";

    /// <summary>Replaces this process. If that program is missing or cannot run, this returns, and rasd is the agent itself.</summary>
    public static void TryExec(string[] arguments)
    {
        if (Environment.ProcessPath is { } own)
        {
            _ = Exec(Path.Join(Path.GetDirectoryName(own), RelativePath), [own, .. arguments, null]);
        }
    }

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Exec(string path, string?[] arguments);
}
