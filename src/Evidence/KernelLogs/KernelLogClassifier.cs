using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text;
using ClusterRas.Options;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Classifies kernel log lines by the built-in rules and a site's own. Thread-safe.</summary>
public sealed class KernelLogClassifier(ImmutableArray<SiteRule> siteRules)
{
    /// <summary>The kernel's own limit for a message. Rules see no more, which bounds their cost.</summary>
    internal const int MaxMessageLength = 1024;

    private const int DaemonFacility = 3;

    private static readonly KeywordIndex Keywords = new([.. BuiltInRules.All.Select(static rule => rule.Keyword)]);

    /// <summary>The classifier without site rules.</summary>
    public static KernelLogClassifier BuiltIn { get; } = new([]);

    /// <summary>Replaces the site's rules.</summary>
    public void Use(ImmutableArray<SiteRule> rules) => siteRules = rules;

    /// <summary>Classifies one line, with any prefix. A whole log needs a <see cref="LogReader"/>.</summary>
    public ClassifiedLine Classify(ReadOnlySpan<char> line) => Classify(LinePrefix.Parse(line), line);

    /// <summary>Classifies a message whose prefix has been removed.</summary>
    public ClassifiedLine ClassifyMessage(ReadOnlySpan<char> message) => Match(default, message);

    /// <summary>Finds the last crash that ended a boot in a log.</summary>
    public CrashReport Analyze(string log) => Analyze(Encoding.UTF8.GetBytes(log));

    /// <summary>The same for a log in UTF-8.</summary>
    public CrashReport Analyze(ReadOnlySpan<byte> log)
    {
        var analyzer = new CrashAnalyzer(this);
        var lines = new LineSplitter(analyzer.Add) { SplitsAtCarriageReturn = true };
        lines.Write(log);
        lines.Flush();
        return analyzer.Report;
    }

    internal ClassifiedLine Classify(in LinePrefix prefix, ReadOnlySpan<char> line) =>
        prefix.Priority is null or < 8 ? Match(prefix, line[prefix.Length..])
        : prefix.Priority >> 3 == DaemonFacility ? ClassifyDaemonMessage(prefix, line[prefix.Length..])
        : ClassifiedLine.Plain(prefix, ClassifiedLine.UserInjected);

    /// <summary>Of all that user space logs, only kdump's progress counts.</summary>
    internal ClassifiedLine ClassifyDaemonMessage(in LinePrefix prefix, ReadOnlySpan<char> message) =>
        message.StartsWith("kdump", StringComparison.Ordinal)
        && Match(prefix, message) is var result
        && result.Kind.StartsWith("kdump-", StringComparison.Ordinal)
            ? result
            : ClassifiedLine.Plain(prefix, ClassifiedLine.UserInjected);

    internal string? NoteOf(string signature) => siteRules.FirstOrDefault(rule => rule.Signature == signature)?.Note;

    private ClassifiedLine Match(in LinePrefix prefix, ReadOnlySpan<char> message)
    {
        message = message[..Math.Min(message.Length, MaxMessageLength)].TrimEnd();
        var (site, rules) = (FindSiteRule(message), Keywords.Find(message));
        return site is null && rules == 0
            ? ClassifiedLine.Plain(prefix, ClassifiedLine.Unclassified)
            : Match(prefix, message, site, rules);
    }

    private static ClassifiedLine Match(in LinePrefix prefix, ReadOnlySpan<char> message, SiteRule? site, UInt128 rules)
    {
        for (; rules != 0; rules &= rules - 1)
        {
            var rule = BuiltInRules.All[(int)UInt128.TrailingZeroCount(rules)];
            if (rule.Match(message) is { } fields)
            {
                if (rule.Kind is "panic" or "panic-end")
                {
                    fields["cause"] = PanicCauses.Of((string)fields["reason"]);
                }

                return new(prefix, rule.Kind, rule.Severity, fields, site);
            }
        }

        return new(
            prefix,
            site is null ? ClassifiedLine.Unclassified : "site",
            site?.Severity ?? "info",
            ReadOnlyDictionary<string, object>.Empty,
            site
        );
    }

    private SiteRule? FindSiteRule(ReadOnlySpan<char> message)
    {
        foreach (var rule in siteRules)
        {
            if (rule.MarksKnownIssue && rule.Pattern?.IsMatch(message) == true)
            {
                return rule;
            }
        }

        return null;
    }
}
