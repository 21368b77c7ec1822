using System.Reflection;
using System.Text.RegularExpressions;
using ClusterRas.Protocol;

namespace ClusterRas.Architecture.Tests;

/// <summary>The law of the house, as far as no compiler keeps it.</summary>
public partial class ArchitectureTests
{
    private const BindingFlags Everything =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>A room uses lower levels only, so rooms of one level do not know each other.</summary>
    /// <remarks>Thus transports know no other transport, Master knows none at all, and no tool uses Node.</remarks>
    private static readonly Dictionary<string, int> Levels = new()
    {
        ["Fabric"] = 0,
        ["Files"] = 0,
        ["Processes"] = 0,
        ["Wire"] = 0,
        ["Protocol"] = 1,
        ["Schedulers"] = 2,
        ["Sentry"] = 1,
        ["Options"] = 1,
        ["Security"] = 1,
        ["Codec"] = 2,
        ["Transport"] = 3,
        ["Storage"] = 3,
        ["Master"] = 2,
        ["Evidence"] = 2,
        ["Etcd"] = 2,
        ["Transport.Grpc"] = 4,
        ["Transport.Urma"] = 4,
        ["Transport.Uvb"] = 4,
        ["Views"] = 3,
        ["Console"] = 4,
        ["Ctl"] = 4,
        ["Local"] = 4,
        ["Agent"] = 5,
        ["Node"] = 5,
    };

    [Fact]
    public void References_PointDown()
    {
        var wrong = new List<string>();
        foreach (var project in Repository.Files("src", "*.csproj"))
        {
            var sourceProject = Repository.ProjectOf(project);
            if (!Levels.TryGetValue(sourceProject, out var level))
            {
                wrong.Add(
                    $"{project}: a new room; give it a level in {nameof(ArchitectureTests)} and in docs/internals/architecture.md"
                );
                continue;
            }

            foreach (var used in Repository.Items(project, "ProjectReference").Select(Repository.ProjectOf))
            {
                if (Levels.GetValueOrDefault(used, int.MaxValue) >= level)
                {
                    wrong.Add($"{project}: may not use {used}");
                }
            }
        }

        wrong.ShouldBeEmpty();
    }

    [Fact]
    public void ApiAndAgent_DoNotImportTheConsole() =>
        Repository
            .Files("src/Node/Services", "*.cs")
            .Concat(Repository.Files("src/Agent", "*.cs"))
            .Where(file => ConsoleNamespace().IsMatch(Repository.Read(file)))
            .ShouldBeEmpty("what the API and the console share belongs in src/Views");

    [Fact]
    public void EventKinds_AreSpelledInOneFile()
    {
        // These read the same word in the texts of kdump, the kernel and systemd.
        string[] parsers =
        [
            "src/Evidence/Kdump/KdumpConfReader.cs",
            "src/Evidence/KernelLogs/BuiltInRules.cs",
            "src/Master/Notifications/Shutdowns.cs",
        ];
        Repository
            .Files("src", "*.cs")
            .Where(file => Repository.Read(file).Contains("\"poweroff\"", StringComparison.Ordinal))
            .Except(parsers)
            .ShouldBe(["src/Fabric/IncidentNames.cs"]);
    }

    [Fact]
    public void Solution_HoldsEveryProject()
    {
        var listed = SolutionProject()
            .Matches(Repository.Read("ClusterRas.sln"))
            .Select(match => match.Groups[1].Value.Replace('\\', '/'))
            .ToList();
        var there = Repository.Files(".", "*.csproj").ToList();
        there.Except(listed).ShouldBeEmpty("not in ClusterRas.sln, so not built and not tested");
        listed.Except(there).ShouldBeEmpty("in ClusterRas.sln, but gone");
    }

    [Fact]
    public void Versions_ArePinnedExactly()
    {
        PackageVersion()
            .Matches(Repository.Read("Directory.Packages.props"))
            .Select(match => match.Groups[1].Value)
            .Where(version => !ExactVersion().IsMatch(version))
            .ShouldBeEmpty();
    }

    [Fact]
    public void Names_SayWhatIsInside()
    {
        var wrong = Repository
            .Files("src", "*.csproj")
            .Select(Repository.ProjectOf)
            .Where(project => EmptyWord().IsMatch(project))
            .Concat(
                from file in Repository.Files("src", "*.cs")
                from Match match in Declaration().Matches(Repository.Read(file))
                where EmptyWord().IsMatch(match.Groups[1].Value)
                select $"{file}: {match.Value}"
            );
        wrong.ShouldBeEmpty();
    }

    /// <summary>The compiler checks only switch expressions. An exhaustive switch statement without a default compiles to invalid code in SDK 11.0.100.</summary>
    [Theory]
    [InlineData(typeof(Input), "src/Protocol/NodeMachine.cs")]
    [InlineData(typeof(Effect), "src/Node/Core/EffectRunner.cs")]
    [InlineData(typeof(Message), "src/Protocol/NodeMachine.Links.cs")]
    [InlineData(typeof(Message), "src/Codec/MessageWriter.cs")]
    [InlineData(typeof(DiagnosticEvent), "src/Node/Logging/DiagnosticLog.cs")]
    public void Dispatcher_HasACaseForEveryKind(Type set, string file)
    {
        var source = Repository.Read(file);
        set.GetNestedTypes()
            .Where(kind => kind.BaseType == set && !Regex.IsMatch(source, $@"\b(case|or) {set.Name}\.{kind.Name}\b"))
            .ShouldBeEmpty();
    }

