using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.ConmanFiles;
using ClusterRas.Files;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary>The output directory of <c>console plan</c>. It replaces and removes only files that a plan generated.</summary>
internal sealed partial class PlanDirectory
{
    /// <summary>Holds the flags of the last run, so that leaving one out moves no console.</summary>
    public const string SettingsFile = "conman.plan";

    private readonly string path;

    public PlanDirectory(string path)
    {
        this.path =
            path.Length == 0 || File.Exists(path) ? throw RefusedException.Usage("--out must name a directory.") : path;
        Files = (Directory.Exists(path) ? new DirectoryInfo(path).GetFiles() : [])
            .Where(file => OwnName().IsMatch(file.Name))
            .Select(file => (file.Name, Text: ConmanText.Read(file.FullName)))
            .Where(file => file.Text.StartsWith(ConsolePlan.Marker, StringComparison.Ordinal))
            .ToDictionary();
    }

    /// <summary>The text of the previous plan's files, by name.</summary>
    public Dictionary<string, string> Files { get; }

    public string? Setting(string flag) =>
        Files
            .GetValueOrDefault(SettingsFile)
            ?.Split('\n')
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .FirstOrDefault(pair => pair[0] == flag)
            ?[^1];

    /// <summary>Writes every changed file in full before it replaces the first.</summary>
    public void Replace(Dictionary<string, string> files, bool isDryRun)
    {
        if (files.Keys.Except(Files.Keys).Select(In).FirstOrDefault(Path.Exists) is { } foreign)
        {
            throw RefusedException.Usage(
                $"{Printable.Of(foreign)} is not from an earlier plan; move it, or choose another --out."
            );
        }

        if (isDryRun)
        {
            return;
        }

        Directory.CreateDirectory(path);
        List<AtomicFile> drafts = [];
        try
        {
            foreach (var (name, text) in files.Except(Files))
            {
                var isSecret = Path.GetExtension(name) is ".conf" or ".pswd";
                drafts.Add(
                    new AtomicFile(In(name), Encoding.UTF8.GetBytes(text), isSecret ? AtomicFile.OwnerOnly : null)
                );
            }

            drafts.ForEach(draft => draft.Commit());
            Files.Keys.Except(files.Keys).Select(In).ToList().ForEach(File.Delete);
        }
        finally
        {
            drafts.ForEach(draft => draft.Dispose());
        }
    }

    private string In(string name) => Path.Combine(path, name);

    [GeneratedRegex(@"^conman(\.pswd|\.plan|-[0-9]+\.(conf|service))\z")]
    private static partial Regex OwnName();
}
