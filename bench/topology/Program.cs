using System.Diagnostics;
using System.Globalization;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;
using ClusterRas.Fabric.Rules;
using ClusterRas.Sentry.Settings;
using ClusterRas.TopologyBench;

// ./x bench topology [--quick | FILE]: how long the rules take; the table goes to standard output, and into FILE.
const int FileAimMs = 1000;
const int StartAimMs = 150;

var isQuick = args is ["--quick"];
var rounds = isQuick ? 1 : 9;
var startCount = isQuick ? 1 : 21;
var rasctl = Programs.Rasctl;
var page = new StringBuilder();
Say(
    $"{Environment.ProcessorCount} processors, .NET {Environment.Version}; the median of {rounds} runs after as many to warm up"
);
if (OperatingSystem.IsLinux())
{
    // What else runs here decides more about the times than anything else: on an idle machine it is below 1.
    Say($"(load over the last minutes: {string.Join(", ", File.ReadAllText("/proc/loadavg").Split(' ')[..3])})");
}

Say("");
Say("| topology file, nodes x 2 DIEs | KB | ms | us / (n log2 n) |");
Say("|---|---|---|---|");
var largestMs = 0.0;
foreach (var count in new[] { 16, 32, 64, 128, 256, 512, 1024 })
{
    var bytes = Topologies.Json(count);
    largestMs = Median(() =>
    {
        var worst = TopologyFile
            .Check(bytes, "map.json", count)
            .Where(problem => problem.Severity > TopologySeverity.Note);
        Must(!worst.Any());
    });
    Row(count, bytes.Length, largestMs, count);
}

Say("");
Say("| sysSentry lines, nodes x 2 DIEs | list entries | ms | us / (n log2 n) of entries |");
Say("|---|---|---|---|");
foreach (var count in new[] { 8, 16, 32, 64, 128 })
{
    var texts = Enumerable.Range(0, count).Select(node => Topologies.Lines(node, count)).ToList();
    var entries = ((2 * count) + count - 1) * count;
    var ms = Median(() => Must(CheckLines(texts, count)));
    Say(Invariant($"| {count} | {entries} | {ms:0.00} | {ms * 1000 / (entries * Math.Log2(entries)):0.000} |"));
}

Say("");
var topology = Path.GetTempFileName();
File.WriteAllBytes(topology, Topologies.Json(16));
var starts = Enumerable.Range(0, startCount).Select(_ => StartMs(rasctl, topology)).Order().ToList();
File.Delete(topology);
Say($"`rasctl topology check`, 16 x 2, from process start to its end, {startCount} times:");
Say(Invariant($"median {starts[startCount / 2]:0} ms, fastest {starts[0]:0} ms, slowest {starts[^1]:0} ms."));
Say("");
Say(
    Invariant(
        $"Aims: 1,024 x 2 under {FileAimMs} ms: {Met(largestMs < FileAimMs)}. Start under {StartAimMs} ms: {Met(starts[startCount / 2] < StartAimMs)}."
    )
);
if (!isQuick && args is [var target])
{
    File.WriteAllText(target, $"# Topology validation\n\n`./x bench topology`\n\n{page}");
}

return 0;

void Row(int count, int lengthBytes, double ms, double n) =>
    Say(Invariant($"| {count} | {lengthBytes / 1024.0:0.0} | {ms:0.00} | {ms * 1000 / (n * Math.Log2(n)):0.00} |"));

void Say(string line)
{
    Console.WriteLine(line);
    page.Append(line).Append('\n');
}

static bool CheckLines(List<SourceText> texts, int count)
{
    var problems = new ProblemList();
    var nodes = new List<NodeSettings>();
    var others = new OtherSettings();
    foreach (var text in texts)
    {
        ScriptReader.Read(text, Path.GetFileNameWithoutExtension(text.Path), nodes, others, problems);
    }

    TopologyRules.Check(SettingsTopology.Draft(nodes, new SettingsTopologyOptions(), problems), problems, count);
    return problems
        .InOrderOfText()
        .All(problem => problem.Code is TopologyProblemCode.ListLength or TopologyProblemCode.LargeCluster);
}

double Median(Action work)
{
    var times = new List<double>();
    for (var round = 0; round < 2 * rounds; round++)
    {
        var start = Stopwatch.GetTimestamp();
        work();
        times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
    }

    return times.Skip(rounds).Order().ElementAt(rounds / 2);
}

static double StartMs(string program, string topology)
{
    var start = Stopwatch.GetTimestamp();
    using var process = Process.Start(
        new ProcessStartInfo(program, ["topology", "check", topology]) { RedirectStandardOutput = true }
    )!;
    process.StandardOutput.ReadToEnd();
    process.WaitForExit();
    Must(process.ExitCode == 0);
    return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
}

static void Must(bool isTrue)
{
    if (!isTrue)
    {
        throw new InvalidOperationException("a valid topology was rejected");
    }
}

static string Met(bool isMet) => isMet ? "met" : "missed";

static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