    [Theory]
    [InlineData(typeof(Input))]
    [InlineData(typeof(Effect))]
    [InlineData(typeof(Message))]
    [InlineData(typeof(DiagnosticEvent))]
    [InlineData(typeof(EntryPayload))]
    [InlineData(typeof(EventDetail))]
    [InlineData(typeof(Order))]
    [InlineData(typeof(CommandResult))]
    public void ClosedSet_HoldsSealedRecordsOnly(Type set)
    {
        set.GetConstructors().ShouldBeEmpty();
        var kinds = set.Assembly.GetTypes().Where(type => type.IsSubclassOf(set) && !type.IsAbstract).ToList();
        kinds.ShouldNotBeEmpty();
        kinds
            .Where(kind => kind.DeclaringType != set || !kind.IsSealed || kind.GetMethod("<Clone>$") is null)
            .ShouldBeEmpty();
    }

    [Fact]
    public void Protocol_StaysBehindItsWall()
    {
        const string project = "src/Protocol/ClusterRas.Protocol.csproj";
        Repository.Items(project, "PackageReference").ShouldBe(["Microsoft.CodeAnalysis.BannedApiAnalyzers"]);
        Repository.Items(project, "AdditionalFiles").ShouldBe(["BannedSymbols.txt"]);
        Repository.Items(project, "FrameworkReference").ShouldBeEmpty();

        var banned = BannedNamespace()
            .Matches(Repository.Read("src/Protocol/BannedSymbols.txt"))
            .Select(match => match.Groups[1].Value)
            .ToList();
        banned.ShouldContain("System.Threading");
        foreach (var file in Repository.Files("src/Protocol", "*.cs"))
        {
            var text = Repository.Read(file);
            text.ShouldNotContain("RS0030", Case.Sensitive, file);
            banned.ShouldAllBe(name => !text.Contains($"using {name};", StringComparison.Ordinal), file);
        }
    }

    [Fact]
    public void Documents_PointAtWhatIsThere()
    {
        var wrong = new List<string>();
        foreach (var file in Repository.Files(".", "*.md"))
        {
            var text = Repository.Read(file);
            var folder = Path.GetDirectoryName(Path.Combine(Repository.Root, file))!;
            foreach (Match link in Link().Matches(Code().Replace(text, "")))
            {
                var target = Uri.UnescapeDataString(link.Groups[1].Value.Split('#')[0]);
                if (target.Length > 0 && !target.Contains(':') && !Path.Exists(Path.Combine(folder, target)))
                {
                    wrong.Add($"{file}: link to {target}");
                }
            }

            wrong.AddRange(
                SourcePath()
                    .Matches(text)
                    .Select(match => match.Value)
                    .Where(path => !File.Exists(Path.Combine(Repository.Root, path)))
                    .Select(path => $"{file}: names {path}")
            );
        }

        wrong.ShouldBeEmpty();
    }

    [Fact]
    public void Documents_NameMembersThatAreThere()
    {
        Type[] roots = [typeof(NodeMachine), typeof(Fabric.Topology)];
        var types = roots.SelectMany(root => root.Assembly.GetTypes()).ToLookup(type => type.Name);
        var wrong =
            from file in Repository.Files("docs", "*.md")
            from Match name in QualifiedName().Matches(Repository.Read(file))
            let known = types[name.Groups[1].Value].ToList()
            where known.Count > 0 && !known.Exists(type => type.GetMember(name.Groups[2].Value, Everything).Length > 0)
            select $"{file}: {name.Value}";
        wrong.ShouldBeEmpty();
    }

    [GeneratedRegex("""^Project\([^)]*\) = "[^"]*", "([^"]*\.csproj)",""", RegexOptions.Multiline)]
    private static partial Regex SolutionProject();

    [GeneratedRegex(@"\bClusterRas\.Console\b|\bConsole\.(?:View|Stream|Connections)\b")]
    private static partial Regex ConsoleNamespace();

    [GeneratedRegex("<PackageVersion [^>]*Version=\"([^\"]*)\"")]
    private static partial Regex PackageVersion();

    [GeneratedRegex(@"^\[[0-9][^,\]]*\]$")]
    private static partial Regex ExactVersion();

    [GeneratedRegex(@"\b(?:namespace|class|struct|interface|enum|record(?: struct)?)\s+([A-Z][\w.]*)")]
    private static partial Regex Declaration();

    [GeneratedRegex(@"(?:^|\.|[a-z])(?:Common|Utils?|Helpers?|Managers?|Misc)(?:\.|$)")]
    private static partial Regex EmptyWord();

    [GeneratedRegex(@"^N:([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex BannedNamespace();

    [GeneratedRegex(@"(?s)```.*?```|`[^`\n]*`")]
    private static partial Regex Code();

    [GeneratedRegex(@"\]\(<?([^)>\s]+)>?(?:\s+""[^""]*"")?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"`([A-Z]\w+)\.([A-Z]\w+)`")]
    private static partial Regex QualifiedName();

    [GeneratedRegex(@"\b(?:src|tests)/[\w./-]+\.(?:cs|csproj|txt|json)\b")]
    private static partial Regex SourcePath();
}
