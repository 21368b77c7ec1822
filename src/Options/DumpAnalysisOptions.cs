using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>The node options of vmcore analysis.</summary>
public static class DumpAnalysisOptions
{
    public static readonly ValueOption<bool> DumpAnalysis = Declare.Switch(
        "dump_analysis",
        "--dump-analysis",
        "analyze each complete vmcore in the dump directories with drgn or crash",
        "incidents get no analysis unless another node that sees their vmcore enables it"
    );

    public static readonly ListOption<string> DumpSymbolDirs = new NodeOption(
        "dump_symbol_dirs",
        "--dump-symbol-dir DIR",
        "a directory with unpacked kernel debug packages, searched before the installed ones",
        "a list of directories, each once",
        "none",
        "[\"/srv/kernel-symbols\"]",
        "the analysis fails and names the debug package to install"
    ).AsList(NodeOptionKind.Paths, Declare.NotEmpty);

    public static readonly ValueOption<int> DumpAnalysisSeconds = Declare.Number(
        "dump_analysis_seconds",
        "--dump-analysis-seconds N",
        "the time limit of one vmcore analysis",
        (1, 7200),
        600,
        "the analysis of a large vmcore is stopped before it ends"
    );

    public static readonly ValueOption<int> DumpAnalysisMemoryMib = Declare.Number(
        "dump_analysis_memory_mib",
        "--dump-analysis-memory-mib N",
        "the address space limit of a vmcore analysis, in MiB",
        (256, 1 << 20),
        8192,
        "the debug symbols do not fit, and the analysis fails"
    );

    public static readonly ValueOption<string> DumpAnalysisUser = new NodeOption(
        "dump_analysis_user",
        "--dump-analysis-user USER",
        "the account that analyzes vmcores when rasd runs as root",
        "the name of an unprivileged account",
        "nobody",
        "\"nobody\"",
        "other processes of that account can read a vmcore while it is analyzed"
    ).As(NodeOptionKind.Text, Declare.NotEmpty);

    public static readonly ValueOption<string> DumpAnalysisPython = new NodeOption(
        "dump_analysis_python",
        "--dump-analysis-python FILE",
        "the Python interpreter for which drgn is installed",
        "the path of Python 3.6 or later",
        "/usr/bin/python3",
        "\"/opt/drgn/bin/python\"",
        "the analysis falls back to crash, or fails"
    ).As(NodeOptionKind.Path, Declare.NotEmpty);

    /// <summary>All of them, in the order of the file.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [DumpAnalysis, DumpSymbolDirs, DumpAnalysisSeconds, DumpAnalysisMemoryMib, DumpAnalysisUser, DumpAnalysisPython];
}
