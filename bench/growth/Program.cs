using System.CommandLine;
using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.GrowthBench;
using Grpc.Core;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
var root = Programs.Root;
var (closed, log) = (ClusterOption.ClosedIncidentsMax, ClusterOption.LogEntriesMax);
var parts = new Argument<string[]>("part")
{
    Description = "What to measure.",
    DefaultValueFactory = _ => ["nodes", "retention"],
};
parts.AcceptOnlyFromAmong("nodes", "retention", "soak");
var sizes = Number<int[]>("--nodes", [4, 16, 32], 3, Limits.NodeCountMax, "nodes: a cluster size. May be repeated.");
var limits = Number<int[]>(
    "--retention",
    [closed.Default, 10 * closed.Default],
    closed.Min,
    closed.Max,
    "retention: a value of limits.closed_incidents_max. May be repeated."
);
var logEntries = Number("--log-entries", log.Default, log.Min, log.Max, "retention: limits.log_entries_max.");
var events = Number(
    "--events",
    300,
    10,
    100_000,
    "Events per cluster size; a tenth as many drills, listings and watched events per retention."
);
var idle = Number("--idle", 15, 1, 3600, "Seconds to measure idle cost.");
var seconds = Number("--seconds", 1800, 2, 604_800, "soak: duration.");
var rate = Number("--rate", 10, 1, 1000, "soak: events per second, at most.");
var attach = Number("--attach-every", 20, 0, 100_000, "soak: events per attached log; 0 attaches none.");
var restart = Number("--restart-every", 30, 1, 604_800, "soak: seconds between restarts.");
var keep = new Option<bool>("--keep") { Description = "Keep the nodes' ledgers and logs." };
var data = new Option<DirectoryInfo>("--data")
{
    Description = "Directory for the ledgers.",
    DefaultValueFactory = _ => new(Path.Combine(root, "artifacts/bench")),
};
var rasd = new Option<FileInfo>("--rasd")
{
    Description = "The program to measure.",
    DefaultValueFactory = _ => new(Programs.Rasd),
};
var command = new RootCommand("Measure how cost grows with cluster size, incident retention and time.")
{
    parts,
    sizes,
    limits,
    logEntries,
    events,
    idle,
    seconds,
    rate,
    attach,
    restart,
    keep,
    data,
    rasd,
};
command.SetAction(RunAsync);
var result = command.Parse(args);
foreach (var error in result.Errors)
{
    await Console.Error.WriteLineAsync($"bench growth: {error.Message}");
}

return result.Errors.Count > 0
    ? 2
    : await result.InvokeAsync(new() { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });

async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
{
    var run = new RunSettings(Get(rasd).FullName, Get(data).FullName, Get(keep), stop);
    if (!File.Exists(run.Rasd))
    {
        await Console.Error.WriteLineAsync(
            $"bench growth: {run.Rasd} is missing; build first: ./x build",
            CancellationToken.None
        );
        return 2;
    }

    var surroundings = new Surroundings(root, run.Data);
    foreach (var part in parsed.GetRequiredValue(parts))
    {
        var table = new Table();
        try
        {
            await (
                part switch
                {
                    "nodes" => NodeGrowth.RunAsync(run, Get(sizes), Get(events), Time(idle), table),
                    "retention" => RetentionGrowth.RunAsync(
                        run,
                        Get(limits),
                        Get(logEntries),
                        Get(events),
                        Time(idle),
                        table
                    ),
                    _ => Soak.RunAsync(run, Time(seconds), Get(rate), Get(attach), Time(restart), table),
                }
            );
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            return 130;
        }
        catch (Exception error)
            when (error
                    is FixtureFailedException
                        or RpcException
                        or TimeoutException
                        or IOException
                        or UnauthorizedAccessException
            )
        {
            await Console.Error.WriteLineAsync($"bench growth: {part} failed: {error.Message}", CancellationToken.None);
            return 1;
        }
        finally
        {
            table.Print();
        }
    }

    Console.WriteLine(string.Join('\n', surroundings.Lines(string.Join(' ', ["./x bench growth", .. args]))));
    return 0;

    T Get<T>(Option<T> option) => parsed.GetValue(option)!;

    TimeSpan Time(Option<int> option) => TimeSpan.FromSeconds(Get(option));
}

static Option<T> Number<T>(string name, T value, int min, int max, string description)
{
    var option = new Option<T>(name) { Description = description, DefaultValueFactory = _ => value };
    option.Validators.Add(found =>
    {
        foreach (var token in found.Tokens)
        {
            if (
                !int.TryParse(token.Value, CultureInfo.InvariantCulture, out var number)
                || number < min
                || number > max
            )
            {
                found.AddError($"{name} {token.Value}: expected {min} to {max}");
            }
        }
    });
    return option;
}
