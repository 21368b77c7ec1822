using System.CommandLine;
using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.PeersBench;

const int Interrupted = 130;
const int Failed = 1;
string[] known = ["rasd", "serf", "corosync", "etcd"];
string[] profiles = [.. TimingProfile.All.Except([TimingProfile.Default]).Select(profile => profile.Name)];
string[] kinds = ["defaults", "tuned", "both", .. profiles];

var trials = Whole("--trials", 30, "Trials per fault. Without --panic, at most 10 for corosync at its defaults.", 1);
var idle = Whole("--idle", 60, "Seconds to measure idle cost; 0 skips it.", 0);
var load = Whole("--load", 120, "Seconds to count false alarms under full CPU load; 0 skips it.", 0);
var seed = Whole("--seed", Random.Shared.Next(1, 1_000_000), "Seed for victims and fault times. Default: random.", 0);
var only = new Option<string[]>("--only")
{
    Description = $"One of {string.Join(' ', known)}. May be repeated. Default: all.",
};
only.AcceptOnlyFromAmong(known);
var settings = new Option<string>("--settings")
{
    Description = $"defaults, tuned or both; {string.Join(" or ", profiles)}: rasd alone, with that profile.",
    DefaultValueFactory = _ => "both",
};
settings.AcceptOnlyFromAmong(kinds);
var kills = new Option<Kill[]>("--kill") { Description = "How a node is stopped. May be repeated. Default: all." };
kills.AcceptOnlyFromAmong(Enum.GetNames<Kill>());
var panic = new Option<bool>("--panic")
{
    Description = "Instead, time a QEMU guest's kernel panic, at default settings.",
};
var nodes = Whole("--nodes", 16, "With --panic: the cluster size, including the guest.", 3, Limits.NodeCountMax);
var without = new Option<string[]>("--without") { Hidden = true };
var home = new Option<string>("--home") { Hidden = true, Required = true };
var rasd = new Option<string>("--rasd") { Hidden = true, Required = true };

var root = new RootCommand("Compare rasd with Serf, corosync and etcd under the same faults.")
{
    trials,
    idle,
    load,
    seed,
    only,
    settings,
    kills,
    panic,
    nodes,
    without,
    home,
    rasd,
};
root.Validators.Add(found =>
{
    var isPanic = found.GetValue(panic);
    Option[] unused = isPanic ? [idle, load, settings, kills] : [nodes];
    foreach (var option in unused.Where(option => found.GetResult(option) is { Implicit: false }))
    {
        found.AddError($"{option.Name} does not apply {(isPanic ? "with" : "without")} --panic");
    }

    if (isPanic && found.GetResult(only)?.Tokens.Any(token => token.Value == "etcd") == true)
    {
        found.AddError("--panic compares rasd, serf and corosync; etcd reports no node failures");
    }
});
root.SetAction(
    async (parsed, stop) =>
    {
        var wanted = parsed.GetValue(only) is { Length: > 0 } some ? some : known;
        var options = new PeersOptions(
            parsed.GetValue(trials),
            parsed.GetValue(kills) is { Length: > 0 } chosen ? [.. chosen.Distinct()] : Enum.GetValues<Kill>(),
            TimeSpan.FromSeconds(parsed.GetValue(idle)),
            TimeSpan.FromSeconds(parsed.GetValue(load)),
            [.. wanted.Except(parsed.GetValue(without) ?? [])],
            parsed.GetValue(settings)!,
            (ulong)parsed.GetValue(seed),
            parsed.GetValue(home)!,
            parsed.GetValue(rasd)!
        );
        return await RunAsync(options, parsed.GetValue(panic) ? parsed.GetValue(nodes) : null, stop);
    }
);
var reading = root.Parse(args);
foreach (var error in reading.Errors)
{
    await Console.Error.WriteLineAsync($"peers: {error.Message}; ./x bench peers --help");
}

return reading.Errors.Count > 0 ? 2 : await reading.InvokeAsync();

static async Task<int> RunAsync(PeersOptions options, int? panicNodes, CancellationToken asked)
{
    // Our caller holds the other end of this pipe and writes nothing: the end of it is the end of our caller.
    using var stop = CancellationTokenSource.CreateLinkedTokenSource(asked);
    _ = Task.Run(
        () =>
        {
            using var lifeline = Console.OpenStandardInput();
            while (lifeline.ReadByte() >= 0) { }
            stop.Cancel();
        },
        CancellationToken.None
    );

    var fixture = new NamespaceFixture(options.Home, null);
    if (!fixture.HasIPv6)
    {
        Console.WriteLine("peers: this kernel has no IPv6; nothing is measured");
        return Failed;
    }

    if (panicNodes is { } count)
    {
        try
        {
            return await PanicComparison.RunAsync(fixture, options, count, stop.Token) ? 0 : Failed;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return Interrupted;
        }
    }

    await fixture.OpenAsync(16, stop.Token);
    List<Contender> contenders = TimingProfile.Find(options.Settings) is { } profile
        ?
        [
            new Ours(
                fixture,
                Path.Combine(options.Home, "rasd"),
                options.Rasd,
                profile.Name,
                new Tuning(profile.Values)
            ),
        ]
        :
        [
            .. from name in options.Names
            from isTuned in Enumerable.Range(0, 2).Select(n => n == 1)
            where options.Settings == "both" || isTuned == (options.Settings == "tuned")
            select Make(name, isTuned, fixture, options),
        ];
    var comparison = new Comparison(options, contenders);
    Console.WriteLine(
        string.Create(
            CultureInfo.InvariantCulture,
            $"peers: seed={options.Seed}; about {comparison.TotalTakes.TotalMinutes:0} minutes on a quiet machine, until {DateTime.Now + comparison.TotalTakes:HH:mm}"
        )
    );
    try
    {
        await comparison.RunAsync(stop.Token);
    }
    catch (OperationCanceledException) when (stop.IsCancellationRequested)
    {
        return Interrupted;
    }

    Sheet.Print(Console.Out, options, comparison.Outcomes);
    return comparison.Outcomes.TrueForAll(o => o.Failure.Length == 0) ? 0 : Failed;
}

static Contender Make(string name, bool isTuned, NamespaceFixture fixture, PeersOptions options)
{
    var home = Path.Combine(options.Home, name + (isTuned ? "-tuned" : "-defaults"));
    return name switch
    {
        "rasd" when isTuned => new Ours(fixture, home, options.Rasd, Ours.TightSettings, Ours.Tight),
        "rasd" => new Ours(fixture, home, options.Rasd, "defaults", null),
        "serf" => new Serf(fixture, home, isTuned),
        "corosync" => new Corosync(fixture, home, isTuned),
        "etcd" => new Etcd(fixture, home, isTuned),
        _ => throw new ArgumentOutOfRangeException(nameof(name), name, "no such contender"),
    };
}

static Option<int> Whole(string name, int value, string what, int min, int max = int.MaxValue)
{
    var option = new Option<int>(name) { Description = what, DefaultValueFactory = _ => value };
    option.Validators.Add(found =>
    {
        if (
            found.Tokens is [var token]
            && (
                !int.TryParse(token.Value, CultureInfo.InvariantCulture, out var number) || number < min || number > max
            )
        )
        {
            found.AddError(max == int.MaxValue ? $"{name} takes {min} or more" : $"{name} takes {min} to {max}");
        }
    });
    return option;
}
