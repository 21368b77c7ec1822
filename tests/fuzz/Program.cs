using ClusterRas.Fuzz;

switch (args)
{
    case ["instrument", .. var assemblies]:
        foreach (var assembly in assemblies)
        {
            SharpFuzz.Fuzzer.Instrument(
                assembly,
                type => type.StartsWith("ClusterRas.", StringComparison.Ordinal),
                SharpFuzz.Options.Value
            );
        }

        return 0;
    case ["seed", var target, var directory]:
        foreach (var (index, seed) in Seeds.Of(target).Index())
        {
            File.WriteAllBytes(Path.Combine(directory, $"seed-{index}"), seed);
        }

        return 0;
    case ["run", var target, ..]:
        return LibFuzzer.Run(Targets.Named(target), args[1..]);
    default:
        Console.Error.WriteLine("Start this program with ./x fuzz.");
        return 2;
}
