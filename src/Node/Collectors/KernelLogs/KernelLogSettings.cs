using System.Collections.Immutable;
using ClusterRas.Options;

namespace ClusterRas.Node.Collectors.KernelLogs;

/// <summary>The validated values of <see cref="KernelLogOptions"/>.</summary>
internal sealed record KernelLogSettings(
    ImmutableArray<SiteRule> Rules,
    NetconsoleSettings? Netconsole,
    ImmutableArray<string> PstoreDirectories
)
{
    public static KernelLogSettings Read(RawOptions raw, List<string> problems) =>
        new(
            raw.Text("kernel_log_rules") is { } path ? SiteRuleFile.Load(path, problems) : [],
            NetconsoleSettings.Read(
                name => raw.List(name),
                (name, fault, expected) => problems.Add($"{raw.NameOf(name)} {fault}; expected {expected}")
            ),
            raw.List("pstore_dirs") is { IsEmpty: false } given ? given : KernelLogOptions.PstoreDefault
        );
}
