using System.CommandLine;
using System.Runtime.InteropServices;
using ClusterRas.AckBench;

const int Done = 0;
const int Broken = 1;
const int Misused = 2;
const int Interrupted = 130;

if (args is ["echo", var at, .. var next])
{
    return await EchoHost.RunAsync(at, next.FirstOrDefault());
}

var root = Programs.Root;
var events = new Option<int>("--events")
{
    Description = "Number of events in the longest run.",
    DefaultValueFactory = _ => 1000,
};
var nodes = new Option<int[]>("--nodes")
{
    Description = "Cluster size, 3 to 32; several with --etcd. Default: 16, or 5 16 with --etcd.",
    AllowMultipleArgumentsPerToken = true,
};
var etcd = new Option<bool>("--etcd") { Description = "Compare with etcd puts, in alternating rounds." };
var data = new Option<string>("--data")
{
    Description = "Directory for the ledgers; not on tmpfs.",
    DefaultValueFactory = _ => Path.Combine(root, "artifacts", "bench"),
};
var markdown = new Option<string?>("--markdown") { Description = "Also write the result to this file." };
var keep = new Option<bool>("--keep") { Description = "Keep the nodes' ledgers and logs." };
var tls = new Option<bool>("--tls") { Description = "Use TLS between the nodes and for the client." };
var rasd = new Option<string>("--rasd")
{
    Description = "The program to measure.",
    DefaultValueFactory = _ => Programs.Rasd,
};
var command = new RootCommand("Measure the time from report to ack, with real daemons and fsync.")
{
    events,
    nodes,
    data,
    markdown,
    keep,
    tls,
    etcd,
    rasd,
};
command.SetAction(parsed =>
    RunAsync(
        new BenchOptions(
            parsed.GetValue(events),
            parsed.GetValue(nodes) is { Length: > 0 } sizes ? [.. sizes.Distinct().Order()]
                : parsed.GetValue(etcd) ? [5, 16]
                : [16],
            Path.GetFullPath(parsed.GetValue(data)!),
            parsed.GetValue(markdown),
            Path.GetFullPath(parsed.GetValue(rasd)!),
            parsed.GetValue(keep),
            parsed.GetValue(tls),
            parsed.GetValue(etcd),
            string.Join(' ', ["./x bench ack", .. args])
        )
    )
);
var result = command.Parse(args);
if (result.Errors.Count > 0)
{
    foreach (var error in result.Errors)
    {
        await Console.Error.WriteLineAsync($"bench ack: {error.Message}");
    }

    return Misused;
}

return await result.InvokeAsync();

async Task<int> RunAsync(BenchOptions options)
{
    if (Refusal(options) is { } refusal)
    {
        await Console.Error.WriteLineAsync($"bench ack: {refusal}");
        return Misused;
    }

    using var stop = new CancellationTokenSource();
    using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
    using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
    using var hangup = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
    try
    {
        await (
            options.ComparesEtcd
                ? EtcdComparison.RunAsync(options, root, stop.Token)
                : Bench.RunAsync(options, root, stop.Token)
        );
        return Done;
    }
    catch (FixtureFailedException broken)
    {
        await Console.Error.WriteLineAsync($"bench ack: {broken.Message}");
        return Broken;
    }
    catch (Exception) when (stop.IsCancellationRequested)
    {
        await Console.Error.WriteLineAsync("bench ack: stopped");
        return Interrupted;
    }

    void Stop(PosixSignalContext context)
    {
        context.Cancel = true;
        stop.Cancel();
    }
}

static string? Refusal(BenchOptions options)
{
    if (options.Events is < 16 or > 100_000)
    {
        return $"--events {options.Events}: expected 16 to 100000";
    }

    if (options.Sizes.Any(size => size is < 3 or > 32))
    {
        return $"--nodes {string.Join(' ', options.Sizes)}: expected 3 to 32";
    }

    if (options.Sizes.Count > 1 && !options.ComparesEtcd)
    {
        return "--nodes: several sizes need --etcd";
    }

    if (!File.Exists(options.Rasd))
    {
        return $"{options.Rasd} is not there; build first: ./x build";
    }

    try
    {
        Directory.CreateDirectory(options.Data);
    }
    catch (Exception error) when (error is IOException or UnauthorizedAccessException)
    {
        return $"--data {options.Data}: {error.Message}";
    }

    return Surroundings.FileSystemOf(options.Data) is ("tmpfs" or "ramfs") and var kind
        ? $"--data {options.Data} is on {kind}, where fsync costs nothing; expected a file system on a disk"
        : null;
}
