using System.Globalization;
using ClusterRas.Demo;

const int Held = 0;
const int NotHeld = 1;
const int Misused = 2;
const int Interrupted = 130;

DemoOptions options;
try
{
    options = DemoOptions.Parse(args);
}
catch (Exception e) when (e is ArgumentException or FormatException)
{
    await Console.Error.WriteLineAsync($"demo: {e.Message}");
    return Misused;
}

// Our caller holds the other end of this pipe and writes nothing: the end of it is the end of our caller.
using var stop = new CancellationTokenSource();
var isOrphan = false;
_ = Task.Run(() =>
{
    using var lifeline = Console.OpenStandardInput();
    while (lifeline.ReadByte() >= 0) { }
    isOrphan = true;
    stop.Cancel();
});

var storyWithin = TimeSpan.FromSeconds(200);
var hasColours = !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("NO_COLOR") is null or "";
var timeline = new Timeline(Console.Out, hasColours);
var hostPid = int.TryParse(
    Environment.GetEnvironmentVariable("CLUSTERRAS_BED_PID"),
    CultureInfo.InvariantCulture,
    out var pid
)
    ? pid
    : (int?)null;
NetworkFixture fixture = options.IsLoopback
    ? new LoopbackFixture(options.FixtureReason)
    : new NamespaceFixture(options.Home, hostPid);
if (options.Transports.Length > 0)
{
    fixture = new NativeTransportFixture(fixture, options.Home, options.Libraries, options.Transports);
}

await using var stage = new Stage(options, fixture, timeline, stop.Token);
var story = new Story(stage);
try
{
    stop.CancelAfter(storyWithin);
    story.Legend();
    await story.TellAsync();
    stop.CancelAfter(Timeout.InfiniteTimeSpan);
    if (!options.Stay)
    {
        await story.EndAsync();
    }
}
catch (OperationCanceledException) when (isOrphan)
{
    return Interrupted;
}
catch (OperationCanceledException)
{
    stage.Expectations.State(
        false,
        $"the demo finishes within {storyWithin.TotalSeconds:0} s; it waited for {stage.WaitingFor}"
    );
}
catch (FixtureFailedException e)
{
    stage.Expectations.State(false, e.Message);
    if (stage.Operator.LastRefusal is { Length: > 0 } refusal)
    {
        timeline.More(refusal);
    }

    foreach (var line in e.Machine?.LogTail() ?? [])
    {
        timeline.Plain($"    {e.Machine?.Name} | {line}");
    }
}

stage.Expectations.Summarise();
if (options.Stay)
{
    story.Invite();
    await Task.Delay(Timeout.InfiniteTimeSpan, stop.Token).ContinueWith(_ => { }, TaskScheduler.Default);
}

return stage.Expectations.AllHeld ? Held : NotHeld;
