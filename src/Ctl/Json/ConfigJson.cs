using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl config check prints.</summary>
internal sealed record ConfigCheckJson(
    string Verdict,
    IEnumerable<CheckedFileJson> Files,
    IEnumerable<FileProblemJson> Problems
) : ICtlReply
{
    public static ConfigCheckJson Of(IReadOnlyList<CheckedFile> files) =>
        new(
            TopologyCheckJson.VerdictOf(files.Max(file => file.Worst)),
            files.Select(file => new CheckedFileJson(file.Path, file.Is, TopologyCheckJson.VerdictOf(file.Worst))),
            files.SelectMany(file => file.Problems).Select(FileProblemJson.Of)
        );
}

internal sealed record CheckedFileJson(string File, string Is, string Verdict);

/// <summary>What rasctl config explain prints.</summary>
internal sealed record OptionListJson(IEnumerable<OptionJson> Options) : ICtlReply;

internal sealed record OptionJson(
    string Name,
    string Where,
    bool OfTheCluster,
    string What,
    string Unit,
    string Default,
    string Range,
    IEnumerable<string> Fits,
    IEnumerable<string> Else
)
{
    public static OptionJson Of(Explanation one) =>
        new(
            Name: one.Name,
            Where: one.Where.TrimEnd(),
            OfTheCluster: one.IsOfTheCluster,
            What: one.What,
            Unit: one.Unit,
            Default: one.Default,
            Range: one.Range,
            Fits: one.Relations,
            Else: one.Outside
        );
}
