using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>The validated values of <see cref="KernelLogOptions"/>.</summary>
public sealed record KernelLogSettings(
    ImmutableArray<SiteRule> Rules,
    NetconsoleSettings? Netconsole,
    ImmutableArray<string> PstoreDirectories
);
