using System.Text.RegularExpressions;

namespace ClusterRas.Daemon.Tests;

/// <summary>A cluster of which every machine has other wires, as while it is being refitted.</summary>
[Collection<Serial>]
public sealed partial class MixedTransportsTests : IDisposable
{
    /// <summary>n6 and n7 are never started: words are about lives of them that nobody knows, each an event of its own.</summary>
    private const int Running = 5;
    private const int FirstBootCounter = 100;

    private static readonly int ReportCount = Environment.GetEnvironmentVariable("CLUSTERRAS_SLOW") == "1" ? 1000 : 100;

    private readonly RealCluster cluster = new(nodeCount: Running + 2, dieCount: 2, control: 3);

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Urma_LostEverywhereWithReportsUnderWay_LosesAndDoublesNone()
    {
        var live = cluster.Nodes.Take(Running).ToArray();
        foreach (var node in live)
        {
            node.Transports = NativeTransports.Named("mix", cluster.Folder, node);
            node.Options.Add("--verbose");
        }

        await cluster.StartAsync(live);
        await cluster.UntilAsync("the best wire that both have carries each link", AreBestInUseAsync);
        await cluster.UntilAsync("all five vote", async () =>
            (await cluster[1].StatusAsync())?.Members.Count(member => member.Voter) == Running
        );

        // A report takes all transports at once. In one burst, gRPC can be first every time.
        var reported = new List<Telling>();
        foreach (var round in Enumerable.Range(0, ReportCount / 2).Chunk(Running))
        {
            reported.AddRange(round.Select(Tell));
            await cluster.AckedAsync(reported);
        }

        await cluster.UntilAsync("URMA has brought a word, and one is acked", () =>
            Task.FromResult(
                live.Any(node => node.HasSaid("arrived first over urma")) && reported.Any(one => one.IsAcked)
            )
        );

        // Without a majority the other half stays under way, however late this test gets its next turn.
        // n1 and n4 run on, with URMA between them.
        List<RealNode> frozen = [cluster[2], cluster[3], cluster[5]];
        var witness = cluster[4];
        var mark = witness.LogMark;
        frozen.ForEach(node => node.Freeze());
        reported.AddRange(Enumerable.Range(ReportCount / 2, ReportCount / 2).Select(Tell));
        await cluster.SaidAsync(witness, "word.raised: Panic", mark);
        foreach (var node in live.Where(node => node.Transports!.HasUrma))
        {
            node.Transports!.KillUrma();
        }

        var underWay = reported.Count(telling => !telling.IsAcked);
        reported.Skip(ReportCount / 2).Count(telling => telling.IsAcked).ShouldBe(0);
        frozen.ForEach(node => node.Thaw());
        await cluster.AckedAsync(reported);
        await cluster.UntilAsync("URMA is told as lost", async () => Lost().IsMatch(await cluster.LinksAsync(live[0])));

        var incidents = await cluster.SameOnAllAsync("each word once", list => list.Count == ReportCount);
        incidents.ShouldAllBe(incident => incident.Kind == EventKind.Panic && incident.Reports.Count == 1);
        incidents
            .Select(incident => (incident.VictimNodeName, incident.Life.Tag))
            .Distinct()
            .Count()
            .ShouldBe(ReportCount);
        var carried = live.SelectMany(node => node.Log())
            .Select(line => Brought().Match(line))
            .Where(match => match.Success)
            .CountBy(match => match.Groups["wire"].Value)
            .ToDictionary();
        carried.Keys.ShouldBe(["urma (simulated)", "uvb (simulated)", "grpc"], ignoreOrder: true);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{underWay} of {ReportCount} words were under way when URMA was lost; copies that came first, by wire: "
                + string.Join(", ", carried.Select(one => $"{one.Key} {one.Value}"))
        );

        Telling Tell(int number) =>
            live[number % Running]
                .Kernel.Tell(
                    RealCluster.Panic(
                        Running + 1 + (number / (ReportCount / 2)),
                        (ulong)(60_000 + FirstBootCounter + (number % (ReportCount / 2)))
                    )
                );
    }

    public void Dispose() => cluster.Dispose();

    private async Task<bool> AreBestInUseAsync()
    {
        var links = await cluster.LinksAsync(cluster[1]);

        // UVB has one link for each pair of nodes.
        string[] wanted = ["n2 +0 +urma", "n2 +1 +urma", "n3 +0 +uvb", "n3 +1 +grpc", "n4 +0 +urma", "n5 +0 +grpc"];
        return wanted.All(one => Regex.IsMatch(links, $"^{one}", RegexOptions.Multiline));
    }

    [GeneratedRegex("arrived first over (?<wire>.+) from n[0-9]+ die")]
    private static partial Regex Brought();

    [GeneratedRegex("no urma \\(simulated\\)")]
    private static partial Regex Lost();
}
