using System.Runtime.CompilerServices;

namespace ClusterRas.Views.Tests;

/// <summary>Compares output with a file in the repository.</summary>
internal static class Golden
{
    /// <summary>With CLUSTERRAS_REWRITE_GOLDENS set, rewrites the file instead.</summary>
    /// <param name="name">Relative to tests/views.</param>
    public static void ShouldMatchFile(this string text, string name, [CallerFilePath] string testFile = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(testFile)!, name);
        if (Environment.GetEnvironmentVariable("CLUSTERRAS_REWRITE_GOLDENS") is { Length: > 0 })
        {
            File.WriteAllText(path, text);
            return;
        }

        text.ShouldBe(
            File.ReadAllText(path),
            $"{name} differs; if that is intended, run CLUSTERRAS_REWRITE_GOLDENS=1 ./x test views"
        );
    }
}
