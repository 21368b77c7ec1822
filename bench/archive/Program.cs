using System.CommandLine;
using System.Globalization;
using ClusterRas.ArchiveBench;
using Grpc.Core;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
var sizes = new Option<int[]>("--incidents")
{
    Description = "A number of archived incidents, at least 100. May be repeated.",
    DefaultValueFactory = _ => [1000, 20_000, 1_000_000],
};
var agents = new Option<int>("--agents") { Description = "4 to 10,000.", DefaultValueFactory = _ => 2000 };
var runs = new Option<int>("--runs") { Description = "Of each start and call.", DefaultValueFactory = _ => 5 };
var sites = new Option<DirectoryInfo>("--sites")
{
    Description = "Keep the generated sites in this directory, and reuse those that it has.",
};
var rasd = new Option<FileInfo>("--rasd")
{
    Description = "The program to measure.",
    DefaultValueFactory = _ => new(Programs.Rasd),
};
var command = new RootCommand("Measure a server with a large synthetic archive.") { sizes, agents, runs, sites, rasd };
command.SetAction(RunAsync);
var result = command.Parse(args);
return result.Errors.Count > 0
    ? await FailAsync(result.Errors[0].Message, 2)
    : await result.InvokeAsync(new() { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });

async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
{
    if (Get(sizes).Min() < 100 || Get(agents) is < 4 or > 10_000 || Get(runs) < 1)
    {
        return await FailAsync("expected at least 100 incidents, 4 to 10,000 agents and at least one run", 2);
    }

    if (!Get(rasd).Exists)
    {
        return await FailAsync($"{Get(rasd)} is missing; build first: ./x build", 2);
    }

    var scratch = Directory.CreateDirectory(Path.Combine(Programs.Root, $"artifacts/bench/archive-{Guid.NewGuid():N}"));
    var (surroundings, table) = (new Surroundings(Programs.Root, scratch.FullName), new Table());
    try
    {
        foreach (var size in Get(sizes).Distinct())
        {
            var trial = new Trial(size, Get(agents), Get(runs), Get(rasd).FullName, table, stop);
            await trial.RunAsync((parsed.GetValue(sites) ?? scratch).FullName, $"{scratch.FullName}/{size}");
        }
    }
    catch (Exception) when (stop.IsCancellationRequested)
    {
        return 130;
    }
    catch (Exception error)
        when (error is FixtureFailedException or RpcException or IOException or UnauthorizedAccessException)
    {
        return await FailAsync(error.Message, 1);
    }
    finally
    {
        table.Print();
        scratch.Delete(recursive: true);
    }

    Console.WriteLine("Calls and the prune: ms / CPU ms (what it found or deleted).");
    Console.WriteLine(string.Join('\n', surroundings.Lines(string.Join(' ', ["./x bench archive", .. args]))));
    return 0;

    T Get<T>(Option<T> option) => parsed.GetValue(option)!;
}

static async Task<int> FailAsync(string message, int status)
{
    await Console.Error.WriteLineAsync($"bench archive: {message}");
    return status;
}
