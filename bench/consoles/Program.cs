using ClusterRas.ConsolesBench;

var isQuick = args.Contains("--quick");
var logs = isQuick ? new LogBench(count: 20, seconds: 1) : new LogBench(count: 1000, seconds: 30);
if (args is ["write", var target, ..])
{
    logs.Write(target);
    return 0;
}

if (args is not ([] or ["--quick"]))
{
    Console.Error.WriteLine("usage: ./x bench consoles [--quick]");
    return 2;
}

var directory = Directory.CreateTempSubdirectory("clusterras-consoles-").FullName;
try
{
    await logs.FollowAsync(directory, args);
    PlanBench.Run(directory, isQuick ? 100 : 10_000);
    return 0;
}
catch (InvalidDataException error)
{
    Console.Error.WriteLine($"consoles: {error.Message}");
    return 1;
}
finally
{
    Directory.Delete(directory, recursive: true);
}
