using ClusterRas.AckBench;
using ClusterRas.EvidenceBench;

if (args.Except(["classify", "flood", "--quick"]).Any())
{
    await Console.Error.WriteLineAsync("usage: ./x bench evidence [classify] [flood] [--quick]   (default: both)");
    return args is ["--help"] ? 0 : 2;
}

var isQuick = args.Contains("--quick");
var root = Path.GetFullPath("../../../..", AppContext.BaseDirectory);
var home = Directory.CreateDirectory($"{root}/artifacts/bench/evidence-{Environment.ProcessId}").FullName;
var surroundings = new Surroundings(root, home);
try
{
    if (args.Contains("classify") || !args.Contains("flood"))
    {
        await ClassifyBench.RunAsync(Find("Ctl", "rasctl"), $"{root}/tests/evidence/Data/KernelLogs", home, isQuick);
    }

    if (args.Contains("flood") || !args.Contains("classify"))
    {
        await FloodBench.RunAsync(Find("Node", "rasd"), home, isQuick);
    }

    Console.WriteLine(string.Join('\n', surroundings.Lines(string.Join(' ', ["./x bench evidence", .. args]))));
    return 0;
}
catch (BenchFailedException failure)
{
    await Console.Error.WriteLineAsync($"bench evidence: {failure.Message}");
    return 1;
}
finally
{
    Directory.Delete(home, recursive: true);
}

string Find(string project, string program) =>
    Environment.GetEnvironmentVariable($"CLUSTERRAS_{program.ToUpperInvariant()}")
    ?? $"{root}/artifacts/bin/ClusterRas.{project}/release/{program}";
