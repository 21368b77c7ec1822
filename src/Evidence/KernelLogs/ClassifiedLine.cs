using System.Collections.ObjectModel;
using ClusterRas.Options;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>What a line of a kernel log says. docs/reference/kernel-log-formats.md lists the kinds and their fields.</summary>
/// <param name="Fields">Each value is a string, long or bool.</param>
/// <param name="Site">The first site rule that matches.</param>
public readonly record struct ClassifiedLine(
    LinePrefix Prefix,
    string Kind,
    string Severity,
    IReadOnlyDictionary<string, object> Fields,
    SiteRule? Site
)
{
    /// <summary>The kind of a line that no rule matches.</summary>
    public const string Unclassified = "unclassified";

    /// <summary>The kind of a line that user space wrote to /dev/kmsg or to syslog.</summary>
    public const string UserInjected = "user-injected";

    /// <summary>The kind of the line that journalctl prints between two boots.</summary>
    public const string JournalBoot = "journal-boot";

    /// <summary>A field as text; empty: the line has none of this name.</summary>
    public string this[string field] => Fields.GetValueOrDefault(field)?.ToString() ?? "";

    internal static ClassifiedLine Plain(in LinePrefix prefix, string kind) =>
        new(prefix, kind, "info", ReadOnlyDictionary<string, object>.Empty, null);
}
