using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace ClusterRas.Mutants;

/// <summary>The sources of one room, compiled in memory as the build compiles them.</summary>
internal sealed class SourceProject
{
    private static readonly CSharpParseOptions Language = new(LanguageVersion.CSharp15);

    private readonly CSharpCompilation sound;
    private readonly Dictionary<string, SyntaxTree> trees = [];

    private SourceProject(CSharpCompilation sound) => this.sound = sound;

    /// <summary>Every change that can be made in it, in order of file and place.</summary>
    public IReadOnlyList<Mutation> Mutations { get; private init; } = [];

    /// <param name="root">The repository, built.</param>
    /// <param name="name">As in <c>src/NAME</c>.</param>
    public static SourceProject Read(string root, string name)
    {
        var folder = Path.Combine(root, "src", name);
        var trees = new SortedDictionary<string, SyntaxTree>(StringComparer.Ordinal);
        foreach (var path in Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories))
        {
            trees.Add(Path.GetRelativePath(folder, path), Parse(path));
        }

        // What the build itself wrote: the usings, who may see internals, and the generated regular expressions.
        var written = Directory
            .EnumerateFiles(
                Path.Combine(root, "artifacts/obj", $"ClusterRas.{name}", "release"),
                "*.cs",
                SearchOption.AllDirectories
            )
            .Select(path => Parse(path));
        var compilation = CSharpCompilation.Create(
            $"ClusterRas.{name}",
            [.. trees.Values, .. written],
            References(root, name),
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary,
                optimizationLevel: OptimizationLevel.Release,
                nullableContextOptions: NullableContextOptions.Enable,
                deterministic: true
            )
        );
        var project = new SourceProject(
            compilation.AddSyntaxTrees(CSharpSyntaxTree.ParseText(Schemata.Chooser, Language))
        )
        {
            Mutations = [.. trees.SelectMany(file => MutationFinder.Find(file.Value, file.Key))],
        };
        foreach (var (file, tree) in trees)
        {
            project.trees.Add(file, tree);
        }

        return project;
    }

    /// <summary>File name of the room's assembly.</summary>
    public string AssemblyFile => $"{sound.AssemblyName}.dll";

    /// <summary>What is copied for this change in one assembly with others; null: it cannot be there.</summary>
    public SyntaxNode? HomeOf(Mutation mutation) => Schemata.HomeOf(trees[mutation.File], mutation);

    /// <summary>Writes an assembly with all of these changes in it; <see cref="Schemata.Variable"/> chooses one.</summary>
    /// <returns>Numbers of those that do not compile. Only if there are none was it written.</returns>
    public IReadOnlyCollection<int> EmitSwitched(IReadOnlyDictionary<int, Mutation> mutations, string path)
    {
        var compilation = sound;
        var written = new Dictionary<SyntaxTree, Schemata>();
        foreach (var file in mutations.GroupBy(numbered => numbered.Value.File))
        {
            var schemata = new Schemata(trees[file.Key], file.ToDictionary());
            var tree = CSharpSyntaxTree.ParseText(schemata.Text, Language, file.Key);
            compilation = compilation.ReplaceSyntaxTree(trees[file.Key], tree);
            written.Add(tree, schemata);
        }

        return Emit(compilation, path)
            .Select(error =>
                error.Location.SourceTree is { } tree
                && written.TryGetValue(tree, out var schemata)
                && schemata.NumberAt(error.Location.SourceSpan.Start) is { } number
                    ? number
                    : throw new InvalidOperationException($"{error} is in no change")
            )
            .ToHashSet();
    }

    /// <summary>Writes the room's assembly with this change alone.</summary>
    /// <returns>False: that does not compile, so nobody could have made this slip.</returns>
    public bool TryEmit(Mutation mutation, string path)
    {
        var text = trees[mutation.File].GetText().WithChanges(new TextChange(mutation.Place, mutation.Becomes));
        return !EmitWith(new() { [mutation.File] = text.ToString() }, path).Any();
    }

    /// <summary>Writes the room's assembly with these texts in place of their files, or as new ones.</summary>
    /// <returns>Why that does not compile.</returns>
    public IEnumerable<Diagnostic> EmitWith(Dictionary<string, string> files, string path)
    {
        var compilation = sound;
        foreach (var (file, text) in files)
        {
            var tree = CSharpSyntaxTree.ParseText(text, Language, file);
            compilation = trees.TryGetValue(file, out var was)
                ? compilation.ReplaceSyntaxTree(was, tree)
                : compilation.AddSyntaxTrees(tree);
        }

        return Emit(compilation, path);
    }

    /// <summary>The change that makes this text of a file; null: it cannot be in one assembly with others.</summary>
    public Mutation? MutationTo(string file, string text)
    {
        if (!trees.TryGetValue(file, out var tree))
        {
            return null;
        }

        var (was, becomes) = (tree.GetRoot(), CSharpSyntaxTree.ParseText(text, Language).GetRoot());
        return
            !becomes.ContainsDiagnostics
            && Schemata.Bodies(was).Zip(Schemata.Bodies(becomes)).Where(Differ).ToArray() is [var (body, changed)]
            && (body is BlockSyntax) == (changed is BlockSyntax)
            && was.ReplaceNode(body, changed).IsEquivalentTo(becomes, topLevel: false)
            ? Mutation.Of(body, file, changed.ToString())
            : null;

        static bool Differ((SyntaxNode Was, SyntaxNode Becomes) pair) => pair.Was.ToString() != pair.Becomes.ToString();
    }

    private static IEnumerable<Diagnostic> Emit(CSharpCompilation compilation, string path)
    {
        using var assembly = File.Create(path);
        return compilation
            .Emit(assembly)
            .Diagnostics.Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);
    }

    private static SyntaxTree Parse(string path) =>
        CSharpSyntaxTree.ParseText(SourceText.From(File.ReadAllText(path)), Language, path);

    private static IEnumerable<PortableExecutableReference> References(string root, string name)
    {
        var platform = (string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!;
        var own = Directory.EnumerateFiles(
            Path.Combine(root, "artifacts/bin", $"ClusterRas.{name}", "release"),
            "*.dll"
        );
        return platform
            .Split(Path.PathSeparator)
            .Where(path => !Path.GetFileName(path).StartsWith("Microsoft.CodeAnalysis", StringComparison.Ordinal))
            .Concat(own.Where(path => Path.GetFileNameWithoutExtension(path) != $"ClusterRas.{name}"))
            .Select(path => MetadataReference.CreateFromFile(path));
    }
}
