using System.Globalization;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace ClusterRas.Mutants;

/// <summary>One source file with many changes in it, of which a number in the environment chooses one.</summary>
/// <remarks>Each changed member has a copy of its whole body for each change. So a copy is what the change alone would be, with variables of
/// its own, and what does not compile here does not compile alone either.</remarks>
internal sealed class Schemata
{
    /// <summary>Environment variable with the number of the change that is in force; none: 0, the sound sources.</summary>
    public const string Variable = "CLUSTERRAS_MUTANT";

    /// <summary>The type that chooses; it goes into the same assembly.</summary>
    public const string ChooserName = "Mutant";

    /// <summary>What every changed member asks. It also notes who was there, and ends what goes on for too long.</summary>
    public const string Chooser = $$"""
        internal static class {{ChooserName}}
        {
            public static readonly bool[] Reached = new bool[1 << 14];
            public static int Number = int.Parse(System.Environment.GetEnvironmentVariable("{{Variable}}") ?? "0");
            public static volatile bool IsOver;

            public static int At(int place)
            {
                Reached[place] = true;
                return IsOver ? throw new System.TimeoutException("it goes on for ever") : Number;
            }
        }
        """;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private readonly StringBuilder text = new();
    private readonly List<(TextSpan Place, int Number)> copies = [];

    public Schemata(SyntaxTree tree, IReadOnlyDictionary<int, Mutation> mutations)
    {
        var was = tree.GetText().ToString();
        var at = 0;
        foreach (
            var home in mutations.GroupBy(numbered => HomeOf(tree, numbered.Value)!).OrderBy(home => home.Key.SpanStart)
        )
        {
            text.Append(was, at, home.Key.SpanStart - at);
            at = home.Key.Span.End;
            Write(home.Key, [.. home.OrderBy(numbered => numbered.Key)]);
            if (home.Key is ArrowExpressionClauseSyntax)
            {
                // The semicolon behind it.
                at = was.IndexOf(';', at) + 1;
            }
        }

        text.Append(was, at, was.Length - at);
    }

    public string Text => text.ToString();

    /// <summary>Whose copy this place lies in; null: in none.</summary>
    public int? NumberAt(int place)
    {
        foreach (var copy in copies)
        {
            if (copy.Place.Contains(place))
            {
                return copy.Number;
            }
        }

        return null;
    }

    /// <summary>The body or the first value that would be copied; null: a constant or what is made once, and takes no choice.</summary>
    public static SyntaxNode? HomeOf(SyntaxTree tree, Mutation mutation) =>
        tree.GetRoot().FindNode(mutation.Place).AncestorsAndSelf().FirstOrDefault(IsHome);

    /// <summary>All in a file of which there can be a copy for each change.</summary>
    public static IEnumerable<SyntaxNode> Bodies(SyntaxNode root) =>
        root.DescendantNodes(node => !IsHome(node))
            .Where(IsHome)
            .Select(home => home is BlockSyntax ? home : home.ChildNodes().Single());

    private static bool IsHome(SyntaxNode node) =>
        node switch
        {
            BlockSyntax or ArrowExpressionClauseSyntax => node.Parent
                is BaseMethodDeclarationSyntax
                    or AccessorDeclarationSyntax
                    or BasePropertyDeclarationSyntax,
            EqualsValueClauseSyntax => node.Parent is PropertyDeclarationSyntax { Modifiers: var words }
                && !words.Any(SyntaxKind.StaticKeyword)
                || (
                    node.Parent?.Parent?.Parent is FieldDeclarationSyntax field
                    && !field.Modifiers.Any(word => word.Kind() is SyntaxKind.ConstKeyword or SyntaxKind.StaticKeyword)
                ),
            _ => false,
        };

    private void Write(SyntaxNode home, IReadOnlyList<KeyValuePair<int, Mutation>> mutations)
    {
        // Where a value is wanted nothing follows a copy: one that forgets to return is an error at its own place.
        var returns = Returns(home.Parent!);
        var place = mutations[0].Key;
        switch (home)
        {
            case EqualsValueClauseSyntax value:
                text.Append(Invariant, $"= {ChooserName}.At({place}) switch {{ ");
                WriteCopies(value.Value, mutations, number => $"{(number is null ? "_" : $"{number}")} => ", ", ");
                text.Append('}');
                break;
            case ArrowExpressionClauseSyntax arrow:
                text.Append(home.Parent is BasePropertyDeclarationSyntax ? "{ get { " : "{ { ");
                text.Append(Invariant, $"switch ({ChooserName}.At({place})) {{ ");
                WriteCopies(
                    arrow.Expression,
                    mutations,
                    number => $"{Label(number)} {{ {(returns ? "return " : "")}",
                    returns ? "; } " : "; } break; "
                );
                text.Append("} } }");
                break;
            default:
                text.Append(Invariant, $"{{ switch ({ChooserName}.At({place})) {{ ");
                WriteCopies(home, mutations, number => $"{Label(number)} ", returns ? " " : " break; ");
                text.Append("} }");
                break;
        }
    }

    private void WriteCopies(
        SyntaxNode original,
        IReadOnlyList<KeyValuePair<int, Mutation>> mutations,
        Func<int?, string> before,
        string after
    )
    {
        var was = original.ToString();
        foreach (var (number, mutation) in mutations)
        {
            var start = text.Length;
            var at = mutation.Place.Start - original.SpanStart;
            text.Append(before(number))
                .Append(was, 0, at)
                .Append(mutation.Becomes)
                .Append(was, at + mutation.Place.Length, was.Length - at - mutation.Place.Length)
                .Append(after);
            copies.Add((TextSpan.FromBounds(start, text.Length), number));
        }

        text.Append(before(null)).Append(was).Append(after);
    }

    private static string Label(int? number) => number is null ? "default:" : $"case {number}:";

    private static bool Returns(SyntaxNode member) =>
        member switch
        {
            MethodDeclarationSyntax method => method.ReturnType.ToString() != "void",
            ConstructorDeclarationSyntax => false,
            AccessorDeclarationSyntax accessor => accessor.IsKind(SyntaxKind.GetAccessorDeclaration),
            _ => true,
        };
}
