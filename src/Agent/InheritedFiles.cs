using System.Text.Json;
using ClusterRas.Fabric;

namespace ClusterRas.Agent;

/// <summary>Keeps a cloned disk from reporting the boots and faults of the node that it was copied from.</summary>
/// <remarks>The files are set aside rather than deleted, because the machine may only have a wrong name for a moment.</remarks>
internal static class InheritedFiles
{
    private static readonly string[] Names = ["boots", "conditions.json", ReportSpool.FileName];

    /// <summary>Call it before anything reads the data directory.</summary>
    public static void Sort(string directory, string name, ILogger log)
    {
        var owner = new DataFile(directory, StoredJoin.FileName, log)
            .Read(static bytes => JsonSerializer.Deserialize(bytes, AgentJson.Default.StoredJoin))
            ?.Name;
        try
        {
            // If the folder is there, an earlier start has made it, and the files are this node's.
            if (owner is not null && owner != name && DnsLabel.IsValid(owner) && !Directory.Exists(FolderOf(owner)))
            {
                Move(directory, Directory.CreateDirectory(FolderOf(owner)).FullName);
                log.AgentFilesSetAside(owner, FolderOf(owner));
            }
            else if (owner == name && Directory.Exists(FolderOf(name)))
            {
                Move(FolderOf(name), directory);
                Directory.Delete(FolderOf(name), recursive: true);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.AgentFileNotKept(directory, error.Message.TrimEnd('.'));
        }

        string FolderOf(string node) => Path.Combine(directory, $"of-{node}");
    }

    private static void Move(string from, string to)
    {
        foreach (var file in Names.Where(file => File.Exists(Path.Combine(from, file))))
        {
            File.Move(Path.Combine(from, file), Path.Combine(to, file), overwrite: true);
        }
    }
}
