using System.Runtime.CompilerServices;

namespace ClusterRas.Tests;

/// <summary>A page under docs/ with a generated section.</summary>
public static class GeneratedPage
{
    private const string Begin = "<!-- begin generated -->\n";
    private const string End = "<!-- end generated -->\n";

    /// <summary>Fails if the section is stale. With CLUSTERRAS_REWRITE_GOLDENS set, rewrites it instead.</summary>
    public static void Verify(string name, string section, [CallerFilePath] string testFile = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(testFile)!, "..", "..", "docs", "reference", name);
        var parts = File.ReadAllText(path).Split([Begin, End], StringSplitOptions.None);
        parts.Length.ShouldBe(3, $"docs/{name} needs one pair of markers");
        var expected = $"\n{section.Trim()}\n\n";
        if (Environment.GetEnvironmentVariable("CLUSTERRAS_REWRITE_GOLDENS") is { Length: > 0 })
        {
            File.WriteAllText(path, parts[0] + Begin + expected + End + parts[2]);
            return;
        }

        parts[1].ShouldBe(expected, $"docs/{name} is stale; run CLUSTERRAS_REWRITE_GOLDENS=1 ./x test ctl console");
    }
}
