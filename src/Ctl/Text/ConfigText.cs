using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Text;

/// <summary>Checked files for people.</summary>
internal static class ConfigText
{
    public static void Write(Page page, IReadOnlyList<CheckedFile> files)
    {
        foreach (var problem in files.SelectMany(file => file.Problems))
        {
            ProblemText.Write(page, problem);
        }

        foreach (var file in files)
        {
            var verdict = file.Worst switch
            {
                null => "clean",
                TopologySeverity.Note => $"clean, {ProblemText.Counted(file.Problems)}",
                _ => ProblemText.Counted(file.Problems),
            };
            page.Line(
                $"{Printable.Of(file.Path)}: {verdict} ({Printable.Of(file.Description)})",
                ProblemText.ToneOf(file.Worst)
            );
        }
    }
}
