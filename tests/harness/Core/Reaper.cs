using System.Diagnostics;

namespace ClusterRas.Harness.Core;

/// <summary>Kills the remaining children when this process ends, even by SIGKILL.</summary>
/// <remarks>A shell reads their ids from a pipe, and acts when the pipe closes.</remarks>
internal static class Reaper
{
    private const string Script = """
        trap '' INT TERM HUP
        exec >/dev/null 2>&1
        while read -r line; do pids=$line; done
        [ -z "$pids" ] || kill -KILL $pids
        """;

    private static readonly HashSet<int> Running = [];
    private static readonly Process Shell = Process.Start(
        new ProcessStartInfo("/bin/sh", ["-c", Script])
        {
            RedirectStandardInput = true,
            Environment = { ["pids"] = "" },
        }
    )!;

    public static void Watch(Process process)
    {
        var id = process.Id;
        Update(() => Running.Add(id));

        // The id of a process that has exited may be reused.
        process.Exited += (_, _) => Forget(id);
        process.Disposed += (_, _) => Forget(id);
        process.EnableRaisingEvents = true;
    }

    private static void Forget(int id) => Update(() => Running.Remove(id));

    private static void Update(Func<bool> change)
    {
        lock (Running)
        {
            try
            {
                if (change())
                {
                    Shell.StandardInput.WriteLine(string.Join(' ', Running));
                }
            }
            catch (IOException)
            {
                // Ctrl-C reached the shell before its trap, and so the children too.
            }
        }
    }
}
