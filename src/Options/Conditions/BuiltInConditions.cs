using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>The condition types and rules of built-in-rules.json, which has the format of a site's file.</summary>
public static class BuiltInConditions
{
    private const string FileName = "built-in-rules.json";

    public static ImmutableArray<SiteRule> Rules { get; } = Load();

    public static IReadOnlyDictionary<string, ConditionRule> Types { get; } =
        Rules.Where(rule => rule.IsTypeOnly).ToDictionary(rule => rule.Name, rule => rule.Condition!);

    public static byte[] ReadFile()
    {
        using var file = typeof(BuiltInConditions).Assembly.GetManifestResourceStream(FileName)!;
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    private static ImmutableArray<SiteRule> Load()
    {
        var (rules, problems) = SiteRuleFile.Read(ReadFile(), FileName, isBuiltIn: true);
        return problems.IsEmpty ? rules : throw new InvalidDataException(string.Join('\n', problems));
    }
}
