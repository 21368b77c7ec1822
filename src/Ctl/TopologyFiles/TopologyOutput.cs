using ClusterRas.Ctl.Setup;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>Hands out a map that was made, or says why there is none.</summary>
internal static class TopologyOutput
{
    /// <summary>The map on standard output or in a file; everything else beside it.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static int Write(TopologyReading reading, string? path, bool mayReplace, Surroundings surroundings)
    {
        foreach (var problem in reading.All)
        {
            surroundings.Note($"{problem}\n    why: {problem.Why}");
        }

        if (reading is not TopologyReading.Accepted { Topology: var topology })
        {
            var isUnusable = reading.All.Any(problem => problem.Severity == TopologySeverity.Unusable);
            surroundings.Note("no topology was written.");
            return isUnusable ? ExitCode.Usage : ExitCode.Refused;
        }

        var text = TopologyFile.WriteShort(topology);
        if (path is null or "-")
        {
            surroundings.Out.Write(text);
        }
        else
        {
            OutputFile.Write(path, text, mayReplace);
            TopologyBase.Forget(path);
            surroundings.Note($"wrote {path}: {topology}");
        }

        return ExitCode.Done;
    }
}
