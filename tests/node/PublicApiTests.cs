using System.Reflection;
using ClusterRas.Beds.Core;
using PublicApiGenerator;

namespace ClusterRas.Node.Tests;

/// <summary>The public API of each library in src/ is listed in tests/api, so that an addition shows in the diff.</summary>
public sealed class PublicApiTests
{
    private const string Advice = "Make new types internal unless outside programs need them; otherwise run ./x api";

    // proto/ is the list of the generated classes.
    private const string Generated = "ClusterRas.Wire.V1";

    private static readonly string Lists = Path.Combine(Programs.Root, "tests/api");
    private static readonly bool IsRewriting =
        Environment.GetEnvironmentVariable("CLUSTERRAS_REWRITE_GOLDENS") is { Length: > 0 };

    public static TheoryData<string> Libraries =>
        new(
            Directory
                .GetDirectories(Path.Combine(Programs.Root, "src"))
                .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
                .Select(project => Path.GetFileNameWithoutExtension(project))
                .Except(["ClusterRas.Node", "ClusterRas.Ctl", "ClusterRas.Agent.Program"])
        );

    [Theory]
    [MemberData(nameof(Libraries))]
    public void Library_HasTheListedApi(string library)
    {
        var path = Path.Combine(Lists, $"{library}.txt");
        var actual = ApiOf(Assembly.Load(library));
        if (IsRewriting)
        {
            Directory.CreateDirectory(Lists);
            File.WriteAllLines(path, actual);
        }

        var listed = File.Exists(path) ? File.ReadAllLines(path) : [];
        var same = listed.Zip(actual).TakeWhile(pair => pair.First == pair.Second).Count();
        Assert.True(
            listed.SequenceEqual(actual),
            $"""
            The public API differs from tests/api/{library}.txt, first at line {same + 1}. {Advice}
              listed: {listed.ElementAtOrDefault(same)?.Trim()}
              built:  {actual.ElementAtOrDefault(same)?.Trim()}
            """
        );
    }

    private static string[] ApiOf(Assembly library)
    {
        var options = new ApiGeneratorOptions
        {
            IncludeAssemblyAttributes = false,
            TreatRecordsAsClasses = false,
            ExcludeTypes = [.. library.GetExportedTypes().Where(type => type.Namespace == Generated)],
        };
        return library.GeneratePublicApi(options).ReplaceLineEndings("\n").TrimEnd().Split('\n');
    }
}
