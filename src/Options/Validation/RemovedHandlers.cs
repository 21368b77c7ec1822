using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Finds the slurm and kubernetes handlers in a configuration. They are ignored with a warning, so that an upgraded rasd still starts.</summary>
public static class RemovedHandlers
{
    /// <param name="subject">"handler" or "channel".</param>
    /// <returns>Null: the command is something else.</returns>
    public static TopologyProblem? Find(string subject, Said<string> name, ImmutableArray<Said<string>> command)
    {
        var isRemoved = command.Select(static word => word.Value).ToArray() switch
        {
            [var program, "scheduler", "mark" or "release", ..] => Path.GetFileName(program) == "rasctl",
            [var program, "mark" or "release", ..] => IsScript(program),
            _ => false,
        };
        return isRemoved
            ? name.At.Text.Problem(
                name.At.Offset,
                TopologyProblemCode.RemovedHandler,
                $"{subject} {name.Value} is ignored, because the slurm and kubernetes handlers have been removed",
                "\"scheduler\": \"slurm\" or \"kubernetes\" in rasd.json on every server",
                subject == "handler"
                    ? $"remove the handler there, restart rasd, and run rasctl handlers drop {name.Value} if rasctl status still lists it"
                    : "remove the channel there, and restart rasd"
            )
            : null;
    }

    /// <summary>The script that packages installed, a link to it, or a copy.</summary>
    private static bool IsScript(string program) =>
        IsPackaged(program)
        || (File.Exists(program) && IsPackaged(new FileInfo(program).LinkTarget ?? ""))
        || (
            InputFile.Refusal(program, out var content) is null
            && content.AsSpan().IndexOf("exec rasctl scheduler \"$1\""u8) >= 0
        );

    private static bool IsPackaged(string path) =>
        path.EndsWith("/libexec/clusterras/slurm", StringComparison.Ordinal)
        || path.EndsWith("/libexec/clusterras/kubernetes", StringComparison.Ordinal);
}
