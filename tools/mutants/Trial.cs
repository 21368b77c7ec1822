using System.Collections.Concurrent;

namespace ClusterRas.Mutants;

/// <summary>What became of one change.</summary>
/// <param name="By">Who noticed; null: nobody.</param>
/// <param name="Story">What was noticed.</param>
internal sealed record Outcome(Mutation Mutation, string? By, string Story);

/// <summary>Puts each drawn change before the judges, cheapest first, on all processors.</summary>
internal sealed class Trial(SourceProject project, Arguments arguments) : IDisposable
{
    private readonly string scratch = Directory.CreateTempSubdirectory("clusterras-mutants").FullName;
    private readonly ConcurrentBag<Outcome> outcomes = [];

    /// <summary>Null: the judges condemn the sound room too, so they prove nothing.</summary>
    public IReadOnlyList<Outcome>? Run(IEnumerable<Mutation> drawn, Action<Outcome> tell)
    {
        var sample = Sample.Compile(project, drawn, arguments.Count, scratch);
        var waiting = new ConcurrentQueue<Mutant>(sample.Mutants);
        var isSound = true;
        Parallel.For(0, Environment.ProcessorCount, worker =>
        {
            var judges = Judges(Path.Combine(scratch, $"worker{worker}"));
            if (!judges.All(judge => judge.IsSound(sample.Assembly)))
            {
                isSound = false;
                return;
            }

            while (waiting.TryDequeue(out var mutant))
            {
                var outcome = Ask(judges, mutant);
                outcomes.Add(outcome);
                tell(outcome);
            }

            Array.ForEach(judges, judge => judge.Dispose());
        });
        return isSound ? [.. outcomes] : null;
    }

    public void Dispose() => Directory.Delete(scratch, recursive: true);

    private static Outcome Ask(IEnumerable<Judge> judges, Mutant mutant)
    {
        foreach (var judge in judges)
        {
            if (judge.Try(mutant) is { } story)
            {
                return new Outcome(mutant.Mutation, judge.Name, story);
            }
        }

        return new Outcome(mutant.Mutation, null, "");
    }

    private Judge[] Judges(string folder) =>
        [
            new TestJudge(Copy("ClusterRas.Protocol.Tests", folder), "ClusterRas.Protocol.Tests.dll"),
            new SweepJudge(Copy("ClusterRas.Simulator", folder), "ClusterRas.Simulator", arguments.RunsMax),
        ];

    private string Copy(string program, string folder)
    {
        var from = Path.Combine(arguments.Root, "artifacts/bin", program, "release");
        var to = Directory.CreateDirectory(Path.Combine(folder, program)).FullName;
        foreach (var path in Directory.EnumerateFiles(from))
        {
            File.Copy(path, Path.Combine(to, Path.GetFileName(path)));
        }

        return to;
    }
}
