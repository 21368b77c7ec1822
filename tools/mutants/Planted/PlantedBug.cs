namespace ClusterRas.Mutants.Planted;

/// <summary>A patch of <c>tests/simulator-tests/bugs</c>, as the script there has laid it out.</summary>
/// <param name="Folder">Has the files that the patch changes below <c>src/Protocol</c>, and takes what becomes of it.</param>
internal sealed record PlantedBug(string Folder)
{
    /// <summary>First argument to <see cref="CompileAlone"/> each; then the repository and their folders.</summary>
    public const string AloneVerb = "--plant-alone";

    /// <summary>What the simulator is told, so that it plays the lives in which the bug is sought.</summary>
    public string[] Runs => File.ReadAllLines(Path.Combine(Folder, "lives"));

    /// <summary>The patched texts, by the names of their files in the room.</summary>
    public Dictionary<string, string> ReadFiles()
    {
        var project = Path.Combine(Folder, "src", "Protocol");
        return Directory
            .EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
            .ToDictionary(path => Path.GetRelativePath(project, path), File.ReadAllText);
    }

    /// <summary>Leaves the room's assembly with this bug alone, and <c>errors</c>, which is empty if it compiles.</summary>
    public void CompileAlone(SourceProject project) =>
        File.WriteAllLines(
            Path.Combine(Folder, "errors"),
            project.EmitWith(ReadFiles(), Path.Combine(Folder, project.AssemblyFile)).Select(error => error.ToString())
        );

    /// <summary>Leaves what an oracle has said of it.</summary>
    public void Tell(string story) => File.WriteAllText(Path.Combine(Folder, "story"), story);
}
