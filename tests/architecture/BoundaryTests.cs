using System.Text.RegularExpressions;

namespace ClusterRas.Architecture.Tests;

/// <summary>A name says which project a type is in, and projects use only each other's public types.</summary>
public partial class BoundaryTests
{
    [Fact]
    public void Namespace_BeginsWithItsProjectsName()
    {
        var declared = (
            from file in Repository.Files("src", "*.cs")
            from Match match in Namespace().Matches(Repository.Read(file))
            select (File: file, Name: match.Groups[1].Value)
        ).ToList();

        declared.ShouldNotBeEmpty();
        declared
            .Where(one => !$"{one.Name}.".StartsWith($"ClusterRas.{one.File.Split('/')[1]}.", StringComparison.Ordinal))
            .ShouldBeEmpty();
    }

    [Fact]
    public void Internals_AreVisibleOnlyToTestsBenchmarksAndTools()
    {
        string[] folders = ["tests", "bench", "tools"];
        var allowed = folders
            .SelectMany(folder => Repository.Files(folder, "*.csproj"))
            .Select(Path.GetFileNameWithoutExtension);
        var named = Repository
            .Files("src", "*.csproj")
            .SelectMany(project => Repository.Items(project, "InternalsVisibleTo"))
            .ToList();

        named.ShouldNotBeEmpty();
        named.Except(allowed).ShouldBeEmpty("make the type public instead");
        Repository
            .Files("src", "*.cs")
            .Where(file => Repository.Read(file).Contains("InternalsVisibleTo", StringComparison.Ordinal))
            .ShouldBeEmpty();
    }

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
