using System.Collections.Immutable;

namespace ClusterRas.Options.Tests;

internal static class Flags
{
    /// <summary>Parses flags without a file.</summary>
    /// <param name="given">Each is an option's name and one value.</param>
    public static OptionValues Parse(IEnumerable<NodeOption> declared, IEnumerable<string[]> given)
    {
        var flags = given
            .GroupBy(pair => pair[0], pair => pair[1])
            .ToImmutableDictionary(values => values.Key, values => values.ToImmutableArray());
        return new(declared, new(IsAgent: false, FilePath: null) { Flags = flags });
    }
}
