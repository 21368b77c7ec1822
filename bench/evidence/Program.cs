using ClusterRas.EvidenceBench;

if (args.Except(["classify", "flood", "--quick"]).Any())
{
    await Console.Error.WriteLineAsync("usage: ./x bench evidence [classify] [flood] [--quick]   (default: both)");
    return args is ["--help"] ? 0 : 2;
}

var isQuick = args.Contains("--quick");
var root = Programs.Root;
var home = Directory.CreateDirectory($"{root}/artifacts/bench/evidence-{Environment.ProcessId}").FullName;
var surroundings = new Surroundings(root, home);
try
{
    if (args.Contains("classify") || !args.Contains("flood"))
    {
        await ClassifyBench.RunAsync(Programs.Rasctl, $"{root}/tests/evidence/Data/KernelLogs", home, isQuick);
    }

    if (args.Contains("flood") || !args.Contains("classify"))
    {
        await FloodBench.RunAsync(Programs.Rasd, home, isQuick);
    }

    Console.WriteLine(string.Join('\n', surroundings.Lines(string.Join(' ', ["./x bench evidence", .. args]))));
    return 0;
}
catch (FixtureFailedException failure)
{
    await Console.Error.WriteLineAsync($"bench evidence: {failure.Message}");
    return 1;
}
finally
{
    Directory.Delete(home, recursive: true);
}
