using System.Globalization;

namespace ClusterRas.Daemon.Tests;

/// <summary>SIGKILL of the master right after it got a word, again and again.</summary>
[Collection<Serial>]
[Trait(LongRun.Trait, LongRun.Also)]
public sealed class KilledMasterTests : IDisposable
{
    private const int Rounds = 3;
    private const int RoundsSlow = 100;
    private const int FirstBootCounter = 100;

    /// <summary>n4 has died for good: every record speaks for another, unknown life of it, so each is an event of its own.</summary>
    private const int Victim = 4;

    /// <summary>It has the word; it knows it committed; it lets the answer go.</summary>
    private static readonly string[] Moments = ["word.received: Panic", "incident.opened", "answer.sent"];

    private readonly RealCluster cluster = new(nodeCount: 4, control: 3);

    [Fact]
    public Task Master_KilledWithAnUnackedReport_LosesAndDoublesNothing() =>
        KillAsync(Environment.GetEnvironmentVariable("CLUSTERRAS_SLOW") == "1" ? RoundsSlow : Rounds);

    public void Dispose() => cluster.Dispose();

    private async Task KillAsync(int rounds)
    {
        RealNode[] control = [cluster[1], cluster[2], cluster[3]];
        await cluster.StartAsync(control);
        var unacked = 0;
        var letGoBefore = new HashSet<int>();
        for (var round = 0; round < rounds; round++)
        {
            var master = await cluster.MasterAsync();

            // By turns the master's own kernel says it, and another node's.
            var witness = round % 2 == 0 ? master : control.First(node => node != master);
            Telling? telling = null;
            await master.KillAtAsync(Moments[round / 2 % Moments.Length], () =>
                telling = witness.Kernel.Tell(RealCluster.Panic(Victim, (ulong)(60_000 + FirstBootCounter + round)))
            );
            unacked += telling!.IsAcked ? 0 : 1;
            if (telling.IsAcked && witness == master)
            {
                letGoBefore.Add(FirstBootCounter + round);
            }

            master.Start();
            await cluster.AckedAsync(telling);
        }

        // The others' disks are enough to let a kernel go. Who is killed then, before its own disk has the word, knows nothing of it when it is back:
        // its incident stands, and nobody can say how the word ended. That is once in hundreds of kills.
        bool IsEnded(IReadOnlyList<Incident> list)
        {
            var unreported = list.Where(incident => incident.ReleaseCount == 0).ToArray();
            return unreported.Length <= 2 && unreported.All(incident => letGoBefore.Contains((int)incident.Life.Tag));
        }

        await cluster.MasterAsync();
        var incidents = await cluster.SameOnAllAsync("every event and its ending", list =>
            list.Count >= rounds && IsEnded(list)
        );
        incidents.ShouldAllBe(incident => incident.Kind == EventKind.Panic && incident.VictimNodeName == "n4");
        incidents
            .Select(incident => (int)incident.Life.Tag)
            .Order()
            .ShouldBe(Enumerable.Range(FirstBootCounter, rounds));
        foreach (var node in control)
        {
            (await node.StopAsync()).ShouldBe(0, node.Name);
        }

        StoredLog.ShouldAgree(control, incidents[^1].Id);
        TestContext.Current.TestOutputHelper?.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{rounds} masters killed, {unacked} before the ack")
        );
    }
}
