using System.Globalization;
using System.Reflection;

namespace ClusterRas.Mutants.Planted;

/// <summary>Runs the simulator in this process, for one planted bug after the other: to compile a bug, and the simulator to machine code,
/// takes many times as long as the life that shows it.</summary>
/// <remarks>It never says that a bug is not seen. Those of which it tells nothing are compiled and played alone afterwards.</remarks>
internal sealed class SimulatorHost
{
    /// <summary>First argument of the process that is one; then the repository, a copy of the simulator's folder, and the bugs' folders.</summary>
    public const string Verb = "--plant-together";

    private const int Sound = 0;

    /// <summary>Of the processor's time, for one bug: others may need it, too.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private readonly FieldInfo chosen;
    private readonly MethodInfo simulator;

    private SimulatorHost(string folder, string project)
    {
        chosen = Assembly.LoadFrom(project).GetType(Schemata.ChooserName, throwOnError: true)!.GetField("Number")!;
        simulator = Assembly.LoadFrom(Path.Combine(folder, "ClusterRas.Simulator.dll")).EntryPoint!;
    }

    public static void Serve(SourceProject project, string folder, IReadOnlyList<PlantedBug> bugs)
    {
        var together = new SortedDictionary<int, Mutation>();
        foreach (var (at, bug) in bugs.Index())
        {
            if (bug.ReadFiles().ToArray() is [var (file, text)] && project.MutationTo(file, text) is { } mutation)
            {
                together.Add(at + 1, mutation);
            }
        }

        var assembly = Path.Combine(folder, project.AssemblyFile);
        while (project.EmitSwitched(together, assembly) is { Count: > 0 } refused)
        {
            refused.ToList().ForEach(number => together.Remove(number));
        }

        var host = new SimulatorHost(folder, assembly);
        foreach (var number in together.Keys)
        {
            host.Try(bugs[number - 1], number);
        }
    }

    // The life is played once more without any bug: an earlier one may have left something behind in this process.
    private void Try(PlantedBug bug, int number)
    {
        if (
            Play(number, bug.Runs) is { } story
            && Play(Sound, [.. bug.Runs, "--from", story.Split(' ', ':')[1], "--count", "1"]) is null
        )
        {
            bug.Tell(story);
        }
    }

    /// <returns>The first promise that is broken, as <c>seed N: ...</c>; null: none is.</returns>
    private string? Play(int number, string[] runs)
    {
        var end = Environment.CpuUsage.TotalTime + Patience;
        using var watch = new Timer(_ => Look(), null, LookEvery, LookEvery);
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        Console.SetOut(text);
        chosen.SetValue(null, number);
        simulator.Invoke(null, [runs]);
        return text.ToString().Split('\n').FirstOrDefault(line => line.StartsWith("seed ", StringComparison.Ordinal));

        void Look()
        {
            if (Environment.CpuUsage.TotalTime > end)
            {
                Console.Error.WriteLine($"bug {number} goes on for ever in {string.Join(' ', runs)}");
                Environment.Exit(1);
            }
        }
    }
}
