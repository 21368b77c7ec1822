using System.Runtime.InteropServices;
using ClusterRas.Simulator;
using ClusterRas.Simulator.Detection;
using ClusterRas.Simulator.Scenarios;

const int Kept = 0;
const int Broken = 1;
const int Misused = 2;
const int Interrupted = 130;

if (args is ["replay", .. var files])
{
    return Replays.Run(files, Console.Out);
}

if (Arguments.Parse(args) is not { } arguments)
{
    Console.Error.WriteLine(Arguments.Usage);
    return Misused;
}

return arguments switch
{
    { Detection: true } => Detect(arguments),
    { Scenario: { } scenario } => PlayScenario(scenario),
    { Minimise: true, Seed: { } seed } => Minimise(seed, arguments),
    { Seed: { } seed } => Replay(seed, arguments),
    _ => SweepAll(arguments),
};

static int Replay(ulong seed, Arguments arguments)
{
    var plan = arguments.PlanOf(seed);
    Console.Write(plan);
    using var output = new StreamWriter(Console.OpenStandardOutput(), bufferSize: 1 << 16);
    var run = SimulationRun.Play(plan, new Transcript(output));
    output.WriteLine(arguments.ReportOf(run));
    return run.Violation is null ? Kept : Broken;
}

static int PlayScenario(string name)
{
    var path = File.Exists(name) ? name : Path.Combine("tests", "simulator-tests", "scenarios", name + ".txt");
    if (!File.Exists(path))
    {
        Console.Error.WriteLine($"there is no file {name}, and no scenario of that name: {path}");
        return Misused;
    }

    if (ScenarioText.Read(File.ReadAllText(path), out var mistakes) is not { } plan)
    {
        foreach (var mistake in mistakes)
        {
            Console.Error.WriteLine($"{path}: {mistake}");
        }

        return Misused;
    }

    using var output = new StreamWriter(Console.OpenStandardOutput(), bufferSize: 1 << 16);
    var run = SimulationRun.Play(plan, new Transcript(output));
    output.WriteLine(run.ReportWith($"--scenario {name}"));
    return run.Violation is null ? Kept : Broken;
}

static int Detect(Arguments arguments)
{
    const int sixteen = 16;
    return DetectionReport.Run(Console.Out, arguments.From ?? 1, arguments.Count, arguments.NodeCount ?? sixteen)
        ? Kept
        : Broken;
}

static int Minimise(ulong seed, Arguments arguments)
{
    var minimiser = Minimiser.OfRuns;
    if (minimiser.Shrink(arguments.PlanOf(seed)) is not { } plan)
    {
        Console.WriteLine($"seed {seed}: all promises kept");
        return Kept;
    }

    var remark = arguments.ReportOf(SimulationRun.Play(plan, transcript: null));
    Console.Write(ScenarioText.Write(plan, $"{remark}\nshrunk in {minimiser.Tried} lives"));
    return Broken;
}

static int SweepAll(Arguments arguments)
{
    var report = new SweepReport(Console.Out, arguments);
    var first = arguments.From ?? (ulong)(DateTime.UtcNow.Ticks % 1_000_000_000_000);
    using var stop = new CancellationTokenSource();
    using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);

    // What a script has put in the background does not get that one.
    using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
    var order = new SweepOrder(first, arguments.Count, arguments.PlanOf)
    {
        CoreCount = arguments.CoreCount ?? Environment.ProcessorCount,
        BrokenMax = arguments.StopsAtFirst ? 1 : int.MaxValue,
        For = arguments.For,
        CountMin = arguments.CountMin,
        Stop = stop.Token,
        With = arguments.With,
        KindRunsMin = arguments.KindRunsMin,
    };
    if (order.WhyEmpty() is { } why)
    {
        Console.Error.WriteLine($"--with: {why}");
        return Misused;
    }

    report.Begin(first);
    return !report.End(Sweep.Play(order, report.OnPlayed)) ? Broken
        : stop.IsCancellationRequested ? Interrupted
        : Kept;

    // Whoever ends a sweep of hours wants to know what it has seen.
    void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        stop.Cancel();
    }
}
