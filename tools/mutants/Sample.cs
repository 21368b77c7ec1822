using System.Globalization;

namespace ClusterRas.Mutants;

/// <summary>A change that can be run.</summary>
/// <param name="Assembly">Where it is compiled into, most often beside many others.</param>
/// <param name="Number">Chooses it there.</param>
/// <param name="Place">By which whoever runs through the changed member is known; 0: it is alone in its assembly, and nobody counts.</param>
internal sealed record Mutant(Mutation Mutation, string Assembly, int Number, int Place);

/// <summary>What was drawn, compiled.</summary>
/// <param name="Assembly">Most of it, and the sound sources where the number is 0.</param>
internal sealed record Sample(string Assembly, IReadOnlyList<Mutant> Mutants)
{
    /// <param name="project">The sources.</param>
    /// <param name="drawn">What does not compile is left out, and the next one comes in.</param>
    /// <param name="count">So many are wanted.</param>
    /// <param name="folder">Receives the assemblies.</param>
    public static Sample Compile(SourceProject project, IEnumerable<Mutation> drawn, int count, string folder)
    {
        var together = new SortedDictionary<int, Mutation>();
        var apart = new List<Mutant>();
        var number = 0;
        using var next = drawn.GetEnumerator();
        while (true)
        {
            while (together.Count + apart.Count < count && next.MoveNext())
            {
                number++;
                if (project.HomeOf(next.Current) is not null)
                {
                    together.Add(number, next.Current);
                }
                else if (project.TryEmit(next.Current, PathOf(number)))
                {
                    apart.Add(new Mutant(next.Current, PathOf(number), number, 0));
                }
            }

            var refused = project.EmitSwitched(together, PathOf(0));
            if (refused.Count == 0)
            {
                var switched = together
                    .GroupBy(one => project.HomeOf(one.Value))
                    .SelectMany(home =>
                        home.Select(one => new Mutant(one.Value, PathOf(0), one.Key, home.Min(other => other.Key)))
                    );
                return new Sample(PathOf(0), [.. switched.OrderBy(mutant => mutant.Number), .. apart]);
            }

            foreach (var one in refused)
            {
                together.Remove(one);
            }
        }

        string PathOf(int one)
        {
            var own = Directory.CreateDirectory(Path.Combine(folder, one.ToString(CultureInfo.InvariantCulture)));
            return Path.Combine(own.FullName, project.AssemblyFile);
        }
    }
}
